package org.larchmq.store.log;

import org.larchmq.store.io.StoreException;

/**
 * Appends what another replica's log has, and takes back what it does not have. So the entries and segments of all replicas
 * are the same bytes. Only in a log to which this process has appended nothing of its own. Owner thread only.
 */
final class LogCopier {
    private final SegmentFiles files;
    private final SpaceAhead space;
    private final LogAppender appender;
    private final HeadProgress heads;
    private final LogFailure failure;
    private final RangeEntries entries;

    LogCopier(
            SegmentFiles files,
            SpaceAhead space,
            LogAppender appender,
            HeadProgress heads,
            LogFailure failure,
            EntryChecksum checksum) {
        this.files = files;
        this.space = space;
        this.appender = appender;
        this.heads = heads;
        this.failure = failure;
        this.entries = new RangeEntries(checksum);
    }

    /**
     * Writes entries that another replica sent, after they were checked.
     *
     * @param epochs told of every entry
     * @throws RefusedRange   when they are damaged or do not continue this log; nothing has changed
     * @throws StoreException DISK_FULL, and nothing was appended; any other one ends the log
     */
    void append(LogRange range, EpochIndex epochs) {
        if (appender.hasAppended())
            throw new IllegalStateException("a leader's log does not accept replicated entries");
        boolean begins = begins(range);
        boolean inHead = check(range);
        boolean isBulk = space.isBulk(range.bytes().remaining());
        try {
            if (begins) beginSegment(range);
            Segment segment = files.last();
            long end = range.from() + range.bytes().remaining();
            if (isBulk) space.reserve(end);
            else space.require(end);
            segment.append(range.bytes().duplicate(), range.from());
        } catch (StoreException e) {
            if (e.error().isPassing()) space.topUp(appender.endOffset()); // fails too, and messages are then refused
            else failure.set(e);
            throw e;
        }
        noteEpochs(range, epochs);
        if (!isBulk) space.topUp(range.to());
        boolean newHead = begins && !range.segment().notFirst();
        if (newHead || inHead == heads.isComplete()) heads.recovered(!inHead, range.to(), files.all());
    }

    /** Whether the range begins a segment. @throws RefusedRange when it does not continue the log */
    private boolean begins(LogRange range) {
        Segment last = files.last();
        long end = appender.endOffset();
        if (last != null && end < last.endOffset()) {
            if (!range.segment().equals(SegmentShape.of(last))) throw refused(range, "they belong to another segment");
            if (range.from() != end) throw refused(range, "this log continues at " + end);
            return false;
        }
        boolean follows = range.segment().baseOffset() == end
                && range.from() == range.segment().firstEntryOffset();
        if (!follows) throw refused(range, "this log continues with a segment at " + end);
        return true;
    }

    /** Whether the last entry belongs to a head. @throws RefusedRange when an entry is not what a log can hold */
    private boolean check(LogRange range) {
        SegmentShape segment = range.segment();
        int epoch = appender.epoch();
        boolean inHead = false;
        boolean ended = false;
        entries.reset(segment, range.from(), range.bytes().slice());
        while (entries.hasEntry()) {
            if (ended) throw refused(range, "something follows an entry without its bytes");
            ended = entries.isHeaderOnly();
            inHead = entries.isInHead() || entries.type() == EntryFormat.HOLE;
            if (entries.type() != EntryFormat.HOLE) epoch = follow(range, epoch);
            boolean isFiller = entries.type() == EntryFormat.FILLER;
            entries.next();
            long left = segment.endOffset() - entries.offset();
            if (left != 0 && (isFiller || left < EntryFormat.HEADER_BYTES)) {
                throw refused(range, "the segment cannot continue at " + entries.offset());
            }
        }
        if (entries.problem() != null) throw refused(range, entries.problem());
        boolean whole = entries.offset() == range.to()
                && entries.position() == range.bytes().remaining();
        if (!whole) throw refused(range, "they end at " + entries.offset());
        return inHead;
    }

    private int follow(LogRange range, int epoch) {
        boolean isKnown = epoch > 0;
        long step = (long) entries.epoch() - epoch;
        if (step < 0 || isKnown && step > EntryFormat.LARGEST_EPOCH_STEP) {
            throw refused(range, "epoch " + entries.epoch() + " cannot follow epoch " + epoch);
        }
        return entries.epoch();
    }

    private void beginSegment(LogRange range) {
        space.prepareNext(range.segment().baseOffset(), 0);
        Segment begun =
                space.advance(range.segment(), range.from() + range.bytes().remaining());
        appender.copied(begun, begun.firstEntryOffset(), appender.epoch());
    }

    private void noteEpochs(LogRange range, EpochIndex epochs) {
        int epoch = appender.epoch();
        entries.reset(range.segment(), range.from(), range.bytes().slice());
        for (; entries.position() < range.bytes().remaining(); entries.next()) {
            if (entries.type() == EntryFormat.HOLE) continue;
            epoch = entries.epoch();
            epochs.entry(entries.offset(), epoch);
        }
        appender.copied(files.last(), range.to(), epoch);
    }

    /**
     * Takes back everything from an offset on; durable on return. No flush may be running.
     *
     * @param offset where an entry ends
     * @param epoch  of that entry
     */
    void cutAt(long offset, int epoch) {
        if (appender.hasAppended()) throw new IllegalStateException("a leader's log cannot be truncated");
        files.cutAt(offset);
        try {
            long end = appender.endOffset();
            space.discardAfter(offset);
            Segment last = files.last();
            if (last != null) {
                long writtenTo = Math.min(end, Math.min(last.endOffset(), last.allocatedTo()));
                LogCut.writeZeros(last, offset, writtenTo);
            }
            for (Segment segment : files.all()) {
                if (segment.endOffset() > appender.flushedOffset() || segment == last) segment.force(true);
            }
            appender.recovered(last, offset, epoch);
            heads.recovered(false, offset, files.all()); // a new leader says it again; a copied entry tells
        } catch (StoreException e) {
            failure.set(e);
            throw e;
        }
    }

    /** Deletes the whole log, so that it goes on with a segment that begins at an offset. */
    void beginAt(long offset) {
        if (appender.hasAppended()) throw new IllegalStateException("a leader's log cannot be discarded");
        files.cutAt(0);
        try {
            space.discardAfter(0);
            appender.recovered(null, offset, 0);
            heads.recovered(true, offset, files.all());
        } catch (StoreException e) {
            failure.set(e);
            throw e;
        }
    }

    private static RefusedRange refused(LogRange range, String why) {
        return new RefusedRange(range, why);
    }
}

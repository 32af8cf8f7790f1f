package org.larchmq.store.log;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.store.io.Disk;

/** Finds every range of a log that is not a valid entry although it had been flushed, by the rule of {@link LogRecovery}. */
final class DamageScan {
    private final SegmentFiles files;
    private final LogScanner scanner;
    private final String where;

    private final List<Damage> damages = new ArrayList<>();
    private long entries;
    private long validBytes;
    /** Everything below is proven to have been flushed. */
    private long flushed;
    /** False on a replica, whose entries speak of the disk of their leader. */
    private boolean believesEntries = true;

    DamageScan(SegmentFiles files, LogScanner scanner, String where) {
        this.files = files;
        this.scanner = scanner;
        this.where = where;
    }

    /**
     * A range of bad bytes within one segment.
     *
     * @param segment    null when its file is missing
     * @param headerOnly whether the header of the segment file is bad, and nothing else is known to be
     */
    record Damage(Segment segment, String file, long from, long to, boolean headerOnly) {}

    record Result(long entries, long validBytes, long endOffset, List<Damage> damages) {}

    /** Scans everything, and takes from the files beside the segments how far the log was flushed; see the overload. */
    Result run(Disk disk, String directory, LogNeeds needs) {
        long closedAt =
                CloseMarker.read(disk, directory).map(CloseMarker::endOffset).orElse(0L);
        long knownFlushed = Math.max(needs.flushedOffset(), closedAt);
        if (FlushProof.exists(disk, directory)) {
            try (FlushProof proof = FlushProof.open(disk, directory)) {
                knownFlushed = Math.max(knownFlushed, proof.flushedOffset());
                believesEntries = proof.isLost(); // then nothing better is known
            }
        }
        return run(needs.oldestOffset(), knownFlushed);
    }

    /**
     * Scans everything. Bad bytes are damage below {@code knownFlushed}, and where a later entry says that they were flushed.
     *
     * @param oldestNeeded files are missing when the log begins after this entry
     */
    Result run(long oldestNeeded, long knownFlushed) {
        long end = 0;
        flushed = knownFlushed;
        Segment[] segments = files.all();
        if (segments.length > 0 && oldestNeeded < segments[0].baseOffset()) {
            addMissing(Math.max(0, oldestNeeded - SegmentHeader.HEADER_BYTES), segments[0].baseOffset());
        }
        for (int i = 0; i < segments.length; i++) {
            Segment segment = segments[i];
            boolean more = i + 1 < segments.length && hasEntries(segments, i + 1);
            long expected = i == 0 ? segment.baseOffset() : segments[i - 1].endOffset();
            boolean gap = expected != segment.baseOffset() && (more || expected < knownFlushed || hasEntry(segment));
            if (gap) addMissing(expected, segment.baseOffset());
            end = Math.max(end, scan(segment, more, knownFlushed));
        }
        long filesEnd = segments.length == 0 ? 0 : files.last().endOffset();
        if (filesEnd < knownFlushed) {
            long smallest = SegmentHeader.HEADER_BYTES + EntryFormat.HEADER_BYTES;
            addMissing(filesEnd, Math.max(knownFlushed, filesEnd + smallest));
        }
        // recovery cuts a torn tail; holes in it could make a commit count without its messages
        damages.removeIf(damage -> files.afterEntry(damage.from()) >= flushed);
        return new Result(entries, validBytes, end, List.copyOf(damages));
    }

    /** Returns the offset after the last valid entry of the segment, 0 when it has none. */
    private long scan(Segment segment, boolean moreFollows, long knownFlushed) {
        long end = 0;
        long offset = segment.firstEntryOffset();
        boolean headerBad = !files.hasValidHeader(segment);
        if (headerBad && (moreFollows || hasEntry(segment) || segment.baseOffset() < knownFlushed)) {
            damages.add(new Damage(segment, file(segment), segment.baseOffset(), offset, true));
        }
        while (offset < segment.endOffset()) {
            if (scanner.isEntry(segment, offset)) {
                if (scanner.type() > 0) entries++;
                if (scanner.type() != EntryFormat.HOLE) {
                    scanner.expectEpochFrom(scanner.epoch());
                    if (believesEntries) flushed = Math.max(flushed, scanner.flushedOffset());
                }
                int aligned = EntryFormat.aligned(scanner.sizeBytes());
                validBytes += aligned;
                offset += aligned;
                end = offset;
                continue;
            }
            long next = nextAfterGap(segment, offset);
            if (next < 0 && moreFollows) next = segment.endOffset();
            if (next < 0 && offset < knownFlushed) next = Math.min(knownFlushed, segment.endOffset());
            if (next < 0) break;
            damages.add(new Damage(segment, file(segment), offset, next, false));
            offset = next;
        }
        return end;
    }

    /** Finds the next valid entry that leaves room for a hole before it; returns -1 when there is none. */
    private long nextAfterGap(Segment segment, long bad) {
        long next = scanner.nextEntry(segment, bad + EntryFormat.ALIGNMENT);
        while (next >= 0 && next - bad < EntryFormat.HEADER_BYTES) {
            next = scanner.nextEntry(segment, next + EntryFormat.ALIGNMENT);
        }
        return next;
    }

    private boolean hasEntries(Segment[] segments, int from) {
        for (int i = from; i < segments.length; i++) if (hasEntry(segments[i])) return true;
        return false;
    }

    private boolean hasEntry(Segment segment) {
        return scanner.nextEntry(segment, segment.firstEntryOffset()) >= 0;
    }

    /** Adds a gap in pieces that a segment can have: one file could not stand for many missing ones. */
    private void addMissing(long from, long to) {
        flushed = Math.max(flushed, to); // a crash does not take a file away
        for (long at = from; at < to; at += SegmentHeader.LARGEST_SEGMENT_BYTES) {
            long pieceEnd = Math.min(to, at + SegmentHeader.LARGEST_SEGMENT_BYTES);
            damages.add(new Damage(null, where + "/" + Segment.fileName(at), at, pieceEnd, true));
        }
    }

    private String file(Segment segment) {
        return where + "/" + Segment.fileName(segment.baseOffset());
    }
}

package org.larchmq.store.log;

import java.nio.ByteBuffer;
import org.larchmq.store.io.StoreException;

/** Writes over bytes that went bad with what another replica has at the same place. Owner thread only. */
final class LogMender {
    private final SegmentFiles files;
    private final RangeEntries entries;

    LogMender(SegmentFiles files, EntryChecksum checksum) {
        this.files = files;
        this.entries = new RangeEntries(checksum);
    }

    /**
     * Writes what is known without another replica: a segment's header, or a zero where no entry is. Does nothing
     * on a full disk.
     *
     * @return false when entries are damaged, which are longer than a byte
     */
    boolean mendAlone(long from, long to) {
        Segment segment = files.find(from);
        if (segment == null) return true; // deleted meanwhile
        try {
            if (from == segment.baseOffset()) files.writeHeader(segment);
            else if (to - from == 1) segment.write(ByteBuffer.allocate(1), from);
            else return false;
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            return true; // the next scrub finds it again
        }
        segment.force(false);
        return true;
    }

    /**
     * Writes entries where the same ones stood; durable on return.
     *
     * @param end everything before it is flushed
     * @throws RefusedRange when they are damaged, too, or do not belong there; nothing has changed
     */
    void mend(LogRange range, long end) {
        Segment segment = files.find(range.from());
        boolean isKnown = segment != null && segment.hasSalt() && range.to() <= end;
        if (!isKnown || !isSame(SegmentShape.of(segment), range.segment())) {
            throw new RefusedRange(range, "this log has another segment there, or none");
        }
        entries.reset(range.segment(), range.from(), range.bytes().slice());
        boolean more = true;
        while (more && entries.hasEntry()) {
            more = !entries.isHeaderOnly();
            entries.next();
        }
        // all bytes are written, so all must have been checked
        boolean isWhole = entries.problem() == null
                && entries.offset() == range.to()
                && entries.position() == range.bytes().remaining();
        if (!isWhole) throw new RefusedRange(range, "they are corrupt at " + entries.offset());
        write(segment, range);
    }

    /** A file that was cut short grows again. */
    private static void write(Segment segment, LogRange range) {
        long writtenTo = range.from() + range.bytes().remaining();
        try {
            segment.write(range.bytes().duplicate(), range.from());
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            throw new RefusedRange(range, "the disk has no space for them");
        }
        boolean grows = writtenTo > segment.allocatedTo();
        segment.force(grows);
        if (grows) segment.allocatedTo(writtenTo);
    }

    /** What else a header says may be lost with it. */
    private static boolean isSame(SegmentShape own, SegmentShape other) {
        return own.baseOffset() == other.baseOffset()
                && own.sizeBytes() == other.sizeBytes()
                && own.salt() == other.salt();
    }
}

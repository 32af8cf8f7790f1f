package org.larchmq.store.log;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** Inspects the entries of a {@link LogRange}. Except for {@link #isIntact}, the range must have been verified. */
@NullMarked
public final class RangeScan {
    private RangeScan() {}

    /** Whether the bytes are exactly the range's entries, with valid checksums. */
    public static boolean isIntact(LogRange range) {
        RangeEntries entries = entries(range);
        while (entries.hasEntry()) entries.next();
        return entries.offset() == range.to()
                && entries.position() == range.bytes().remaining();
    }

    /** Visits the caller's entries outside segment heads, and returns the last entry of any kind. */
    public static EntryId visit(LogRange range, EntryVisitor visitor) {
        long lastOffset = range.from();
        int lastPosition = 0;
        for (RangeEntries entry = entries(range); entry.offset() < range.to(); entry.next()) {
            lastOffset = entry.offset();
            lastPosition = entry.position();
            if (entry.type() > 0 && !entry.isInHead())
                visitor.onEntry(
                        lastOffset,
                        entry.sizeBytes(),
                        entry.type(),
                        entry.epoch(),
                        entry.timestampMillis(),
                        entry.payload());
        }
        return new EntryId(
                range.segment().baseOffset(), lastOffset, range.bytes().slice().getLong(lastPosition));
    }

    /** Whether the entry is one of the range's. */
    public static boolean contains(LogRange range, EntryId wanted) {
        for (RangeEntries entry = entries(range); entry.offset() < range.to(); entry.next()) {
            if (entry.offset() == wanted.physicalOffset())
                return range.bytes().slice().getLong(entry.position()) == wanted.fingerprint();
        }
        return false;
    }

    /** Finds the first entry from an offset on whose timestamp is after a time. Segment heads do not count. */
    public static OptionalLong firstAfter(LogRange range, long fromOffset, long millis) {
        for (RangeEntries entry = entries(range); entry.offset() < range.to(); entry.next()) {
            if (entry.offset() >= fromOffset && !entry.isInHead() && entry.timestampMillis() > millis)
                return OptionalLong.of(entry.offset());
        }
        return OptionalLong.empty();
    }

    static RangeEntries entries(LogRange range) {
        RangeEntries entries = new RangeEntries(EntryChecksum.crc32c());
        entries.reset(range.segment(), range.from(), range.bytes().slice());
        return entries;
    }
}

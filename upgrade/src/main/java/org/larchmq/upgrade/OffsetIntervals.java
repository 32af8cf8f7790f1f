package org.larchmq.upgrade;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;

/** A set of queue offsets whose memory grows with the number of gaps. */
@NullMarked
final class OffsetIntervals {
    private final NavigableMap<Long, Long> endByStart = new TreeMap<>();

    /** Adds {@code [start, end)}. */
    void add(long start, long end) {
        if (start >= end) return;
        Map.Entry<Long, Long> before = endByStart.floorEntry(start);
        long mergedStart = before != null && before.getValue() >= start ? before.getKey() : start;
        long mergedEnd = nextAbsent(end);
        endByStart.subMap(mergedStart, mergedEnd).clear();
        endByStart.put(mergedStart, mergedEnd);
    }

    void addAll(OffsetIntervals other) {
        other.endByStart.forEach(this::add);
    }

    /** Adds a list of ranges: count 4, then queueOffset 8 and messages 8 for each. */
    OffsetIntervals readRanges(ByteReader in) {
        for (int left = in.getCount(2 * Long.BYTES); left > 0; left--) {
            long start = in.getLong();
            add(start, start + in.getLong());
        }
        return this;
    }

    boolean contains(long offset) {
        return nextAbsent(offset) != offset;
    }

    /** Returns the lowest offset at or above the given one that is not in the set. */
    long nextAbsent(long offset) {
        Map.Entry<Long, Long> interval = endByStart.floorEntry(offset);
        return interval == null ? offset : Math.max(offset, interval.getValue());
    }

    void forEach(LongConsumer action) {
        endByStart.forEach((start, end) -> LongStream.range(start, end).forEach(action));
    }
}

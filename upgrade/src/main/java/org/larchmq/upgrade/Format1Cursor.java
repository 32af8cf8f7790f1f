package org.larchmq.upgrade;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.roaringbitmap.RoaringBitmap;

/**
 * The progress of one subscription in one priority.
 *
 * <pre>
 * cursor: lowWater 8, reservedUpTo 8, flaggedBelow 8, settled: set, maybe delivered: set,
 *         attempts 4, then queueOffset 8 and count 4 for each
 * set:    base 8, size 4, portable Roaring bitmap relative to base
 * </pre>
 */
@NullMarked
final class Format1Cursor {
    private final OffsetIntervals settled = new OffsetIntervals();
    private final OffsetIntervals maybeDelivered = new OffsetIntervals();
    private final Map<Long, Integer> attempts = new HashMap<>();
    private long reservedUpTo;

    /** @param start the first queue offset that belongs to the subscription */
    Format1Cursor(long start) {
        settled.add(0, start);
    }

    static Format1Cursor decode(ByteReader in) {
        Format1Cursor cursor = new Format1Cursor(in.getLong());
        cursor.reservedUpTo = in.getLong();
        cursor.maybeDelivered.add(0, in.getLong());
        readSet(in, cursor.settled);
        readSet(in, cursor.maybeDelivered);
        for (int left = in.getSize(); left > 0; left--) cursor.attempts.put(in.getLong(), in.getInt());
        return cursor;
    }

    private static void readSet(ByteReader in, OffsetIntervals into) {
        long base = in.getLong();
        RoaringBitmap bits = new RoaringBitmap();
        try {
            bits.deserialize(ByteBuffer.wrap(in.getBytes(in.getSize())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long start = bits.nextValue(0);
        while (start >= 0) {
            long end = bits.nextAbsentValue((int) start);
            into.add(base + start, base + end);
            start = bits.nextValue((int) end);
        }
    }

    void settle(OffsetIntervals offsets) {
        settled.addAll(offsets);
        if (!attempts.isEmpty()) offsets.forEach(attempts::remove);
    }

    void requeue(OffsetIntervals offsets, boolean counted) {
        if (counted) offsets.forEach(offset -> attempts.merge(offset, 1, Integer::sum));
        else maybeDelivered.addAll(offsets);
    }

    void reserve(long upTo) {
        reservedUpTo = Math.max(reservedUpTo, upTo);
    }

    /** After a crash, every reserved message may have been delivered. */
    void restart(boolean afterCleanStop) {
        if (!afterCleanStop) maybeDelivered.add(0, reservedUpTo);
        reservedUpTo = 0;
    }

    long nextPending(long queueOffset) {
        return settled.nextAbsent(queueOffset);
    }

    boolean mayHaveBeenDelivered(long queueOffset) {
        return maybeDelivered.contains(queueOffset);
    }

    int attempts(long queueOffset) {
        return attempts.getOrDefault(queueOffset, 0);
    }
}

package org.larchmq.broker.delivery;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.order.Place;

/**
 * The latest deliveries that a consumer has failed or passed to an XA branch, so that it can reclaim them. They are kept as runs of
 * consecutive deliveries of consecutive messages, so a large unit of work usually takes one entry. Shard thread only.
 */
@NullMarked
final class ReleasedDeliveries {
    static final long UNKNOWN = -1;

    private static final int MAX_RUNS = 1024;

    private long[] firstSequences = {};
    private long[] firstPlaces = {};
    private long[] lengths = {};
    private long runs;

    /** @param place see {@link Place} */
    void add(long sequence, long place) {
        if (runs > 0) {
            int last = index(runs - 1);
            if (sequence == firstSequences[last] + lengths[last] && place == placeIn(last, sequence)) {
                lengths[last]++;
                return;
            }
        }
        if (runs == lengths.length && runs < MAX_RUNS) {
            int capacity = Math.max(4, 2 * lengths.length);
            firstSequences = Arrays.copyOf(firstSequences, capacity);
            firstPlaces = Arrays.copyOf(firstPlaces, capacity);
            lengths = Arrays.copyOf(lengths, capacity);
        }
        int index = index(runs++);
        firstSequences[index] = sequence;
        firstPlaces[index] = place;
        lengths[index] = 1;
    }

    /** Returns the message of a delivery, or {@link #UNKNOWN}. */
    long placeOf(long sequence) {
        for (long run = runs - 1; run >= Math.max(0, runs - MAX_RUNS); run--) {
            int index = index(run);
            if (sequence >= firstSequences[index] && sequence - firstSequences[index] < lengths[index])
                return placeIn(index, sequence);
        }
        return UNKNOWN;
    }

    private long placeIn(int index, long sequence) {
        long first = firstPlaces[index];
        long queueOffset = Place.queueOffset(first) + (sequence - firstSequences[index]);
        return Place.of(Place.priority(first), queueOffset, Place.inMemory(first));
    }

    private static int index(long run) {
        return (int) (run % MAX_RUNS);
    }
}

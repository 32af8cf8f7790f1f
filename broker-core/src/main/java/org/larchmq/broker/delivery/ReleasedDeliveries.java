package org.larchmq.broker.delivery;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.order.Place;

/** The latest deliveries that a consumer has failed or passed to an XA branch, so that it can reclaim them. Shard thread only. */
@NullMarked
final class ReleasedDeliveries {
    static final long UNKNOWN = -1;

    /** A client reclaims at most this many at a time. */
    private static final int MAX_ENTRIES = 1024;

    private long[] sequences = {};
    private long[] places = {};
    private long added;

    /** @param place see {@link Place} */
    void add(long sequence, long place) {
        if (added == sequences.length && added < MAX_ENTRIES) {
            sequences = Arrays.copyOf(sequences, Math.max(4, 2 * sequences.length));
            places = Arrays.copyOf(places, sequences.length);
        }
        int index = (int) (added++ % MAX_ENTRIES);
        sequences[index] = sequence;
        places[index] = place;
    }

    /** Returns the message of a delivery, or {@link #UNKNOWN}. */
    long placeOf(long sequence) {
        for (long entry = added - 1; entry >= Math.max(0, added - MAX_ENTRIES); entry--) {
            int index = (int) (entry % MAX_ENTRIES);
            if (sequences[index] == sequence) return places[index];
        }
        return UNKNOWN;
    }
}

package org.larchmq.protocol.amqp;

import org.jspecify.annotations.NullMarked;

/** Bounds the heap that a connection's unsettled deliveries take, whatever credit its links grant. */
@NullMarked
final class UnsettledLimit {
    private static final int MAX_DELIVERIES = 100_000;

    private int count;

    void add(int deliveries) {
        count += deliveries;
    }

    /** A link that holds nothing is always served, so that one link cannot starve the others. */
    boolean permits(int unsettledOfLink) {
        return count < MAX_DELIVERIES || unsettledOfLink == 0;
    }
}

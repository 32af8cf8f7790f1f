package org.larchmq.broker.state;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** The delayed messages that came last and are in no {@link DelayedRun} yet. Few, and in memory. Shard thread only. */
final class RecentDelays {
    private final TreeSet<DelayedMessage> inOrder = new TreeSet<>();
    private final Map<Id, DelayedMessage> byId = new HashMap<>();

    /** Comparable, so that ids which a client has chosen to collide are still found fast. */
    private record Id(long producerId, long sequence) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            int byProducer = Long.compare(producerId, other.producerId);
            return byProducer != 0 ? byProducer : Long.compare(sequence, other.sequence);
        }

        static Id of(DelayedMessage message) {
            return new Id(message.producerId(), message.sequence());
        }
    }

    /** In the order of delivery. Read-only: callers must not modify it. */
    TreeSet<DelayedMessage> inOrder() {
        return inOrder;
    }

    int size() {
        return inOrder.size();
    }

    /** The next one in order; null when there is none. */
    DelayedMessage first() {
        return inOrder.isEmpty() ? null : inOrder.first();
    }

    /** Smallest place in the log, {@link Long#MAX_VALUE} when there is none. Looks at every message. */
    long oldest() {
        long oldest = Long.MAX_VALUE;
        for (DelayedMessage message : inOrder) oldest = Math.min(oldest, message.physicalOffset());
        return oldest;
    }

    /** The message at a place in the log; null when there is none. Looks at every message. */
    DelayedMessage at(long physicalOffset) {
        for (DelayedMessage message : inOrder) if (message.physicalOffset() == physicalOffset) return message;
        return null;
    }

    /** Whether some have the same id, so that {@link #withId} finds one of them only. */
    boolean hasSameIds() {
        return byId.size() < inOrder.size();
    }

    void add(DelayedMessage message) {
        inOrder.add(message);
        byId.put(Id.of(message), message);
    }

    /** Takes a message out; false when it is not there. */
    boolean remove(DelayedMessage message) {
        if (!inOrder.remove(message)) return false;
        byId.remove(Id.of(message), message);
        return true;
    }

    /** The message with an id; null when there is none. */
    DelayedMessage withId(long producerId, long sequence) {
        return byId.get(new Id(producerId, sequence));
    }

    void clear() {
        inOrder.clear();
        byId.clear();
    }
}

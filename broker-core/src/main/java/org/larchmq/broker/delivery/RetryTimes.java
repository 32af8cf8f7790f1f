package org.larchmq.broker.delivery;

import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.larchmq.broker.state.OffsetSet;

/**
 * When the messages of one queue that wait for their redelivery are ready. The first {@value #MOST_EXACT} have their own times.
 * The times of others are rounded up by at most a 32nd of their delay, so that they share a few bitmaps: at most 64 for each
 * doubling of the delay, however many messages wait. Shard thread only.
 */
final class RetryTimes {
    private static final int MOST_EXACT = 1024;
    private static final int STEPS_OF_A_DELAY = 32;

    private final PriorityQueue<Exact> exact = new PriorityQueue<>(1);
    private final TreeMap<Long, OffsetSet> rounded = new TreeMap<>();

    private record Exact(long readyAtMillis, long queueOffset) implements Comparable<Exact> {
        @Override
        public int compareTo(Exact other) {
            int byTime = Long.compare(readyAtMillis, other.readyAtMillis);
            return byTime != 0 ? byTime : Long.compare(queueOffset, other.queueOffset);
        }
    }

    void add(long queueOffset, long readyAtMillis, long nowMillis) {
        if (exact.size() < MOST_EXACT) {
            exact.add(new Exact(readyAtMillis, queueOffset));
            return;
        }
        long step = Long.highestOneBit(Math.max(1, (readyAtMillis - nowMillis) / STEPS_OF_A_DELAY));
        long roundedUp = (readyAtMillis + step - 1) & -step;
        rounded.computeIfAbsent(roundedUp, time -> new OffsetSet()).add(queueOffset);
    }

    /** Takes out the messages that are ready. Returns when the next one is, {@link Long#MAX_VALUE} for never. */
    long takeReady(long nowMillis, LongConsumer ready) {
        while (!exact.isEmpty() && exact.peek().readyAtMillis <= nowMillis) ready.accept(exact.poll().queueOffset);
        while (!rounded.isEmpty() && rounded.firstKey() <= nowMillis) {
            OffsetSet offsets = rounded.pollFirstEntry().getValue();
            for (long at = offsets.firstFrom(0); at >= 0; at = offsets.firstFrom(at + 1)) ready.accept(at);
        }
        long next = exact.isEmpty() ? Long.MAX_VALUE : exact.peek().readyAtMillis;
        return rounded.isEmpty() ? next : Math.min(next, rounded.firstKey());
    }
}

package org.larchmq.broker.delivery;

import java.util.ArrayDeque;
import java.util.stream.Stream;

/** The closed consumers of a subscription that may still hold messages. Shard thread only. */
final class LeavingConsumers {
    /** More than the one that is added, so that each round through the line ends. */
    private static final int HOLDERS_PASSED = 2;

    private final ArrayDeque<Consumer> line = new ArrayDeque<>(0);

    /** Keeps a consumer if it holds messages, and drops some that no longer do. */
    void add(Consumer consumer) {
        dropSome();
        consumer.leavesThrough(this);
        if (!consumer.hasNothingToSettle()) line.add(consumer);
    }

    /** Drops some consumers that hold nothing any more, and all when none holds anything. */
    void dropSome() {
        for (int i = 0; i < HOLDERS_PASSED && holdAny(); i++) line.add(line.poll());
    }

    /** Whether any of them holds a message. Drops those before the first that does. */
    boolean holdAny() {
        while (!line.isEmpty() && line.peek().hasNothingToSettle()) line.poll();
        return !line.isEmpty();
    }

    /** For tests: how many are kept. */
    int size() {
        return line.size();
    }

    Stream<Consumer> stream() {
        return line.stream();
    }
}

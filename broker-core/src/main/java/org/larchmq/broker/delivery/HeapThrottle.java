package org.larchmq.broker.delivery;

import org.jspecify.annotations.NullMarked;

/**
 * Delivery takes heap for each unacknowledged message, and for each one that waits for its message group. While the heap is full,
 * both are limited to what lets consumers go on. Shard thread only.
 */
@NullMarked
public final class HeapThrottle {
    public static final int MAX_MESSAGES = 1_000;

    private final Iterable<Feed> feeds;
    private boolean isOn;

    HeapThrottle(Iterable<Feed> feeds) {
        this.feeds = feeds;
    }

    /** Call it between the dispatcher's runs. Returns whether the dispatcher has new work. */
    public boolean set(boolean isHeapFull) {
        boolean isLifted = isOn && !isHeapFull;
        isOn = isHeapFull;
        if (isLifted) feeds.forEach(Feed::consumerReady);
        return isLifted;
    }

    int apply(int limit) {
        return isOn ? Math.min(limit, MAX_MESSAGES) : limit;
    }
}

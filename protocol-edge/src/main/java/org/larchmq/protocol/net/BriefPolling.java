package org.larchmq.protocol.net;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps an event loop awake for a moment when the next request is likely to come at once. A sender that waits for each answer
 * sends again within microseconds, and to wake a sleeping processor takes about as long as to store its message (decision 25).
 * The loop polls only while most polls find something, and gives way to other threads between two looks. One for each loop, on
 * its thread.
 */
public final class BriefPolling implements SelectStrategy {
    /** The longest time that the loop polls before it sleeps. */
    static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    /** A poll that took this long has lost its processor to a busy thread; a sleeping loop would get it back sooner. */
    static final long CROWDED_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Sleeps without a poll after polls were in vain, and after the processor was lost. */
    static final int SLEEPS_AFTER_MISSES = 64, SLEEPS_WHEN_CROWDED = 1024;
    /** A poll that finds something earns 1, so polling goes on while three of four do. */
    private static final int MISS_COST = 3, MAX_CREDIT = 32;

    private final LongSupplier nanoTime;
    private boolean isPolling;
    private long sinceNanos;
    private int credit;
    private int sleepsLeft;

    public BriefPolling(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the number of ready connections, or {@link #SELECT} to sleep. After 0 the loop runs its tasks and asks again. */
    @Override
    public int calculateStrategy(IntSupplier poll, boolean hasTasks) throws Exception {
        if (isPolling) {
            if (!hasTasks) Thread.yield();
        } else if (hasTasks) {
            return poll.get();
        } else if (sleepsLeft > 0) {
            sleepsLeft--;
            return SELECT;
        } else {
            isPolling = true;
            sinceNanos = nanoTime.getAsLong();
        }
        int ready = poll.get();
        boolean isFound = ready > 0 || hasTasks;
        long polledNanos = nanoTime.getAsLong() - sinceNanos;
        if (!isFound && polledNanos < POLL_NANOS) return 0;
        ended(isFound, polledNanos);
        return isFound ? ready : SELECT;
    }

    private void ended(boolean isFound, long polledNanos) {
        isPolling = false;
        credit = Math.max(0, Math.min(MAX_CREDIT, credit + (isFound ? 1 : -MISS_COST)));
        if (polledNanos >= CROWDED_NANOS) sleepsLeft = SLEEPS_WHEN_CROWDED;
        else if (credit == 0) sleepsLeft = SLEEPS_AFTER_MISSES;
    }
}

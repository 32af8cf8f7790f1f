package org.larchmq.broker.backlog;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the credit that producers were granted for a backlog and have not used yet. A grant counts for one to two seconds, so that
 * producers which are idle or gone do not keep the free space from active ones. Shard thread only.
 */
@NullMarked
final class PromisedCredit {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long periodStartNanos;
    private long current;
    private long previous;

    PromisedCredit(long nowNanos) {
        periodStartNanos = nowNanos;
    }

    long messages(long nowNanos) {
        long elapsed = nowNanos - periodStartNanos;
        if (elapsed >= PERIOD_NANOS) {
            previous = elapsed < 2 * PERIOD_NANOS ? current : 0;
            current = 0;
            periodStartNanos = nowNanos - elapsed % PERIOD_NANOS;
        }
        return previous + current;
    }

    /** Call it after {@link #messages}, which begins a new period. */
    void add(int messages) {
        current += messages;
    }

    void useOne() {
        if (previous > 0) previous--;
        else if (current > 0) current--;
    }
}

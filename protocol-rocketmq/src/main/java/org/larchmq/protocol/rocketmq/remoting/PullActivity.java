package org.larchmq.protocol.rocketmq.remoting;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.net.CappedReads;

/**
 * Keeps producers from starving consumers. A consumer gets at most one batch of 32 messages per queue and iteration of the event
 * loop, while one full read of an asynchronous producer holds hundreds. Thread-safe.
 */
@NullMarked
final class PullActivity {
    private static final int SHORT_READ_BYTES = 16 << 10;
    private static final long ACTIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private volatile long activeUntilNanos;

    PullActivity(long nowNanos) {
        activeUntilNanos = nowNanos;
    }

    void pulled(long nowNanos) {
        activeUntilNanos = nowNanos + ACTIVE_NANOS;
    }

    /** How much one read of a connection may take. */
    int maxReadBytes(long nowNanos) {
        return activeUntilNanos - nowNanos > 0 ? SHORT_READ_BYTES : CappedReads.UNLIMITED;
    }
}

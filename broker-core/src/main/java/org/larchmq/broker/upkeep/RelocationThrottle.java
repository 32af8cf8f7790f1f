package org.larchmq.broker.upkeep;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.store.io.Clock;
import org.larchmq.store.log.CommitLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows producers while relocation loses the race against them, so that the log stays within its bound. A log that is too long
 * is not enough, as after a purge: its reclaimable part must also keep growing. Confined to the shard's event loop.
 */
@NullMarked
public final class RelocationThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(RelocationThrottle.class);
    private static final int HIGHEST_PRESSURE = CommitLog.REFUSING - 1;
    /** The highest pressure is reached after three steps, since even then producers do not stop. */
    private static final int STEPS_PER_MARGIN = 8;

    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long RELEASED = Long.MAX_VALUE;

    private final Clock clock;
    private long leastExcessBytes = RELEASED;
    private int pressure;
    private long nextWarningNanos;

    public RelocationThrottle(Clock clock) {
        this.clock = clock;
        this.nextWarningNanos = clock.nanoTime();
    }

    /** From 0 for none to 4, on the scale of {@link CommitLog#spacePressure}. */
    public int pressure() {
        return pressure;
    }

    /**
     * Reports the progress of a running relocation.
     *
     * @param excessBytes reclaimable bytes beyond those at which relocation starts to hurry; negative before that
     * @param marginBytes how far the excess may grow within the log's bound
     */
    void update(long excessBytes, long marginBytes) {
        leastExcessBytes = Math.min(leastExcessBytes, Math.max(0, excessBytes));
        long grownBytes = Math.max(0, excessBytes - leastExcessBytes);
        long steps = STEPS_PER_MARGIN * grownBytes / marginBytes;
        pressure = steps == 0 ? 0 : (int) Math.min(HIGHEST_PRESSURE, steps + 1); // 1 hardly slows a fast producer
        if (pressure == 0 || clock.nanoTime() - nextWarningNanos < 0) return;
        nextWarningNanos = clock.nanoTime() + WARNING_NANOS;
        LOG.warn(
                "LMQ142 Producers are throttled until relocation catches up with them. Remedy: consume or delete old backlogs,"
                        + " or retain less; 'larchmq status' lists the largest");
    }

    /** Relocation is finished or blocked, so throttling would gain nothing. */
    void release() {
        leastExcessBytes = RELEASED;
        pressure = 0;
    }
}

package org.larchmq.jms.internal.net;

import org.larchmq.jms.internal.time.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by the broker's clock, which decides when a message is due or expired. It is this machine's, unless the two
 * clocks differed when the connection was made: then it goes on from what the broker said. Safe from any thread.
 */
public final class BrokerTime {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerTime.class);
    private static final long WORTH_A_WARNING_MILLIS = 1_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Clock clock;
    private final boolean isSame;
    private final long saidMillis;
    private final long saidAtNanos;

    /**
     * @param askedMillis this machine's clock before the broker was asked
     * @param saidMillis  what the broker said; when that is between then and now, the clocks are the same
     * @param peer        for the warning when they differ by more than a second
     */
    BrokerTime(Clock clock, long askedMillis, long saidMillis, String peer) {
        this.clock = clock;
        this.saidMillis = saidMillis;
        this.saidAtNanos = clock.nanoTime();
        long nowMillis = clock.currentTimeMillis();
        isSame = saidMillis >= askedMillis && saidMillis <= nowMillis;
        long differenceMillis = saidMillis - nowMillis;
        if (isSame || Math.abs(differenceMillis) <= WORTH_A_WARNING_MILLIS) return;
        LOG.warn(
                "LMQ601 The clock of this machine is {} ms {} that of the broker {}. Delivery times and expiration are computed by the"
                        + " broker's. Remedy: synchronise the clocks",
                Math.abs(differenceMillis),
                differenceMillis > 0 ? "behind" : "ahead of",
                peer);
    }

    /** The broker's time now, ms since 1970. */
    public long currentTimeMillis() {
        if (isSame) return clock.currentTimeMillis();
        return saidMillis + (clock.nanoTime() - saidAtNanos) / NANOS_PER_MILLI;
    }
}

package org.larchmq.server.operation;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.larchmq.broker.access.Caller;
import org.larchmq.server.monitor.AdminError;

/**
 * Bounds how long a broker without a leader goes by the users and roles that it knows: the rest of its cluster may have removed
 * some meanwhile. Any thread.
 */
public final class RulesLease {
    static final Duration LIFE = Duration.ofMinutes(5);

    private final BooleanSupplier hasLeader;
    private final LongSupplier nanoTime;
    private volatile long endNanos;

    /** Begins as run out, since nobody knows for how long a broker that starts was away. */
    RulesLease(BooleanSupplier hasLeader, LongSupplier nanoTime) {
        this.hasLeader = hasLeader;
        this.nanoTime = nanoTime;
        this.endNanos = nanoTime.getAsLong();
    }

    /** Renews the lease if this broker leads or follows a leader. To be called every few seconds. */
    public void renew() {
        long now = nanoTime.getAsLong();
        if (hasLeader.getAsBoolean()) endNanos = now + LIFE.toNanos();
    }

    /** @throws org.larchmq.server.monitor.AdminException NOT_LEADER when it has run out, unless the caller owns the data */
    void check(Caller caller) {
        if (caller.user().equals(Caller.OWNER)) return;
        renew();
        if (nanoTime.getAsLong() - endNanos < 0) return;
        throw AdminError.NOT_LEADER.because(
                "this broker has had no leader for " + LIFE.toMinutes()
                        + " minutes or since its start, so its users and roles may be out of date",
                "ask another broker, or run the command on this broker's machine with --data");
    }
}

package org.larchmq.server.operation;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.larchmq.broker.access.Caller;
import org.larchmq.server.monitor.AdminError;

/**
 * Decides whether a member of a cluster may go by the users and roles that it knows: the rest of its cluster may have removed
 * some meanwhile. A leader that answers decides. Without an answer the users are trusted for a while after they were last the
 * same as the leader's. Any thread.
 */
public final class RulesLease {
    static final Duration LIFE = Duration.ofMinutes(5);

    private static final String REMEDY = "ask another broker, or run the command on this broker's machine with --data";

    private final Function<String, Agreement> askLeader;
    private final LongSupplier nanoTime;
    private volatile long endNanos;

    /** How far a broker and its leader agree on users, their passwords and their console roles. */
    enum Agreement {
        ON_ALL_USERS,
        ON_THIS_USER,
        NONE,
        /** No leader has answered. */
        UNKNOWN
    }

    /**
     * Begins as run out, since nobody knows for how long a broker that starts was away.
     *
     * @param askLeader takes the name of a user
     */
    RulesLease(Function<String, Agreement> askLeader, LongSupplier nanoTime) {
        this.askLeader = askLeader;
        this.nanoTime = nanoTime;
        this.endNanos = nanoTime.getAsLong();
    }

    /** Renews the lease if this broker leads, or has the same users as its leader. To be called every few seconds. */
    public void renew() {
        compare(Caller.OWNER);
    }

    private Agreement compare(String user) {
        long now = nanoTime.getAsLong();
        Agreement agreement = askLeader.apply(user);
        if (agreement == Agreement.ON_ALL_USERS) endNanos = now + LIFE.toNanos();
        return agreement;
    }

    /** @throws org.larchmq.server.monitor.AdminException NOT_LEADER unless the caller is trusted or owns the data */
    void check(Caller caller) {
        if (caller.user().equals(Caller.OWNER)) return;
        Agreement agreement = compare(caller.user());
        if (agreement == Agreement.NONE) {
            throw AdminError.NOT_LEADER.because(
                    "this broker has not caught up with a change of " + caller.who() + " on its leader",
                    "try again in a moment, " + REMEDY);
        }
        if (agreement != Agreement.UNKNOWN || nanoTime.getAsLong() - endNanos < 0) return;
        throw AdminError.NOT_LEADER.because(
                "no leader has confirmed this broker's users and roles for " + LIFE.toMinutes()
                        + " minutes or since its start, so they may be out of date",
                REMEDY);
    }
}

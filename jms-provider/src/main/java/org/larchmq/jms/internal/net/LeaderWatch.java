package org.larchmq.jms.internal.net;

import java.net.SocketTimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Ends a connection on which somebody waits for the leader of a cluster that answers nothing any more, not even a PING: by
 * then another broker may lead. Asks nothing while nobody waits.
 */
final class LeaderWatch {
    private static final int LOOKS_PER_LEASE = 4;
    /** Silent looks after which the broker gets a PING, and after which it is given up: half a lease, and one and a half. */
    private static final int PING_AFTER = 2, GIVE_UP_AFTER = 6;

    private final BooleanSupplier isAwaited;
    private final LongSupplier reads;
    private final Runnable ping;
    private final Consumer<Exception> onFailure;
    private final int lookMillis;
    private long lastReads;
    private int silentLooks;

    /**
     * @param isAwaited  whether an answer of the broker is missing
     * @param reads      changes whenever something has arrived
     * @param lookMillis time between two looks
     */
    LeaderWatch(
            BooleanSupplier isAwaited,
            LongSupplier reads,
            Runnable ping,
            Consumer<Exception> onFailure,
            int lookMillis) {
        this.isAwaited = isAwaited;
        this.reads = reads;
        this.ping = ping;
        this.onFailure = onFailure;
        this.lookMillis = lookMillis;
    }

    static int lookMillis(int leaseMillis) {
        return Math.max(1, leaseMillis / LOOKS_PER_LEASE);
    }

    /** The end of the transport stops the result. */
    Sweeps.Check start() {
        return SharedTimer.every(lookMillis, this::look);
    }

    void look() {
        long now = reads.getAsLong();
        boolean isSilent = now == lastReads && isAwaited.getAsBoolean();
        lastReads = now;
        silentLooks = isSilent ? silentLooks + 1 : 0;
        if (silentLooks == PING_AFTER) ping.run();
        if (silentLooks == GIVE_UP_AFTER) {
            long millis = (long) GIVE_UP_AFTER * lookMillis;
            onFailure.accept(new SocketTimeoutException(
                    "the broker has not responded for " + millis + " ms; the cluster may have a new leader"));
        }
    }
}

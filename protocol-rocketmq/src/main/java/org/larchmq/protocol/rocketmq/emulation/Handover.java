package org.larchmq.protocol.rocketmq.emulation;

import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.connection.EdgeConnection;

/**
 * Decides whether a connection's consumers read by position, and moves them there when the cluster is upgraded. The emulation then
 * stops delivering, and ends when the client has committed its deliveries, or after a timeout. Whatever is not committed by then
 * stays unsettled in the group, and is read again by position.
 */
@NullMarked
public final class Handover {
    private static final long POLL_MILLIS = 500;
    /** Long enough for the group's other connections to notice the upgrade, and to lock the queues that they still work on. */
    private static final int MIN_DRAIN_POLLS = 3;

    private static final int MAX_DRAIN_POLLS = 40;

    private final EdgeConnection connection;
    private final EmulatedConsumers consumers;
    private final Runnable completed;
    private boolean usesPositions;

    /** @param completed runs at the end of a drain */
    public Handover(EdgeConnection connection, EmulatedConsumers consumers, Runnable completed) {
        this.connection = connection;
        this.consumers = consumers;
        this.completed = completed;
    }

    public void start() {
        if (connection.supportsPositions()) finish();
        else awaitUpgrade();
    }

    public boolean usesPositions() {
        return usesPositions;
    }

    private void awaitUpgrade() {
        if (connection.supportsPositions()) {
            consumers.startHandover();
            drain(0);
        } else {
            connection.schedule(this::awaitUpgrade, POLL_MILLIS);
        }
    }

    private void drain(int polls) {
        if (polls < MIN_DRAIN_POLLS || (polls < MAX_DRAIN_POLLS && !consumers.isDrained())) {
            connection.schedule(() -> drain(polls + 1), POLL_MILLIS);
            return;
        }
        finish();
        completed.run();
    }

    private void finish() {
        usesPositions = true;
        consumers.finishHandover();
    }
}

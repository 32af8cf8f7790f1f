package org.larchmq.cluster.member;

import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.Message;
import org.larchmq.cluster.quorum.Outbox;

/**
 * Passes the quorum's messages on, but holds back the one that lets a successor be elected at once, while a client of this broker
 * may still hand over prefetched messages. A {@link Departure} has waited for that already; a leader that gives way because of its
 * disk has not. On the shard's loop.
 */
final class HandOverGate implements Outbox {
    private static final long LOOK_MILLIS = 5;
    /** Longer than a lease, after which the others elect without being told. */
    private static final long LONGEST_WAIT_MILLIS = 3_000;

    private final Outbox others;
    private final Front clients;
    private final ShardLoop loop;

    HandOverGate(Outbox others, Front clients, ShardLoop loop) {
        this.others = others;
        this.clients = clients;
        this.loop = loop;
    }

    @Override
    public void send(Envelope envelope) {
        if (envelope.message() instanceof Message.EpochEnded) sendAfterLeases(envelope, LONGEST_WAIT_MILLIS);
        else others.send(envelope);
    }

    private void sendAfterLeases(Envelope ended, long leftMillis) {
        if (!clients.hasLeaseHolders()) others.send(ended);
        else if (leftMillis > 0) loop.executeLater(() -> sendAfterLeases(ended, leftMillis - LOOK_MILLIS), LOOK_MILLIS);
    }
}

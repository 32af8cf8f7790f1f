package org.larchmq.protocol.larch;

import java.nio.ByteBuffer;
import org.larchmq.broker.access.Identity;
import org.larchmq.broker.access.OwnClientIds;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerDoor;
import org.larchmq.broker.session.Client;
import org.larchmq.message.ByteReader;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.ClientIdClaim;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.edge.Patience;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.protocol.net.Turns;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Protocol;
import org.larchmq.wire.RenewFrame;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is done for one connection on the shard's loop: its frames are handled there, while its client has a turn. On the
 * shard's loop, unless a method says otherwise.
 */
final class ShardSide {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSide.class);
    /** The shortest time between two signs of life; a client leaves its leader after three seconds of silence. */
    private static final long SHOW_LIFE_NANOS = 500_000_000;

    private final Endpoint endpoint;
    private final Requests requests;
    private final ConnectionHandler connection;
    private final ClientIdClaim clientId;
    private final Turns.Share share;
    private final Turn turn;
    private final HandedFrames handedOver = new HandedFrames();
    private final Patience patience;
    private volatile LarchSession session; // null before the login and after CLOSE
    private volatile ConnectionLink link;
    private BrokerDoor door;
    private TokenRenewal renewal; // null before the first RENEW
    private volatile boolean broken;
    private long turnUntil;
    private boolean wasLeased;
    private long leasedNanos;
    private volatile long lifeShownNanos = System.nanoTime() - SHOW_LIFE_NANOS;

    ShardSide(
            Endpoint endpoint,
            Requests requests,
            ConnectionHandler connection,
            ClientIdClaim clientId,
            Patience patience) {
        this.endpoint = endpoint;
        this.requests = requests;
        this.connection = connection;
        this.clientId = clientId;
        this.patience = patience;
        this.share = new Turns.Share(connection::goOnOrEnd);
        this.turn = () -> isBackedUp() || endpoint.turns().nowNanos() - turnUntil >= 0;
    }

    /** The time of the loop that the connection has. */
    Turns.Share share() {
        return share;
    }

    /** The broker has opened a session. */
    void open(ConnectionLink opened, LarchSession of, BrokerDoor at) {
        door = at;
        link = opened;
        session = of;
    }

    /** A session that is opened later takes the identity from the connection. */
    void renew(Identity identity) {
        if (hasSession()) session.broker().renew(identity);
    }

    boolean hasSession() {
        return session != null && !broken && !session.broker().client().hasEnded();
    }

    /** The broker's session ends, if there is one. Repeating it is harmless. */
    void endSession() {
        LarchSession open = session;
        if (open != null) open.broker().ended();
    }

    /**
     * The broker serves clients no more: whatever else arrives is not taken, and what was not sent is not.
     *
     * @param leaseMillis the longest time for which a PONG has let the client hand messages over
     */
    void abandon(Serving now, int leaseMillis) {
        if (link == null) return; // it has not been let in
        if (!broken && door.isTransferring()) link.flushAll(); // untracked deliveries are already settled
        stop();
        long leftMillis = leaseLeftMillis(leaseMillis);
        if (leftMillis > 0) endpoint.leaseHolders().add(connection, leftMillis);
        connection.sendOn(now, leftMillis);
    }

    /** Returns for how long the client may still hand messages over at most; 0 when it cannot have any, or has no lease. */
    private long leaseLeftMillis(int leaseMillis) {
        if (!wasLeased || !link.hasDelivered()) return 0;
        return Math.max(0, leaseMillis - (System.nanoTime() - leasedNanos) / 1_000_000);
    }

    /** Ends the session, if there is one, and drops what was not sent to its client or not taken from it. */
    void stop() {
        if (link == null) return;
        broken = true;
        endSession();
        link.abandon();
    }

    /** Has the client know that the cluster is another one now. */
    void tell(ClusterView cluster) {
        if (link != null && !broken) link.cluster(cluster);
    }

    /**
     * Shows a client whose large frames are arriving, or are being taken, that its leader lives. The client's PING waits
     * behind those frames, on a slow line for longer than it bears a leader's silence. Any thread.
     */
    void showLife() {
        long now = System.nanoTime();
        if (now - lifeShownNanos < SHOW_LIFE_NANOS) return;
        lifeShownNanos = now;
        endpoint.onShard(this::repeatCluster);
    }

    private void repeatCluster() {
        if (endpoint.reception().serving() instanceof Serving.Here here
                && !here.cluster().isAlone()) tell(here.clusterFor(connection.isEncrypted()));
    }

    /** Has the session end, if there is one. Any thread. */
    void endSessionSoon() {
        if (session != null) endpoint.onShard(this::endSession);
    }

    /** The client can be written to again. Any thread. */
    void writableAgain() {
        if (session != null) endpoint.onShard(this::writable);
    }

    private void writable() {
        if (session != null) session.broker().writable();
    }

    /** Whether the client gets no more done for it until it has taken what it was answered. Any thread. */
    boolean isBackedUp() {
        ConnectionLink open = link;
        return open != null && open.isBackedUp();
    }

    // ---- frames

    /**
     * Handles a frame.
     *
     * @param until when the turn of the connection is over
     * @return false when a part of the frame is left for another turn
     */
    boolean handle(FrameType type, ByteBuffer bytes, int from, int to, long until) {
        turnUntil = until;
        LarchSession open = session;
        if (type == FrameType.PING) {
            ByteReader in = new ByteReader().reset(bytes, from, to);
            long sentAt = in.getLong();
            in.end();
            answerPing(sentAt);
        } else if (open == null) {
            return true; // a client's background threads can still write after its CLOSE, which must be answered
        } else if (type == FrameType.RENEW) {
            if (renewal == null) renewal = new TokenRenewal(endpoint, connection, door, link);
            renewal.handle(RenewFrame.decode(new ByteReader().reset(bytes, from, to)));
        } else if (type == FrameType.SET_CLIENT_ID) {
            setClientId(new ByteReader().reset(bytes, from, to));
        } else {
            if (type == FrameType.CLOSE) clientId.free();
            int collectedBytes = link.collectedBytes();
            boolean isDone = requests.handle(open, type, bytes, from, to, turn);
            link.handled(type, collectedBytes);
            if (type == FrameType.PART) showLife();
            else if (type == FrameType.CLOSE) forgetSession();
            return isDone;
        }
        return true;
    }

    /** Frees the memory of an ended session: no limit counts it any more, and its client may stay connected. */
    private void forgetSession() {
        session = null;
        link.onNotDelivered(consumerId -> {});
    }

    private void answerPing(long sentAt) {
        wasLeased = true;
        leasedNanos = System.nanoTime();
        link.pong(sentAt, door.leaseMillis());
    }

    private boolean releasesClientId() {
        return connection.protocolVersion() >= Protocol.RELEASE_CLIENT_ID_VERSION
                && !clientId.id().isEmpty();
    }

    private void setClientId(ByteReader in) {
        int requestId = in.getInt();
        String wanted = in.getShortString();
        in.end();
        if (wanted.isEmpty() && releasesClientId()) {
            clientId.end(); // the session keeps the id's permissions for its open XA branches
            link.answered(requestId, Answer.DONE);
            return;
        }
        try {
            Client client = session.broker().client();
            OwnClientIds.check(
                    endpoint.logins().authenticator().access(), client.caller(), Names.checkClientId(wanted));
            clientId.take(door.clientIds(), wanted);
            client.clientId(wanted);
            link.answered(requestId, Answer.DONE);
        } catch (ProtocolException e) {
            link.answered(requestId, new Answer.Refused(e.code(), e.getMessage()));
        }
    }

    /** Takes a frame of a connection on another loop; false when so many wait that it should not be read. Its loop. */
    boolean handOver(FrameType type, ByteBuffer bytes, int from, int to) {
        boolean isRoom = handedOver.add(type, bytes, from, to);
        endpoint.onShard(this::takeHandedOver);
        return isRoom;
    }

    /** Whether so much waits that the connection should not be read. Any thread. */
    boolean isFull() {
        return handedOver.isFull();
    }

    void takeHandedOver() {
        Turns turns = endpoint.turns();
        long began = turns.nowNanos();
        try {
            takeHandedOver(turns, turns.begin(share, began));
        } finally {
            turns.end(share, began, turns.nowNanos());
        }
    }

    private void takeHandedOver(Turns turns, long until) {
        while (connection.isOpen() && !broken && !isBackedUp()) {
            if (turns.nowNanos() - until >= 0) {
                if (!handedOver.isEmpty()) turns.waitFor(share);
                return;
            }
            HandedFrames.Handed next = handedOver.peek();
            if (next == null) return;
            try {
                if (!handle(next.type(), next.body(), 0, next.body().limit(), until)) continue;
                if (handedOver.remove()) connection.readOnSoon();
            } catch (Throwable e) { // nothing may go on as if it had been done
                broken = true;
                connection.failedOnShard(e);
            }
        }
    }

    /** The client has taken what it was answered. */
    void drained() {
        if (!handedOver.isEmpty()) endpoint.turns().waitFor(share);
        connection.readOnSoon();
    }

    // ---- patience

    /** Closes the connection when it keeps from others what it makes no use of. */
    void closeIfStuck(long nowNanos, long allTakenAtNanos, boolean isDiskShort) {
        ConnectionLink open = link;
        if (open == null || !connection.isOpen()) return;
        boolean isWanted = endpoint.memory().isOutputWanted() || isDiskShort && open.holdsLog();
        if (patience.isOutputStuck(open.takenBytes(), open.waitingBytes(), allTakenAtNanos, nowNanos) && isWanted) {
            LOG.warn(
                    "LMQ214 {} is disconnected as a slow consumer: {} bytes of output are pending",
                    connection,
                    open.waitingBytes());
            endpoint.memory().stalled().add(1);
            connection.close();
        } else if (patience.isPartLate(nowNanos) && endpoint.memory().isInputShort()) {
            LOG.warn("LMQ215 {} is disconnected: it did not complete a large frame", connection);
            endpoint.memory().stalled().add(1);
            connection.close();
        }
    }
}

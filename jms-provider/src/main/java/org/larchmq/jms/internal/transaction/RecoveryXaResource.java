package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.List;
import java.util.UUID;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.larchmq.jms.internal.link.Dialer;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.transaction.BranchRequests.Request;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Routes;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/**
 * Finishes the prepared branches of one broker, or of all shards of its cluster, for a transaction manager's recovery. It needs no session and connects
 * for each request, so that it can be registered while the broker is down. Safe from any thread.
 */
public final class RecoveryXaResource implements XAResource, StoreUser {
    private final LarchUri uri;
    private final LarchUri.Address broker;
    private final XaElsewhere connections;
    private volatile XaCluster cluster; // null before the first connection
    private volatile UUID scannedStore; // null before the first scan

    /** @param uri names one broker */
    public RecoveryXaResource(LarchUri uri, Dialer dialer) {
        this.uri = uri;
        broker = uri.brokers().get(0);
        connections = new XaElsewhere(uri, dialer, new ClusterMembers());
    }

    /**
     * Returns, at the start of a scan, the user's prepared branches. @throws XAException XAER_RMFAIL while the broker
     * is down
     */
    @Override
    public Xid[] recover(int flags) throws XAException {
        if ((flags & ~(TMSTARTRSCAN | TMENDRSCAN)) != 0) {
            throw XaErrors.of(XAException.XAER_INVAL, "recover() does not accept the flags " + flags);
        }
        if ((flags & TMSTARTRSCAN) == 0) return new Xid[0];
        List<Xid> found = BranchRequests.scan(request -> ask(request, Purpose.SCAN));
        return (cluster.isSharded() ? cluster.scan() : found).toArray(Xid[]::new);
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        if (!onePhase) finish(FrameType.XA_COMMIT, xid);
        else
            BranchRequests.expectOk(ask(
                    BranchRequests.of(FrameType.XA_COMMIT, BranchRequests.idOf(xid), XaFrames.ONE_PHASE),
                    Purpose.COMMIT_UNPREPARED));
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        finish(FrameType.XA_ROLLBACK, xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        finish(FrameType.XA_FORGET, xid);
    }

    private void finish(FrameType how, Xid xid) throws XAException {
        BranchId branch = BranchRequests.idOf(xid);
        Request request = BranchRequests.completion(how, branch);
        Frames.Reply first = ask(request, Purpose.COMPLETE);
        cluster.complete(how, branch, () -> first);
    }

    private enum Purpose {
        SCAN,
        COMPLETE,
        COMMIT_UNPREPARED
    }

    /** Asks only the store that has listed the branches: another one would call a branch unknown that is still prepared. */
    private Frames.Reply ask(Request request, Purpose purpose) throws XAException {
        try {
            return connections.over(broker, on -> {
                UUID store = XaCluster.idOf(on);
                if (purpose == Purpose.SCAN) scannedStore = store;
                if (scannedStore != null && !scannedStore.equals(store)) {
                    throw new JMSException("the broker at " + broker + " has another store than at the last recover()");
                }
                learn(on);
                if (purpose == Purpose.COMMIT_UNPREPARED && cluster.isSharded()) {
                    return Frames.Reply.failed(
                            0,
                            ErrorCode.XA_PROTOCOL,
                            "only the factory that began a branch can commit it in one phase");
                }
                return BranchRequests.call(on, request, uri.options().sendTimeoutMillis());
            });
        } catch (JMSException e) {
            throw XaErrors.lost(e);
        }
    }

    private void learn(Transport on) {
        cluster = new XaCluster(uri, connections, () -> Routes.SINGLE, on);
    }

    /**
     * Whether the other resource is for the same store and user. Connects the first time; false while the broker is
     * down.
     */
    @Override
    public boolean isSameRM(XAResource other) {
        return StoreUser.isSame(this, other);
    }

    @Override
    public Identity identity() {
        if (cluster != null) return cluster.identity();
        try {
            connections.over(broker, on -> {
                learn(on);
                return null;
            });
        } catch (JMSException e) {
            return null; // asked again next time
        }
        return cluster.identity();
    }

    // Work for branches needs a session.

    @Override
    public void start(Xid xid, int flags) throws XAException {
        throw noWork();
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        throw noWork();
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        throw noWork();
    }

    private static XAException noWork() {
        return XaErrors.of(
                XAException.XAER_PROTO,
                "this resource only recovers branches; use a session's XAResource to start one");
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }

    @Override
    public String toString() {
        return "RecoveryXaResource[" + broker + "]";
    }
}

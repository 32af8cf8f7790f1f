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
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/**
 * Finishes the prepared branches of one broker for a transaction manager's recovery. It needs no session and connects
 * for each request, so that it can be registered while the broker is down. Safe from any thread.
 */
public final class RecoveryXaResource implements XAResource, StoreUser {
    private final LarchUri uri;
    private final LarchUri.Address broker;
    private final XaElsewhere connections;
    private volatile Identity identity;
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
        List<Xid> found = BranchRequests.scan(request -> ask(request, true));
        return found.toArray(Xid[]::new);
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        int flags = onePhase ? XaFrames.ONE_PHASE : 0;
        BranchRequests.expectOk(ask(BranchRequests.of(FrameType.XA_COMMIT, BranchRequests.idOf(xid), flags)));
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
        BranchRequests.expectOk(ask(BranchRequests.of(how, branch)));
    }

    private Frames.Reply ask(Request request) throws XAException {
        return ask(request, false);
    }

    /** Asks only the store that has listed the branches: another one would call a branch unknown that is still prepared. */
    private Frames.Reply ask(Request request, boolean scans) throws XAException {
        try {
            return connections.over(broker, on -> {
                UUID store = on.welcome().storeId();
                if (scans) scannedStore = store;
                if (scannedStore != null && !scannedStore.equals(store)) {
                    throw new JMSException("the broker at " + broker + " has another store than at the last recover()");
                }
                learn(on);
                return BranchRequests.call(on, request, uri.options().sendTimeoutMillis());
            });
        } catch (JMSException e) {
            throw XaErrors.lost(e);
        }
    }

    private void learn(Transport on) {
        identity = new Identity(on.welcome().storeId(), uri.options().user());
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
        if (identity != null) return identity;
        try {
            connections.over(broker, on -> {
                learn(on);
                return null;
            });
        } catch (JMSException e) {
            return null; // asked again next time
        }
        return identity;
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

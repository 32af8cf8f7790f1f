package org.larchmq.ra.glassfish;

import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Repeats GlassFish's commit or rollback of a prepared branch until the broker has answered or the thread is interrupted. GlassFish
 * gives a branch up after XAER_RMFAIL. The calls of other transaction managers pass through unchanged. Safe from any thread.
 */
public final class RepeatedDecisions implements XAResource {
    private static final String COORDINATOR = "com.sun.jts.jtsxa.OTSResourceImpl";

    private final XAResource broker;
    private final BooleanSupplier callerGivesUp;

    /** Wraps a resource of the client. */
    public RepeatedDecisions(XAResource broker) {
        this(broker, () -> Outage.isCalledBy(COORDINATOR));
    }

    RepeatedDecisions(XAResource broker, BooleanSupplier callerGivesUp) {
        this.broker = broker;
        this.callerGivesUp = callerGivesUp;
    }

    private interface Decision {
        void tell() throws XAException;
    }

    /** Does not repeat a commit in one phase: its branch is unknown afterwards whether it was committed or lost. */
    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        if (onePhase) broker.commit(xid, true);
        else repeat("commit of a transaction", () -> broker.commit(xid, false));
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        repeat("rollback of a transaction", () -> broker.rollback(xid));
    }

    private void repeat(String what, Decision decision) throws XAException {
        Outage outage = null;
        while (true) {
            try {
                decision.tell();
                return;
            } catch (XAException e) {
                if (outage != null && e.errorCode == XAException.XAER_NOTA) return; // only the answer was lost
                if (e.errorCode != XAException.XAER_RMFAIL || !callerGivesUp.getAsBoolean()) throw e;
                if (outage == null) outage = new Outage(what);
                if (!outage.pause(e)) throw e;
            }
        }
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return broker.isSameRM(other instanceof RepeatedDecisions wrapper ? wrapper.broker : other);
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        broker.start(xid, flags);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        broker.end(xid, flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return broker.prepare(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        broker.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return broker.recover(flags);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return broker.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return broker.setTransactionTimeout(seconds);
    }

    @Override
    public String toString() {
        return broker.toString();
    }
}

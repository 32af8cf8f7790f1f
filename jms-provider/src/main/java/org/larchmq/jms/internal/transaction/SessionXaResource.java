package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.jms.internal.transaction.BranchRequests.Request;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/**
 * A session's part in distributed transactions. Work is bound to the session and its transport. Every connection can
 * prepare, commit, roll back, recover and forget: when the session's own is gone, one is made for the request. Safe
 * from any thread, one request at a time.
 *
 * <p>What {@code start} and {@code end} tell the broker is answered with the request that ends the branch; see {@link
 * Association}. What was refused is rolled back then.
 */
public final class SessionXaResource implements XAResource, StoreUser {
    private final BranchSession session;
    private final BranchWork work;
    private final XaBranches branches;
    private final BranchStore store;
    private final Associations associations;
    private final UnansweredWork unanswered;
    private final Clock clock;
    private final Map<BranchId, Association> suspended = new HashMap<>();
    private final Set<BranchId> joinedAndEnded = new HashSet<>();
    private final ReentrantLock lock = new ReentrantLock();
    private Association current;
    private boolean handedOver;
    private BranchId last;
    private long workingThread;
    private int timeoutSeconds;

    /** @param branches of the connection */
    public SessionXaResource(
            BranchSession session, BranchWork work, XaBranches branches, BranchStore store, Clock clock) {
        this.session = session;
        this.work = work;
        this.branches = branches;
        this.store = store;
        this.clock = clock;
        associations = store.associations();
        unanswered = new UnansweredWork(session, work, branches, store);
    }

    // Work.

    @Override
    public void start(Xid xid, int flags) throws XAException {
        lock.lock();
        try {
            BranchId branch = BranchRequests.idOf(xid);
            if (current != null) {
                throw XaErrors.of(
                        XAException.XAER_PROTO, "the session is already associated with branch " + current.branch());
            }
            if (session.isClosed()) throw XaErrors.of(XAException.XAER_RMERR, "the session is closed");
            if (flags == TMRESUME) attempt(unanswered::settle); // or it would take what is received next for its own
            Association next = switch (flags) {
                case TMNOFLAGS, TMJOIN -> associate(branch, flags == TMJOIN);
                case TMRESUME -> suspended.remove(branch);
                default -> throw XaErrors.of(XAException.XAER_INVAL, "start() does not accept the flags " + flags);
            };
            if (next == null) throw unknown(branch);
            attempt(() -> session.exclusively(() -> {
                work.begin(next);
                return null;
            }));
            if (flags == TMJOIN) branches.joinBegins();
            current = next;
            last = branch;
            joinedAndEnded.removeIf(ended -> ended.equals(branch) || !associations.contains(store.place(ended)));
            workingThread = Thread.currentThread().getId();
            handedOver = false;
        } finally {
            lock.unlock();
        }
    }

    /** Asks the broker at once only when it is likely to refuse. */
    private Association associate(BranchId branch, boolean joins) throws XAException {
        store.checkAlive();
        attempt(unanswered::settle);
        Associations.Place place = store.place(branch);
        Frames.Reply refusal = associations.confirm(place, null);
        if (joins) refuse(refusal);
        // a joined branch has its time-out already; this session's may be left from another transaction
        int timeoutMillis = joins ? 0 : (int) Math.min(Integer.MAX_VALUE, timeoutSeconds * 1000L);
        long stagingId = attempt(() -> session.exclusively(work::nextId));
        Association made = new Association(
                new Association.Terms(branch, joins, stagingId, timeoutMillis),
                store.transport(),
                clock,
                store.answerMillis());
        if (joins) {
            if (!associations.join(made)) refuse(attempt(made::confirm));
            return made;
        }
        if (associations.contains(place) || branches.contains(branch)) refuse(attempt(made::confirm));
        branches.add(branch, store.transport()); // keeps this connection open until the branch is prepared
        associations.begin(made, branches);
        return made;
    }

    /** Something that fails when the connection is lost. */
    private interface Attempt<T> {
        T run() throws JMSException;
    }

    private static <T> T attempt(Attempt<T> something) throws XAException {
        try {
            return something.run();
        } catch (JMSException e) {
            throw XaErrors.lost(e);
        }
    }

    /** @param refusal null for none */
    private static void refuse(Frames.Reply refusal) throws XAException {
        if (refusal != null) throw XaErrors.refused(refusal);
    }

    /**
     * Refuses what the application still does for a branch that is ended by another thread: that is how a transaction
     * manager ends a transaction whose time is over.
     */
    private void abandonUnlessWorking(BranchId branch) {
        boolean isOther = Thread.currentThread().getId() != workingThread;
        if (isOther && current == null && branch.equals(last)) work.abandon();
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        lock.lock();
        try {
            BranchId branch = BranchRequests.idOf(xid);
            boolean isCurrent = isCurrent(branch);
            // Narayana ends every resource that has joined when it ends the first one, also those that their pool has
            // delisted
            if (flags != TMSUSPEND && joinedAndEnded.contains(branch)) return;
            checkEnd(branch, isCurrent, flags);
            Association ending = isCurrent ? current : suspended.remove(branch);
            if (isCurrent) current = null;
            if (flags == TMSUSPEND) suspended.put(branch, ending);
            if (flags == TMFAIL) abandonUnlessWorking(branch);
            try {
                tellEnd(ending, isCurrent, flags);
            } finally {
                if (ending.joins() && flags != TMSUSPEND) {
                    joinedAndEnded.add(branch);
                    branches.joinEnds();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void tellEnd(Association ending, boolean isCurrent, int flags) throws XAException {
        attempt(unanswered::settle);
        boolean isLate = ending.isOverdueHere();
        int how = flags == TMFAIL || isLate ? XaFrames.FAIL : flags == TMSUSPEND ? XaFrames.SUSPEND : 0;
        boolean hasWork = isCurrent && !handedOver;
        if (hasWork) session.awaitCompletions();
        if (ending.joins()) associations.awaitEnded(ending.place());
        attempt(() -> {
            unanswered.end(ending, hasWork, how);
            return null;
        });
        // the request that ends the branch looks at the answer, unless another session has rolled it back already
        if (how == 0 && !ending.joins() && branches.contains(ending.branch())) return;
        Frames.Reply refusal = attempt(unanswered::settle);
        // the broker forgets a branch that is rolled back through another session
        if (refusal != null && refusal.code() == ErrorCode.XA_UNKNOWN) throw XaErrors.rolledBack(refusal);
        refuse(refusal);
        if (isLate) throw XaErrors.of(XAException.XA_RBTIMEOUT, "branch " + ending.branch() + " has timed out");
    }

    private boolean isCurrent(BranchId branch) {
        return current != null && branch.equals(current.branch());
    }

    private void checkEnd(BranchId branch, boolean isCurrent, int flags) throws XAException {
        if (flags != TMSUCCESS && flags != TMFAIL && flags != TMSUSPEND) {
            throw XaErrors.of(XAException.XAER_INVAL, "end() does not accept the flags " + flags);
        }
        if (!isCurrent && !suspended.containsKey(branch)) {
            if (!branches.contains(branch)) throw unknown(branch);
            throw XaErrors.of(XAException.XAER_PROTO, "the session is not associated with branch " + branch);
        }
        if (!isCurrent && flags == TMSUSPEND) {
            throw XaErrors.of(XAException.XAER_PROTO, "branch " + branch + " is already suspended");
        }
    }

    /**
     * Hands the session's work over to its branch, because the session is being closed, or reset for its next user. The
     * end of the work may still be told.
     */
    public void sessionEnds() throws JMSException {
        lock.lock();
        try {
            last = null; // a later rollback of that branch must not refuse the next user's work
            timeoutSeconds = 0;
            unanswered.settle();
            if (current == null || handedOver) return;
            handedOver = true;
            unanswered.end(current, true, XaFrames.SUSPEND);
            unanswered.settle();
        } finally {
            lock.unlock();
        }
    }

    // Ends.

    @Override
    public int prepare(Xid xid) throws XAException {
        Frames.Reply reply = endUnprepared(BranchRequests.idOf(xid), FrameType.XA_PREPARE, 0);
        return reply.value() == XaFrames.READ_ONLY ? XA_RDONLY : XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        BranchId branch = BranchRequests.idOf(xid);
        if (onePhase) endUnprepared(branch, FrameType.XA_COMMIT, XaFrames.ONE_PHASE);
        else BranchRequests.expectOk(store.askAll(BranchRequests.of(FrameType.XA_COMMIT, branch, 0)));
    }

    /** Prepares a branch, or commits it in one phase, after all work for it, or together with its end. */
    private Frames.Reply endUnprepared(BranchId branch, FrameType how, int flags) throws XAException {
        checkNotAssociated(branch);
        boolean isOwn = branches.contains(branch);
        Frames.Reply refusal = associations.confirm(store.place(branch), unanswered.with(branch));
        if (refusal != null) {
            rollback(branch);
            throw XaErrors.rolledBack(refusal);
        }
        String lost = branches.whyLost(branch);
        if (lost != null) {
            forgetUnprepared(branch);
            throw XaErrors.of(XAException.XA_RBCOMMFAIL, "branch " + branch + " is rolled back: " + lost);
        }
        Frames.Reply reply = askToEnd(branch, BranchRequests.of(how, branch, isOwn ? flags | XaFrames.OWN : flags));
        if (reply.code() != ErrorCode.XA_PROTOCOL) forgetUnprepared(branch);
        boolean isAnswered =
                unanswered.with(branch) != null && store.transport().end() == null;
        refusal = isAnswered ? attempt(unanswered::settle) : null;
        if (refusal != null) throw XaErrors.rolledBack(refusal);
        if (isOwn && reply.code() == ErrorCode.XA_UNKNOWN) {
            throw XaErrors.of(XAException.XA_RBROLLBACK, "the broker has rolled back branch " + branch);
        }
        return BranchRequests.expectOk(reply);
    }

    /** Without an answer the branch may be prepared or committed: only the broker can tell from then on. */
    private Frames.Reply askToEnd(BranchId branch, Request request) throws XAException {
        try {
            return store.ask(request);
        } catch (XAException e) {
            forgetUnprepared(branch);
            throw e;
        }
    }

    private void forgetUnprepared(BranchId branch) {
        associations.forget(store.place(branch));
        branches.remove(branch);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        BranchId branch = BranchRequests.idOf(xid);
        endIfSuspended(xid, branch);
        checkNotAssociated(branch);
        rollback(branch);
    }

    /** Ends suspended work. A transaction manager does not end the work again when its suspension has failed. */
    private void endIfSuspended(Xid xid, BranchId branch) {
        lock.lock();
        try {
            try {
                if (suspended.containsKey(branch)) end(xid, TMFAIL);
            } catch (XAException e) {
                // the work has ended all the same, and the rollback reports what has become of the branch
            }
        } finally {
            lock.unlock();
        }
    }

    private void rollback(BranchId branch) throws XAException {
        try {
            if (unanswered.with(branch) != null) unanswered.settle();
        } catch (JMSException e) {
            // the branch is lost with the connection
        }
        associations.confirm(store.place(branch), null);
        boolean isOwn = branches.contains(branch);
        if (branches.whyLost(branch) != null) {
            forgetUnprepared(branch);
            return; // the broker has rolled it back with the connection, or never begun it
        }
        lock.lock();
        try {
            abandonUnlessWorking(branch);
        } finally {
            lock.unlock();
        }
        Request request = BranchRequests.of(FrameType.XA_ROLLBACK, branch);
        Frames.Reply reply = rollBack(request);
        if (reply.code() != ErrorCode.XA_PROTOCOL) forgetUnprepared(branch);
        if (isOwn && reply.code() == ErrorCode.XA_UNKNOWN) return;
        if (reply.code() == ErrorCode.XA_UNKNOWN) reply = store.askOthers(request, reply);
        BranchRequests.expectOk(reply);
    }

    /**
     * Rolls a branch back. A session that is free gets its messages again in order, before those that are here already.
     */
    private Frames.Reply rollBack(Request request) throws XAException {
        lock.lock();
        try { // no branch may start meanwhile: its messages would go back, too
            if (current == null && !session.isClosed() && store.transport().end() == null) {
                Frames.Reply[] reply = new Frames.Reply[1];
                return attempt(() -> {
                    session.giveBack(() -> reply[0] = store.askHere(request));
                    return reply[0];
                });
            }
        } finally {
            lock.unlock();
        }
        return store.ask(request);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        BranchId branch = BranchRequests.idOf(xid);
        BranchRequests.expectOk(store.askAll(BranchRequests.of(FrameType.XA_FORGET, branch)));
    }

    private void checkNotAssociated(BranchId branch) throws XAException {
        lock.lock();
        try {
            if (isCurrent(branch) || suspended.containsKey(branch)) {
                throw XaErrors.of(XAException.XAER_PROTO, "branch " + branch + " is still active");
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns, at the start of a scan, all branches of this user that are prepared or decided by an administrator. */
    @Override
    public Xid[] recover(int flags) throws XAException {
        if ((flags & ~(TMSTARTRSCAN | TMENDRSCAN)) != 0) {
            throw XaErrors.of(XAException.XAER_INVAL, "recover() does not accept the flags " + flags);
        }
        if ((flags & TMSTARTRSCAN) == 0) return new Xid[0];
        return store.scan().toArray(Xid[]::new);
    }

    // Information.

    /**
     * Whether the other resource is for the same store and user, so that either can commit the other's branches. A session
     * of an unrelated factory cannot see what this one has not told the broker yet, and so needs a branch of its own.
     */
    @Override
    public boolean isSameRM(XAResource other) {
        if (other instanceof SessionXaResource that && that.associations != associations) return false;
        return StoreUser.isSame(this, other);
    }

    @Override
    public Identity identity() {
        return store.identity();
    }

    @Override
    public int getTransactionTimeout() {
        lock.lock();
        try {
            return timeoutSeconds;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sets the time after which a branch is rolled back that is not prepared, for branches begun later; 0 for none.
     */
    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        lock.lock();
        try {
            if (seconds < 0) throw XaErrors.of(XAException.XAER_INVAL, "a timeout must not be negative, is " + seconds);
            timeoutSeconds = seconds;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private static XAException unknown(BranchId branch) {
        return XaErrors.of(XAException.XAER_NOTA, "the session was never associated with branch " + branch);
    }

    @Override
    public String toString() {
        return "SessionXaResource[" + store.transport().peer() + "]";
    }
}

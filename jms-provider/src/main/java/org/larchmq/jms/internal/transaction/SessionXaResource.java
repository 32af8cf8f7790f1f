package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.net.SharedTimer;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A session's part in distributed transactions: one resource for all shards. Safe from any thread, one request at a time.
 *
 * <p>With one shard, that shard is enlisted at the start, and every connection can complete a branch. With several, each is enlisted
 * on first use, so that a branch depends only on the shards it uses, and {@link ClusterBranch} completes it.
 */
public final class SessionXaResource implements XAResource, StoreUser {
    private static final Logger LOG = LoggerFactory.getLogger(SessionXaResource.class);

    private static final int TIMEOUT_CHECK_MILLIS = 500;

    private final Session session;
    private final XaCluster cluster;
    private final Identity identity;
    private final ClusterBranches branches;
    private final Excuses excuses;
    private final Link home;
    private final List<XaShard> shards = new ArrayList<>(1);
    private final Map<BranchId, Enlistment> suspended = new HashMap<>();
    private final Set<BranchId> joinedAndEnded = new HashSet<>();
    private final ReentrantLock lock = new ReentrantLock();
    private Enlistment current;

    /** Whether {@link #current} has work that is not handed over yet. */
    private volatile boolean isWorking;

    private volatile boolean isAbandoned;
    private boolean isTimeoutWatched;
    /** The {@link ClusterBranch#elapsedTimeouts} when the messages of the current work were last requeued. */
    private long enforcedTimeouts;

    private BranchId last;
    private long workingThread;
    private int timeoutSeconds;

    /** The session that works for branches. */
    public interface Session {
        boolean isClosed();

        /** Waits until the completion listeners of all asynchronous sends have returned. */
        void awaitCompletions();
    }

    /** @param home the link that the connection's URI has reached */
    public SessionXaResource(Session session, XaCluster cluster, Associations associations, Link home) {
        this.session = session;
        this.cluster = cluster;
        this.home = home;
        identity = cluster.identity();
        branches = associations.clusterBranches();
        excuses = associations.excuses();
    }

    /** Adds a shard before the session uses it. */
    public void add(XaShard shard) {
        lock.lock();
        try {
            shards.add(shard);
            if (isWorking) beginWork(shard);
            else shard.work().abandon(isAbandoned);
        } finally {
            lock.unlock();
        }
    }

    /** Whether what the session sends and receives now belongs to a branch. */
    public boolean isWorking() {
        return isWorking;
    }

    /** Whether another thread has rolled the branch back, so that the application's work for it is refused. */
    public boolean isAbandoned() {
        return isAbandoned;
    }

    /** A send has failed for a temporary reason; see {@link Excuses}. */
    public void sendRefused() {
        lock.lock();
        try {
            if (isWorking) excuses.add(current.branch().id());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the only shard of a cluster that never had others for this connection; otherwise null. */
    private ShardBranches onlyShard() {
        lock.lock();
        try {
            return home.reconnects() || cluster.isSharded()
                    ? null
                    : shards.get(0).branches();
        } finally {
            lock.unlock();
        }
    }

    // Work.

    @Override
    public void start(Xid xid, int flags) throws XAException {
        lock.lock();
        try {
            BranchId branch = BranchRequests.idOf(xid);
            if (current != null) {
                throw XaErrors.of(
                        XAException.XAER_PROTO,
                        "the session is already associated with branch "
                                + current.branch().id());
            }
            if (session.isClosed()) {
                if (flags != TMRESUME) throw XaErrors.of(XAException.XAER_RMERR, "the session is closed");
                current = takeSuspended(branch); // as after sessionEnds(): associated, but without further work
                return;
            }
            current = switch (flags) {
                case TMNOFLAGS, TMJOIN -> associate(branch, flags == TMJOIN);
                case TMRESUME -> resume(branch);
                default -> throw XaErrors.of(XAException.XAER_INVAL, "start() does not accept the flags " + flags);
            };
            isWorking = true;
            isAbandoned = false;
            shards.forEach(this::beginWork);
            last = branch;
            joinedAndEnded.removeIf(ended -> ended.equals(branch) || !isOpen(ended));
            workingThread = Thread.currentThread().getId();
            enforcedTimeouts = 0;
            watchTimeout();
        } finally {
            lock.unlock();
        }
    }

    /** The broker learns of a branch's messages only when the work ends, so until then the client enforces the timeout. */
    private void watchTimeout() {
        if (isTimeoutWatched || !current.branch().hasTimeout()) return;
        SharedTimer.runLater(TIMEOUT_CHECK_MILLIS, this::checkTimeout);
        isTimeoutWatched = true;
    }

    private void checkTimeout() {
        if (!lock.tryLock()) { // its holder may be waiting for the broker
            SharedTimer.runLater(TIMEOUT_CHECK_MILLIS, this::checkTimeout);
            return;
        }
        try {
            isTimeoutWatched = false;
            if (!isWorking) {
                for (XaShard shard : shards) shard.work().flushEnd();
                return;
            }
            // once per period, or a worker that keeps receiving would quickly use up the attempts of its messages
            long elapsed = current.branch().elapsedTimeouts();
            if (elapsed > enforcedTimeouts) shards.forEach(shard -> shard.work().timeOut());
            enforcedTimeouts = elapsed;
            if (home.end() == null) watchTimeout();
        } finally {
            lock.unlock();
        }
    }

    private boolean isOpen(BranchId id) {
        ClusterBranch branch = branches.find(identity, id);
        return branch != null && branch.isOpen();
    }

    private Enlistment associate(BranchId id, boolean joins) throws XAException {
        if (home.end() != null) throw XaErrors.lost(JmsErrors.again(home.end()));
        ClusterBranch known = branches.find(identity, id);
        boolean isSharded = onlyShard() == null || known != null && known.isSharded();
        Enlistment next;
        if (!joins) {
            if (isSharded && known != null && !known.isCompleted())
                throw XaErrors.of(XAException.XAER_DUPID, "branch " + id + " already exists");
            next = new Enlistment(
                    new ClusterBranch(id, home, (int) Math.min(Integer.MAX_VALUE, timeoutSeconds * 1000L)),
                    Enlistment.Kind.BEGUN);
        } else if (known != null && known.isOpen()) {
            if (isSharded) known.awaitWork();
            next = new Enlistment(known, Enlistment.Kind.JOINED);
        } else {
            if (isSharded) throw notOfThisFactory(id);
            next = new Enlistment(new ClusterBranch(id, home, 0), Enlistment.Kind.JOINED_FROM_OTHER_FACTORY);
        }
        if (isSharded) next.branch().markSharded();
        else next.enlistOnly(shards.get(0));
        next.branch().associationBegins();
        if (!joins) excuses.begun(id);
        if (!joins) branches.add(identity, next.branch());
        return next;
    }

    private Enlistment resume(BranchId branch) throws XAException {
        Enlistment resumed = takeSuspended(branch);
        resumed.resume();
        return resumed;
    }

    private Enlistment takeSuspended(BranchId branch) throws XAException {
        Enlistment taken = suspended.remove(branch);
        if (taken == null) throw unknown(branch);
        return taken;
    }

    private void beginWork(XaShard shard) {
        shard.branches().beginWork(current.continued(), () -> enlistForSend(shard));
    }

    private void enlistForSend(XaShard shard) throws JMSException {
        shard.awaitConnected();
        lock.lock();
        try {
            if (isWorking) current.enlist(shard);
        } catch (XAException e) {
            throw JmsErrors.withCause(JmsErrors.rolledBack(e.getMessage()), e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Refuses what the application still does for a branch that is ended by another thread: that is how a transaction
     * manager ends a transaction whose time is over.
     */
    private void abandonUnlessWorking(BranchId branch) {
        boolean isOther = Thread.currentThread().getId() != workingThread;
        if (isOther && current == null && branch.equals(last)) setAbandoned(true);
    }

    private void setAbandoned(boolean abandoned) {
        isAbandoned = abandoned;
        for (XaShard shard : shards) shard.work().abandon(abandoned);
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        if (isWorking) session.awaitCompletions(); // before the lock, which a listener's send may need
        lock.lock();
        try {
            BranchId branch = BranchRequests.idOf(xid);
            boolean isCurrent = isCurrent(branch);
            // Narayana ends every resource that has joined when it ends the first one, also those that their pool has
            // delisted
            if (flags != TMSUSPEND && joinedAndEnded.contains(branch)) return;
            checkEnd(branch, isCurrent, flags);
            Enlistment ending = isCurrent ? current : suspended.remove(branch);
            boolean hasWork = isCurrent && isWorking;
            if (isCurrent) {
                current = null;
                isWorking = false;
            }
            if (flags == TMSUSPEND) suspended.put(branch, ending);
            else if (ending.isJoin()) joinedAndEnded.add(branch);
            if (flags == TMFAIL) abandonUnlessWorking(branch);
            ending.end(hasWork ? shards : List.of(), flags);
        } finally {
            lock.unlock();
        }
    }

    private boolean isCurrent(BranchId branch) {
        return current != null && branch.equals(current.branch().id());
    }

    private void checkEnd(BranchId branch, boolean isCurrent, int flags) throws XAException {
        if (flags != TMSUCCESS && flags != TMFAIL && flags != TMSUSPEND) {
            throw XaErrors.of(XAException.XAER_INVAL, "end() does not accept the flags " + flags);
        }
        if (!isCurrent && !suspended.containsKey(branch)) {
            if (!isOpen(branch)) throw unknown(branch);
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
    public void sessionEnds() {
        lock.lock();
        try {
            last = null; // a later rollback of that branch must not refuse the next user's work
            timeoutSeconds = 0;
            setAbandoned(false);
            for (XaShard shard : shards) shard.branches().settle();
            if (!isWorking) return;
            isWorking = false;
            current.end(shards, TMSUSPEND);
        } catch (XAException e) {
            LOG.debug("The branch is rollback-only, which its completion reports", e);
        } finally {
            lock.unlock();
        }
    }

    // Ends.

    @Override
    public int prepare(Xid xid) throws XAException {
        return endUnprepared(BranchRequests.idOf(xid), false) ? XA_OK : XA_RDONLY;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        BranchId branch = BranchRequests.idOf(xid);
        if (onePhase) endUnprepared(branch, true);
        else complete(FrameType.XA_COMMIT, branch);
        completed();
    }

    /** Prepares a branch or commits it in one phase. Returns false for a read-only vote. */
    private boolean endUnprepared(BranchId id, boolean commits) throws XAException {
        checkNotAssociated(id);
        ClusterBranch known = branches.find(identity, id);
        ShardBranches only = onlyShard();
        if (only != null && (known == null || !known.isSharded())) return endUnprepared(only, id, commits);
        if (known == null) throw notOfThisFactory(id);
        boolean isPrepared = known.endUnprepared(commits);
        if (!isPrepared) branches.remove(identity, id);
        return isPrepared;
    }

    private boolean endUnprepared(ShardBranches only, BranchId id, boolean commits) throws XAException {
        try {
            return only.endUnprepared(
                                    id,
                                    commits ? FrameType.XA_COMMIT : FrameType.XA_PREPARE,
                                    commits ? XaFrames.ONE_PHASE : 0)
                            .value()
                    != XaFrames.READ_ONLY;
        } finally {
            if (!only.isOpen(id)) branches.remove(identity, id);
        }
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        BranchId branch = BranchRequests.idOf(xid);
        lock.lock();
        try {
            endIfSuspended(xid, branch);
            checkNotAssociated(branch);
            abandonUnlessWorking(branch);
        } finally {
            lock.unlock();
        }
        complete(FrameType.XA_ROLLBACK, branch);
        completed();
    }

    private void completed() {
        lock.lock();
        try {
            for (XaShard shard : shards) shard.work().completed();
        } finally {
            lock.unlock();
        }
    }

    /** Ends suspended work. A transaction manager does not end the work again when its suspension has failed. */
    private void endIfSuspended(Xid xid, BranchId branch) {
        try {
            if (suspended.containsKey(branch)) end(xid, TMFAIL);
        } catch (XAException e) {
            // the work has ended all the same, and the rollback reports what has become of the branch
        }
    }

    @Override
    public void forget(Xid xid) throws XAException {
        complete(FrameType.XA_FORGET, BranchRequests.idOf(xid));
    }

    private void complete(FrameType how, BranchId id) throws XAException {
        ClusterBranch known = branches.find(identity, id);
        ShardBranches only = onlyShard();
        if (known != null && (only == null || known.isSharded())) known.complete(how);
        else cluster.complete(how, id, only == null ? null : () -> completeOnAnyStore(only, how, id));
        branches.remove(identity, id);
    }

    private static Frames.Reply completeOnAnyStore(ShardBranches only, FrameType how, BranchId id) throws XAException {
        BranchRequests.Request request = BranchRequests.completion(how, id);
        Frames.Reply reply =
                how == FrameType.XA_ROLLBACK ? only.rollBack(id) : only.store().ask(request);
        return reply.code() == ErrorCode.XA_UNKNOWN ? only.store().askOthers(request, reply) : reply;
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
        ShardBranches only = onlyShard();
        List<Xid> found = only == null ? null : only.store().scan(); // which may reveal that shards were added
        return (found == null || cluster.isSharded() ? cluster.scan() : found).toArray(Xid[]::new);
    }

    // Information.

    /**
     * Whether the other resource is for the same store and user, so that either can commit the other's branches. A session
     * of an unrelated factory cannot see what this one has not told the broker yet, and so needs a branch of its own.
     */
    @Override
    public boolean isSameRM(XAResource other) {
        if (other instanceof SessionXaResource that && that.branches != branches) return false;
        return StoreUser.isSame(this, other);
    }

    @Override
    public Identity identity() {
        return identity;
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

    private static XAException notOfThisFactory(BranchId branch) {
        return XaErrors.of(
                XAException.XAER_NOTA,
                "this connection factory has no open branch " + branch
                        + "; with several shards, only the factory that began a branch can join or prepare it");
    }

    private static XAException unknown(BranchId branch) {
        return XaErrors.of(XAException.XAER_NOTA, "the session was never associated with branch " + branch);
    }

    @Override
    public String toString() {
        return "SessionXaResource[" + home.transport().peer() + "]";
    }
}

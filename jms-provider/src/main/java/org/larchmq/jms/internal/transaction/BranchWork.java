package org.larchmq.jms.internal.transaction;

import jakarta.jms.JMSException;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.receive.GroupClaimer;
import org.larchmq.jms.internal.receive.Redelivery;
import org.larchmq.jms.internal.receive.SessionInbox;
import org.larchmq.jms.internal.receive.UnitOfWork;
import org.larchmq.jms.internal.send.TransactedSends;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.XaFrames;

/**
 * What a session does on one shard for branches of distributed transactions, one at a time.
 *
 * <pre>
 * | state     | by                | what the session sends and receives                                             |
 * | alone     | {@link #handOver} | takes effect at once                                                            |
 * | working   | {@link #begin}    | is part of the branch                                                           |
 * | abandoned | {@link #abandon}  | is refused: the branch was ended while the application may still work for it    |
 * </pre>
 *
 * <p>The shard is enlisted in the branch ({@link #bind}) by the first send, or at the end if it has only delivered. Methods that use
 * the messages are called with the sender's lock held.
 */
public final class BranchWork implements TransactedSends {
    private final BranchSession session;
    private final Binding binding;
    private final SessionInbox inbox;
    private final Redelivery redelivery;
    private final GroupClaimer groups;
    private final TransactionMessages messages;
    private final ByteWriter acknowledgements = new ByteWriter(256);
    private final ByteWriter followers = new ByteWriter(64);
    private volatile Association association; // null while the shard is not enlisted
    private volatile Link.Step enlist = () -> {};
    private volatile boolean hasSent;
    private volatile boolean working;

    public BranchWork(
            BranchSession session,
            Binding binding,
            SessionInbox inbox,
            Redelivery redelivery,
            GroupClaimer groups,
            TransactionMessages messages) {
        this.session = session;
        this.binding = binding;
        this.inbox = inbox;
        this.redelivery = redelivery;
        this.groups = groups;
        this.messages = messages;
        messages.beforeStaging(() -> {
            if (association == null) return;
            association.checkAlive();
            association.tellStart(); // or the broker would not know whose they are
        });
    }

    @Override
    public boolean takesSends() throws JMSException {
        boolean wasWorking = working; // read first: a branch is abandoned, and a session closed, before its work ends
        if (session.isClosed()) throw JmsErrors.closed("session");
        inbox.checkNotAbandoned();
        if (wasWorking && association == null) enlist.run();
        return wasWorking;
    }

    @Override
    public void checkTakesSends() throws JMSException {
        inbox.checkNotAbandoned();
        if (!working || association == null)
            throw JmsErrors.rolledBack("its transaction manager has ended it meanwhile");
    }

    @Override
    public void add(SendTarget destination, int handle, int epoch, ByteWriter message) throws JMSException {
        hasSent = true;
        messages.add(destination, handle, epoch, message);
    }

    @Override
    public void refuseCommit() {
        messages.refuseCommit();
    }

    /** Whether the session works for a branch now. Any thread. */
    public boolean isWorking() {
        return working;
    }

    /** Returns the number under which the messages of the next branch are staged. */
    long nextId() {
        messages.forget();
        return messages.id();
    }

    /**
     * Makes what is sent and received from now on part of a branch.
     *
     * @param continued the branch if it may already hold message groups; otherwise null
     * @param beforeFirstSend enlists the shard
     */
    void begin(BranchId continued, Link.Step beforeFirstSend) {
        if (binding.link().reconnects())
            inbox.detachIfLost(); // so that an earlier branch's loss does not count for this one
        enlist = beforeFirstSend;
        hasSent = false;
        groups.continueBranch(continued);
        redelivery.branchWorkBegins(continued);
        inbox.setAbandoned(false);
        working = true;
        inbox.setInBranch(true);
    }

    void bind(Association with) {
        messages.forget(with.stagingId());
        association = with;
    }

    boolean hasSent() {
        return hasSent;
    }

    boolean hasReceived() {
        return inbox.hasUnit();
    }

    /** Returns once whether received messages were requeued with a lost transport. */
    boolean takeLost() {
        return inbox.takeUnitLost();
    }

    /** See {@link SessionInbox#timeOutUnit}. */
    void timeOut() {
        inbox.timeOutUnit();
    }

    /** See {@link SessionInbox#branchCompleted}. */
    void completed() {
        inbox.branchCompleted();
    }

    /** Sends an end of work that is waiting for the next request. Does not block. */
    void flushEnd() {
        binding.transport().outbound().flushInBackground();
    }

    /** Ends work that is not handed over, and requeues what it has received. */
    void discard() {
        working = false;
        association = null;
        groups.continueBranch(null);
        inbox.setInBranch(false);
        Transport on = binding.transport();
        try {
            if (on.end() == null && inbox.hasUnit()) redelivery.returnSeenOfBranch();
        } catch (JMSException e) {
            on.fail(e); // the broker then requeues them
        }
    }

    /**
     * See {@link Excuses}. The branch is started first, because the broker forgets what it has heard of an earlier one with that id.
     *
     * @param withUnit whether what the session holds belongs to the branch
     */
    void excuse(Association with, boolean withUnit) throws JMSException {
        if (with.isLost()) return;
        with.tellStart();
        Binding.Route route = binding.route();
        Excuses.tell(route.transport(), with.branch(), withUnit ? inbox : UnitOfWork.NONE, route.epoch());
    }

    /** See {@link Redelivery#rollBack}. */
    void rollBack(BranchId branch, Link.Step rollback) throws JMSException {
        redelivery.rollBack(branch, rollback);
    }

    /** See {@link Redelivery#returnRefusedWork}. */
    void returnRefused(BranchId branch) throws JMSException {
        redelivery.returnRefusedWork(branch);
    }

    /** Sets whether to refuse what the application still does for a branch that its transaction manager has ended. */
    void abandon(boolean isAbandoned) {
        inbox.setAbandoned(isAbandoned);
    }

    /**
     * Work that the broker was told of.
     *
     * @param epoch     in which it was received
     * @param notStaged why a message could not be staged, so that the branch can only be rolled back; null when all were
     */
    record HandedOver(BranchId branch, int epoch, JMSException notStaged) {}

    /**
     * Ends the work and hands it over to its branch. When the broker has answered, {@link #answered} must follow: if it has
     * not taken the work, what was received is still the session's.
     *
     * @param flags of XA_END
     * @throws JMSException when the connection is lost
     */
    HandedOver handOver(int flags) throws JMSException {
        Binding.Route route = binding.route();
        association.checkAlive(); // last, so that the route is that of the association
        working = false;
        groups.continueBranch(null);
        messages.unsent().renewTemporaries(route.transport());
        if ((flags & XaFrames.FAIL) != 0) redelivery.returnBeforeBranchFails();
        inbox.passUnitToBranch(route);
        acknowledgements.clear();
        inbox.encodeUnit(route.epoch(), acknowledgements);
        boolean isSuspended = collectFollowers(route);
        long writesBefore = route.transport().outbound().writes();
        try {
            inbox.setInBranch(false);
            return tellWhenStaged(route, flags);
        } finally {
            if (isSuspended) redelivery.followersAreBack(route, writesBefore);
        }
    }

    private HandedOver tellWhenStaged(Binding.Route route, int flags) throws JMSException {
        BranchId branch = association.branch();
        JMSException notStaged = null;
        try {
            messages.awaitStaged(route.transport());
        } catch (JMSException e) {
            notStaged = e;
            if (Excuses.isTemporary(e)) excuse(association, true);
        }
        tell(route, notStaged == null ? flags : flags | XaFrames.FAIL);
        return new HandedOver(branch, route.epoch(), notStaged);
    }

    /** Returns what {@link Redelivery#encodeFollowers} does. */
    private boolean collectFollowers(Binding.Route route) {
        followers.clear();
        try {
            return redelivery.encodeFollowers(route, followers);
        } catch (JMSException e) {
            route.transport()
                    .fail(e); // only the end of the connection settles what is under way; the branch ends with it
            return false;
        }
    }

    private void tell(Binding.Route route, int flags) throws JMSException {
        Transport on = route.transport();
        try {
            messages.declareProducer(route);
            association.tellEnd((requestId, out) -> {
                int mark = FrameType.XA_END.begin(out);
                association.branch().encode(out.putInt(requestId));
                out.putByte(flags);
                out.putBytes(acknowledgements.array(), 0, acknowledgements.size());
                messages.unsent().encode(out);
                FrameType.end(out, mark);
                out.putBytes(followers.array(), 0, followers.size());
            });
        } catch (JMSException e) {
            on.fail(e); // only the end of the connection settles whether the branch has the work
            throw e;
        } finally {
            messages.forget();
            association = null;
        }
    }

    /**
     * Takes note of the broker's answer.
     *
     * @param refusal null when it has taken the work
     * @return why the branch cannot be committed; null if it can
     */
    Frames.Reply answered(HandedOver work, Frames.Reply refusal) {
        if (refusal != null) {
            messages.forgetIfGone(refusal.code());
            return refusal;
        }
        redelivery.branchWorkAccepted(work.branch);
        inbox.clearUnit(work.epoch);
        if (work.notStaged == null) return null;
        long reason = Excuses.isTemporary(work.notStaged) ? XaFrames.SEND_REFUSED : 0;
        return new Frames.Reply(0, ErrorCode.XA_ROLLED_BACK, work.notStaged.getMessage(), reason, "");
    }
}

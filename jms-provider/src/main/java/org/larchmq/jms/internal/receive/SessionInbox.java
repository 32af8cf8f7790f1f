package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import jakarta.jms.MessageListener;
import java.util.List;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.message.ReturnNotes;
import org.larchmq.jms.internal.net.DeliveryBatch;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.wire.AckFrame;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.PauseFrame;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of one shard that wait in a session, and its consumers there. The thread that reads puts batches in; {@link
 * Receiver} and {@link ListenerFeed} take messages out. Owns the state of this room: every method takes the inbox's
 * lock, which no caller can hold. Safe from any thread.
 */
public final class SessionInbox implements UnitOfWork {
    private static final Logger LOG = LoggerFactory.getLogger(SessionInbox.class);
    private static final String CONNECTION_LOST =
            "the connection was lost. Remedy: repeat the call when the message is redelivered";
    private static final String OLD_BROKER =
            "a broker before release 0.6 does not apply it to a message whose XA branch is ended or suspended. Remedy: upgrade the broker";
    private static final String UNTRACKED =
            "a non-durable subscriber that acknowledges automatically cannot return a message to the broker."
                    + " Remedy: use a durable or shared subscription, or a transacted session";

    private final Binding binding;
    private final InboxLock lock;
    private final Gate gate = new Gate();
    private final Consumers consumers = new Consumers();
    private final ReadyConsumers ready = new ReadyConsumers();
    private final Acknowledger acknowledger;
    private final Consumption consumption;
    private final IdleListeners idleListeners;
    private final InboxState state;
    private boolean unitLost;
    /** A consumer with a requested delay or dead letter in an XA branch, which a failover of the broker forgets; null for none. */
    private volatile ConsumerInbox requestInBranch;

    SessionInbox(Binding binding, InboxLock lock, AckMode mode, Expiry expiry) {
        this.binding = binding;
        this.lock = lock;
        acknowledger = new Acknowledger(binding, lock, gate, consumers, mode);
        consumption = acknowledger.consumption();
        idleListeners = new IdleListeners(binding, lock, gate, consumers);
        state = new InboxState(
                binding,
                lock,
                gate,
                consumers,
                ready,
                acknowledger,
                idleListeners,
                new Announcements(binding),
                new MessageCheck(binding, consumption, expiry));
    }

    /** For the classes of this room that work on the same session. */
    InboxState state() {
        return state;
    }

    public Transport transport() {
        return binding.transport();
    }

    public Acknowledger acknowledger() {
        return acknowledger;
    }

    // What the thread that reads reports.

    /** Takes delivered messages. Those of a transport that is lost come again on the next one. */
    public void delivered(ConsumerInbox consumer, DeliveryBatch batch, Transport from) {
        lock.lock();
        try {
            if (!binding.isAttachedTo(from)) return;
            if (consumer.failure() != null || consumer.isRetired() && consumer.isTracked())
                return; // its close requeues them
            consumer.add(batch);
            ready.offer(consumer);
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /** Messages of the session may be handed over that have waited; see {@link org.larchmq.jms.internal.net.Lease}. */
    public void leaseRenewed() {
        lock.lock();
        try {
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Remembers what is to happen to a message if it is given back, and tells the broker if an XA branch may hold it. Does not block.
     *
     * @return the transport if the broker is told; otherwise null
     */
    Transport note(ConsumerInbox consumer, int afterLosses, int afterReclaims, long sequence, ReturnNotes.Note note) {
        lock.lock();
        try {
            if (consumer.isSuperseded(afterReclaims, sequence)) return null;
            consumer.put(afterLosses, sequence, note);
            Transport to = binding.transport();
            if (consumer.isLost(afterLosses) || to.end() != null) {
                if (note.overridesRedelivery()) warnOfDroppedNote(consumer, CONNECTION_LOST);
                return null;
            }
            if (!consumer.mayBeInBranch(afterLosses, sequence)) return null;
            if (!takesBranchNotes(to)) {
                if (note.overridesRedelivery()) warnOfDroppedNote(consumer, OLD_BROKER);
                return null;
            }
            if (note.overridesRedelivery()) requestInBranch = consumer;
            to.outbound()
                    .appendWithoutWaiting(
                            out -> Notes.encode(FrameType.BRANCH_NOTE, consumer.id(), sequence, note, out));
            return to;
        } finally {
            lock.unlock();
        }
    }

    /** Appends the notes about the unit of work, which an XA branch is about to take over. They leave with the end of the work. */
    public void passUnitToBranch(Binding.Route route) {
        lock.lock();
        try {
            if (binding.epoch() != route.epoch()) return;
            Transport to = route.transport();
            for (ConsumerInbox consumer : consumers) {
                consumer.passToBranch();
                if (consumer.notes().isEmpty()) continue;
                boolean hasRequest = consumer.notes().overridesAnyHeld();
                if (takesBranchNotes(to)) {
                    if (hasRequest) requestInBranch = consumer;
                    to.outbound().appendWithoutWaiting(out -> consumer.notes().encodeForBranch(consumer.id(), out));
                } else if (hasRequest) {
                    warnOfDroppedNote(consumer, OLD_BROKER);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** The session has committed or rolled back a branch. After a loss, the warning about its requests is still due. */
    public void branchCompleted() {
        if (binding.transport().end() == null) requestInBranch = null;
    }

    /** Returns a consumer for whose messages the application has asked for a delay or a dead letter; null if there is none. */
    ConsumerInbox consumerWithRequest() {
        lock.lock();
        try {
            for (ConsumerInbox consumer : consumers) if (consumer.hasRedeliveryRequests()) return consumer;
            return requestInBranch;
        } finally {
            lock.unlock();
        }
    }

    /** Warns if the connection was lost while the application had asked for delays or dead letters. */
    public void warnOfLostNotes() {
        warnOfLostNote(consumerWithRequest());
        requestInBranch = null;
    }

    /** @param consumer null if there was no request */
    void warnOfLostNote(ConsumerInbox consumer) {
        if (consumer != null) warnOfDroppedNote(consumer, CONNECTION_LOST);
    }

    void warnOfUntrackedNote(ConsumerInbox consumer) {
        warnOfDroppedNote(consumer, UNTRACKED);
    }

    private void warnOfDroppedNote(ConsumerInbox consumer, String causeAndRemedy) {
        if (!binding.link().droppedNoteWarnings().isDue()) return;
        LOG.warn(
                "LMQ627 The delay or dead letter that was requested for a message of {} (with onReturn, or a bean's redeliveryDelay"
                        + " or maxDeliveries) may have no effect, because {}",
                consumer.destination(),
                causeAndRemedy);
    }

    private static boolean takesBranchNotes(Transport transport) {
        return FrameType.BRANCH_NOTE.isIn(transport.welcome().version());
    }

    boolean isRevoked(ConsumerInbox consumer, int afterLosses, long sequence) {
        lock.lock();
        try {
            return consumer.isLostOrTimedOut(afterLosses, sequence);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Gives up what the application has not seen, because the broker has taken the consumer's credit back for others.
     *
     * @param isTimedOut whether all of it goes back, and nothing more is to come until the application asks for it
     */
    void recalled(ConsumerInbox consumer, boolean isTimedOut, Transport from) {
        lock.lock();
        try {
            if (!binding.isAttachedTo(from)) return;
            consumer.countArrival();
            Credit credit = consumer.credit();
            AckRanges unseen;
            if (!consumer.isTracked() || consumer.isClosed()) unseen = new AckRanges();
            else unseen = isTimedOut ? consumer.timeOut() : consumer.dropHalf();
            boolean grants = !consumer.isClosed()
                    && consumption.recalled(consumer, !unseen.isEmpty() || isTimedOut && !consumer.isOnDemand());
            int messages = credit.dueMessages();
            int bytes = credit.dueBytes();
            if (grants) credit.returned();
            consumer.idle().reset();
            idleListeners.checkSoon();
            lock.wake();
            // under the lock, so that the answer precedes the requests of a thread that sees its effects
            from.outbound().appendUrgent(out -> {
                if (grants) Credit.encode(consumer.id(), messages, bytes, out); // first, so that the answer finds it
                int mark = FrameType.RETURN.begin(out);
                out.putInt(0).putByte(AckFrame.RECALLED).putShort(1);
                unseen.encode(consumer.id(), consumer.lastSeen(), out);
                FrameType.end(out, mark);
            });
        } finally {
            lock.unlock();
        }
    }

    void retryPermitChanged(ConsumerInbox consumer, boolean isPermitted, Transport from) {
        lock.lock();
        try {
            if (binding.isAttachedTo(from)) consumer.setRetryPermitted(isPermitted);
        } finally {
            lock.unlock();
        }
    }

    void pacingChanged(ConsumerInbox consumer, boolean isPaced, Transport from) {
        lock.lock();
        try {
            if (!binding.isAttachedTo(from)) return;
            consumer.setPaced(isPaced);
            consumer.idle().reset();
            if (isPaced) idleListeners.consumerPaced();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    void checkMayPause(ConsumerInbox consumer, long sequence) throws JMSException {
        lock.lock();
        try {
            if (gate.isClosed() || consumer.isClosedAndEmpty())
                throw JmsErrors.illegalState(
                        "the consumer of this message is closed; pause its subscription before you close it");
            if (!binding.transport().supports(PauseFrame.VERSION))
                throw JmsErrors.refused(
                        ErrorCode.UNSUPPORTED,
                        "pausing consumers needs a broker of release 0.6 or later; upgrade it, or use onReturn(message).retryAfter");
            boolean isAcknowledged = acknowledger.isAutomatic()
                    && consumer.current() == null
                    && !consumer.mayBeInBranch(consumer.handedAfter(), sequence);
            if (isAcknowledged && consumer.takeFirstLatePause())
                LOG.warn(
                        "LMQ625 The consumers of {} are paused, but the message is NOT redelivered: the session has acknowledged it"
                                + " when it was received. Remedy: use a transacted session (in Spring, sessionTransacted) or CLIENT_ACKNOWLEDGE",
                        consumer.destination());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Has this shard pause a consumer's subscription, if it can be reached and knows that request. Does not block.
     *
     * @return the transport if the broker is told and XA branches may hold messages of the consumer; otherwise null
     */
    Transport pause(ConsumerInbox consumer, long millis) {
        lock.lock();
        try {
            Transport to = binding.transport();
            if (!binding.isAttached() || to.end() != null || !to.supports(PauseFrame.VERSION)) return null;
            consumer.setRetryPermitted(false); // the broker withdraws it too
            to.outbound().appendUrgent(new PauseFrame(consumer.id(), consumer.lastSeen(), millis)::encode);
            return consumer.hasPassedToBranch() ? to : null;
        } finally {
            lock.unlock();
        }
    }

    void reportSeen(ConsumerInbox consumer, Transport to) {
        lock.lock();
        try {
            long lastSeen = consumer.lastSeen();
            if (binding.isAttachedTo(to))
                to.outbound().appendUrgent(out -> Announcements.encode(consumer.id(), lastSeen, out));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Has the broker requeue the unit of work, because its XA branch has timed out. The unit stays, so that the broker refuses its
     * acknowledgement. Does not block.
     */
    public void timeOutUnit() {
        lock.lock();
        try {
            Transport to = binding.transport();
            if (!consumers.haveDelivered()
                    || !FrameType.RECALL_ALL.isIn(to.welcome().version())) return;
            gate.setBranchTimedOut(true);
            ByteWriter frame = new ByteWriter(64);
            // not the delays: the broker must see those messages time out, to keep them from hanging every worker
            for (ConsumerInbox consumer : consumers) consumer.notes().encodeDeadLetters(consumer.id(), frame);
            AckGroups groups = AckGroups.begin(frame, FrameType.RETURN, 0, AckFrame.TIMED_OUT);
            consumers.addDelivered(groups);
            groups.end();
            to.outbound().appendUrgent(out -> out.putBytes(frame.array(), 0, frame.size()));
        } finally {
            lock.unlock();
        }
    }

    // Consumers.

    /**
     * Adds a consumer that the broker has made. Returns false if the session is closed, or not on that transport any
     * more.
     */
    public boolean add(ConsumerInbox consumer, Transport madeOn) {
        lock.lock();
        try {
            if (gate.isClosed() || !binding.isAttachedTo(madeOn)) return false;
            consumers.add(consumer);
            lock.receiveFrom(binding);
            idleListeners.consumerAdded(consumer);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Ends the hand-over of a consumer's messages. Returns false when it had ended before. */
    public boolean close(ConsumerInbox consumer) {
        lock.lock();
        try {
            if (consumer.isClosed()) return false;
            consumer.close();
            lock.wake();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Forgets a closed consumer, unless its messages can still be acknowledged or given back. */
    public void forgetUnlessHolding(ConsumerInbox consumer) {
        lock.lock();
        try {
            consumer.dropBuffered();
            if (!consumer.holdsSeen()) consumers.remove(consumer);
        } finally {
            lock.unlock();
        }
    }

    /** Ends the hand-over of all consumers' messages. */
    public void closeConsumers() {
        lock.lock();
        try {
            consumers.closeAll();
        } finally {
            lock.unlock();
        }
    }

    /** Forgets all consumers, and returns them. */
    public List<ConsumerInbox> clearConsumers() {
        lock.lock();
        try {
            List<ConsumerInbox> all = consumers.copy();
            for (ConsumerInbox consumer : all) consumer.dropBuffered();
            consumers.clear();
            return all;
        } finally {
            lock.unlock();
        }
    }

    /** Returns all consumers, including closed ones with unacknowledged messages. */
    public List<ConsumerInbox> consumers() {
        lock.lock();
        try {
            return consumers.copy();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the session's own consumers that can get messages, and so must be made again after a loss. */
    public List<ConsumerInbox> openConsumers() {
        List<ConsumerInbox> open = consumers();
        open.removeIf(consumer ->
                consumer.isLent() || consumer.isClosed() || consumer.isRetired() || consumer.failure() != null);
        return open;
    }

    /** Tells receivers of the consumer why the broker has ended it. */
    public void fail(ConsumerInbox consumer, JMSException why) {
        lock.lock();
        try {
            consumer.fail(why);
            consumer.dropBuffered();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /** Stops asking for messages of a partition that no longer exists. Messages that are already settled stay buffered. */
    public void retire(ConsumerInbox consumer) {
        lock.lock();
        try {
            consumer.retire();
            if (consumer.partitions() != null) consumer.partitions().dividePrefetch();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    public void setListener(ConsumerInbox consumer, MessageListener listener) {
        lock.lock();
        try {
            consumer.setListener(listener);
            consumption.renewRecalledCredit(consumer);
            ready.offer(consumer);
            if (consumer.isPaced()) idleListeners.checkSoon();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    // The unit of work: what the application has received and not acknowledged or committed.

    @Override
    public boolean hasUnit() {
        lock.lock();
        try {
            return unitLost || consumers.haveDelivered();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean takeUnitLost() {
        lock.lock();
        try {
            boolean was = unitLost;
            unitLost = false;
            return was;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean encodeUnit(int epoch, ByteWriter out) {
        lock.lock();
        try {
            AckGroups groups = AckGroups.inside(out);
            if (binding.epoch() == epoch) consumers.addDelivered(groups);
            return groups.end();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void clearUnit(int epoch) {
        lock.lock();
        try {
            if (binding.epoch() == epoch) consumers.clearDelivered();
        } finally {
            lock.unlock();
        }
        try {
            acknowledger.flush();
        } catch (JMSException e) {
            LOG.debug("The broker has accepted a unit of work, and then its connection was lost", e);
        }
    }

    /**
     * Makes what is received from now on part of a branch, and with it the message that a listener in the calling
     * thread has in hand; or ends that.
     */
    public void setInBranch(boolean isSo) {
        lock.lock();
        try {
            gate.setBranchTimedOut(false);
            consumption.setInBranch(isSo);
            ConsumerInbox running = ready.running();
            if (isSo && running != null) consumption.enlist(running);
            if (isSo) unitLost = running != null && running.isLastHandedLost();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sets whether the transaction manager has ended the session's branch while the application may still work for it.
     * Then nothing is handed over until the next branch begins, since it would not be part of any, and receivers are
     * told so.
     */
    public void setAbandoned(boolean isSo) {
        lock.lock();
        try {
            gate.setAbandoned(isSo);
            if (isSo) lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /**
     * @throws jakarta.jms.TransactionRolledBackException when the transaction manager has ended the session's branch
     */
    public void checkNotAbandoned() throws JMSException {
        gate.checkNotAbandoned();
    }

    // The connection.

    /** Whether the session is on this transport, so that what comes over it counts. */
    public boolean isAttachedTo(Transport transport) {
        return binding.isAttachedTo(transport);
    }

    /** Makes everything under way void: the transport is lost, and the connection will be restored. */
    public void detach() {
        lock.lock();
        try {
            if (!binding.isAttached()) return;
            binding.detach();
            warnOfLostNotes();
            for (ConsumerInbox consumer : consumers) unitLost |= consumer.connectionLost();
            consumers.removeClosed();
            acknowledger.connectionLost();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /** Calls {@link #detach} if the transport has ended. Word of a loss may come after the session was restored. */
    public void detachIfLost() {
        lock.lock();
        try {
            if (binding.transport().end() != null) detach();
        } finally {
            lock.unlock();
        }
    }

    /** Continues on another transport, on which the consumers are about to be made again. */
    public void attach(Transport to) {
        lock.lock();
        try {
            lock.wake(); // threads that wait count on the old transport
            binding.attach(to);
            acknowledger.restored();
        } finally {
            lock.unlock();
        }
    }

    public boolean isClosed() {
        lock.lock();
        try {
            return gate.isClosed();
        } finally {
            lock.unlock();
        }
    }
}

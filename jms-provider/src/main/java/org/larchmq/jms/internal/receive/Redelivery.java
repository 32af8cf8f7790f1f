package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.link.Link;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.Outbound;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.AckFrame;
import org.larchmq.wire.FrameType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives messages back so that they are delivered again: for recover, rollback, and a listener that has failed. First the
 * credit is revoked, so that nothing more is under way; then the seen messages go to the broker. {@link Requeue} keeps the prefetched
 * ones from overtaking them, and the credit is granted again. A listener in an automatic mode that recovers one message with a key
 * (JMSXGroupID) does not come here: see {@link FailedKeys}.
 *
 * <p>A consumer whose messages the broker does not track gets its current message again from here.
 */
public final class Redelivery {
    private static final Logger LOG = LoggerFactory.getLogger(Redelivery.class);
    private static final int UNTRACKED_ATTEMPTS = 10;
    private static final int RECLAIM_VERSION = 6;

    private final SessionInbox inbox;
    private final Binding binding;
    private final Link link;
    private final InboxLock lock;
    private final Gate gate;
    private final Consumers consumers;
    private final ReadyConsumers ready;
    private final Acknowledger acknowledger;
    private final int timeoutMillis;
    private final BranchDeliveries branchDeliveries = new BranchDeliveries();
    /** Held while the session is suspended. Taken after the sender's lock and before the inbox's. */
    private final ReentrantLock suspension = new ReentrantLock();

    /** @param timeoutMillis how long to wait for an answer of the broker (requestTimeout) */
    public Redelivery(SessionInbox inbox, int timeoutMillis) {
        this.inbox = inbox;
        this.timeoutMillis = timeoutMillis;
        InboxState state = inbox.state();
        binding = state.binding();
        link = binding.link();
        lock = state.lock();
        gate = state.gate();
        consumers = state.consumers();
        ready = state.ready();
        acknowledger = state.acknowledger();
    }

    /** Requeues what the application has seen and not acknowledged. Prefetched messages stay where the order allows. */
    public void returnSeen() throws JMSException {
        requeue(() -> {}, true, Map::of);
    }

    /** Like {@link #returnSeen}, for the messages of work that its branch has not taken. */
    public void returnSeenOfBranch() throws JMSException {
        requeue(() -> {}, false, Map::of);
    }

    /** Rolls a branch back with {@code rollback}. The session gets its messages again before those that it has prefetched. */
    public void rollBack(BranchId branch, Link.Step rollback) throws JMSException {
        requeue(rollback, false, () -> branchDeliveries.take(branch, binding.epoch()));
    }

    /** Requeues the messages of work that its branch has refused, and reclaims them with those of its earlier work. */
    public void returnRefusedWork(BranchId branch) throws JMSException {
        requeue(() -> {}, false, () -> {
            branchDeliveries.workRefused(branch);
            return branchDeliveries.take(branch, binding.epoch());
        });
    }

    /** Gives back everything that is not acknowledged. */
    public void returnAll() throws JMSException {
        requeue(() -> {}, true, () -> null);
    }

    /**
     * Gives back everything that is not acknowledged, and what {@code alsoGivesBack} returns at the broker meanwhile. A
     * listener in another thread keeps a message that belongs to no branch yet.
     */
    public void returnAll(Link.Step alsoGivesBack) throws JMSException {
        requeue(alsoGivesBack, false, () -> null);
    }

    /** @param continued the branch if the work resumes or joins it; null for a new one */
    public void branchWorkBegins(BranchId continued) {
        lock.lock();
        try {
            branchDeliveries.workBegins(continued, binding.epoch());
        } finally {
            lock.unlock();
        }
    }

    /** Keeps the messages that a branch has taken over for {@link #rollBack}. Call it before the unit of work is cleared. */
    public void branchWorkAccepted(BranchId branch) {
        lock.lock();
        try {
            branchDeliveries.workAccepted(branch, consumers);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Requeues the messages of failed work before its end rolls the branch back. The rollback would lose a cause, delay or
     * dead-letter reason that the application has set, and would redeliver the messages behind the prefetch. Both ways count the
     * same attempts.
     */
    public void returnBeforeBranchFails() throws JMSException {
        boolean hasNotes = false;
        int messages = 0;
        lock.lock();
        try {
            for (ConsumerInbox consumer : consumers) {
                hasNotes |= !consumer.notes().isEmpty();
                messages += consumer.delivered().messages();
            }
        } finally {
            lock.unlock();
        }
        if (hasNotes || messages > 0 && binding.transport().supports(RECLAIM_VERSION)) returnSeenOfBranch();
    }

    /**
     * @param isOwnUnit whether the session's own unit of work ends, and not a branch
     * @param alsoGiven what {@code alsoGivesBack} has requeued of each consumer, or null to reclaim nothing; called with the lock held
     */
    private void requeue(
            Link.Step alsoGivesBack, boolean isOwnUnit, Supplier<Map<ConsumerInbox, SeenMessages>> alsoGiven)
            throws JMSException {
        suspend();
        Binding.Route route = binding.route();
        Transport on = route.transport();
        ConsumerInbox withRequest = inbox.consumerWithRequest(); // encoding forgets the requests
        try {
            boolean done = link.unlessLost(on, () -> {
                List<Transport.PendingRequest> revocations = Credits.askToRevoke(on, credited());
                boolean isPipelined = isOwnUnit && Credits.revokesAtOnce(on);
                if (!isPipelined) Credits.awaitRevoked(on, revocations, timeoutMillis);
                acknowledger.flush();
                alsoGivesBack.run();
                Requeue requeue = new Requeue();
                append(on, encodeSeen(route, isOwnUnit, alsoGiven, requeue));
                if (requeue.mustMakeWay()) {
                    Credits.awaitRevoked(on, revocations, timeoutMillis);
                    append(on, encodeIfAttached(route, requeue::makeWay));
                }
                requeue.askToReclaim(on);
                if (isPipelined || requeue.hasRequests()) Credits.awaitRevoked(on, revocations, timeoutMillis);
                requeue.awaitAnswers(on, timeoutMillis);
                sendWithCredit(route, encodeIfAttached(route, out -> requeue.finish(ready, out)));
            });
            if (!done) forgetDelivered(route);
        } finally {
            if (on.end() != null) inbox.warnOfLostNote(withRequest);
            inbox.takeUnitLost();
            resume();
        }
    }

    /** Withholds credit until the returns are appended: the answer to a recall must not grant any before them. */
    private void sendWithCredit(Binding.Route route, ByteWriter returns) throws JMSException {
        append(route.transport(), returns);
        ByteWriter credit = encodeCredit(route);
        append(route.transport(), credit);
        route.transport().outbound().flush();
    }

    /** Ends the withholding, and encodes the credit that was revoked. Nothing is encoded for a transport that is lost. */
    private ByteWriter encodeCredit(Binding.Route route) {
        ByteWriter frames = new ByteWriter(64);
        lock.lock();
        try {
            if (binding.epoch() != route.epoch() || !route.isAttached()) return frames;
            gate.endWithholding();
            for (ConsumerInbox consumer : consumers) Credits.renew(consumer, frames);
            return frames;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Gives up what has the key (JMSXGroupID) of a message that the application has seen, and encodes that: when a branch takes
     * the seen messages over, the others wait at the broker until it is decided. The credit is revoked first, because a message
     * that is under way would overtake them. Without keys nothing is asked of the broker.
     *
     * @return whether the session is suspended now; then {@link #followersAreBack} must follow in this thread, after the
     *     frames are appended
     */
    public boolean encodeFollowers(Binding.Route route, ByteWriter out) throws JMSException {
        if (!hasSeenKeys()) return false;
        suspend();
        boolean isEncoded = false;
        try {
            List<ConsumerInbox> credited = credited();
            if (!credited.isEmpty()) Credits.revoke(route.transport(), credited, timeoutMillis);
            encodeArrivedFollowers(route, out);
            isEncoded = true;
            return true;
        } finally {
            if (!isEncoded) resume();
        }
    }

    /**
     * Grants the credit again that {@link #encodeFollowers} has revoked, and lets the session go on. The credit leaves with
     * the followers, or at once if they may have left already.
     *
     * @param writesBefore {@link Outbound#writes} before the followers were appended
     */
    public void followersAreBack(Binding.Route route, long writesBefore) {
        Outbound outbound = route.transport().outbound();
        try {
            append(route.transport(), encodeCredit(route));
            if (outbound.writes() != writesBefore) outbound.flush();
        } catch (JMSException e) {
            LOG.debug("The connection has ended, so its consumers need no credit", e);
        } finally {
            resume();
        }
    }

    /** Gives back what has the key of a message that was refused here. The refusal must have been flushed. */
    public void returnFollowers() throws JMSException {
        returnFollowers(binding.route(), out -> {});
    }

    /** @param beforeCredit encodes frames that must follow the returns and precede any new delivery */
    void returnFollowers(Binding.Route route, Consumer<ByteWriter> beforeCredit) throws JMSException {
        link.unlessLost(route.transport(), () -> {
            ByteWriter frames = new ByteWriter(64);
            boolean isSuspended = encodeFollowers(route, frames);
            try {
                beforeCredit.accept(frames);
                if (isSuspended) sendWithCredit(route, frames);
                else send(route.transport(), frames);
            } finally {
                if (isSuspended) resume();
            }
        });
    }

    private boolean hasSeenKeys() {
        lock.lock();
        try {
            for (ConsumerInbox consumer : consumers) if (mayGetFollowers(consumer)) return true;
            return false;
        } finally {
            lock.unlock();
        }
    }

    private static boolean mayGetFollowers(ConsumerInbox consumer) {
        return consumer.isTracked() && !consumer.isClosed() && !consumer.keys().isEmpty();
    }

    private void encodeArrivedFollowers(Binding.Route route, ByteWriter out) {
        lock.lock();
        try {
            if (binding.epoch() != route.epoch()) return;
            AckGroups back = AckGroups.begin(out, FrameType.RETURN, 0, 0);
            for (ConsumerInbox consumer : consumers) {
                if (mayGetFollowers(consumer)) back.add(consumer.id(), consumer.lastSeen(), consumer.dropFollowers());
            }
            back.end();
        } finally {
            lock.unlock();
        }
    }

    /** Waits while another thread gives messages back: its new credit would let later messages overtake these. */
    private void suspend() {
        suspension.lock();
        setSuspended(true);
    }

    private void resume() {
        setSuspended(false);
        suspension.unlock();
    }

    private void setSuspended(boolean suspend) {
        lock.lock();
        try {
            gate.setSuspended(suspend);
            inbox.state().idleListeners().checkSoon();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    private List<ConsumerInbox> credited() {
        lock.lock();
        try {
            List<ConsumerInbox> credited = new ArrayList<>();
            for (ConsumerInbox consumer : consumers) {
                boolean hasCredit =
                        consumer.credit().isGranted() || consumer.credit().isDemanded();
                boolean isOpen = !consumer.isClosed() && consumer.failure() == null;
                if (consumer.isTracked() && hasCredit && isOpen) credited.add(consumer);
            }
            return credited;
        } finally {
            lock.unlock();
        }
    }

    /** Encodes the return of the seen messages. Nothing is encoded when they have gone back with their transport. */
    private ByteWriter encodeSeen(
            Binding.Route route,
            boolean isOwnUnit,
            Supplier<Map<ConsumerInbox, SeenMessages>> alsoGiven,
            Requeue requeue) {
        ByteWriter frames = new ByteWriter(256);
        lock.lock();
        try {
            if (binding.epoch() != route.epoch() || !route.isAttached()) return frames;
            List<ConsumerInbox> returning = consumers.copy();
            // the message in that listener's hands is later than any that could be reclaimed
            boolean isListenerAhead = !isOwnUnit && returning.removeIf(this::isInNoBranchYet);
            for (ConsumerInbox consumer : returning) {
                if (consumer.isTracked()) failCurrent(consumer);
                else handOverAgain(consumer);
            }
            Map<ConsumerInbox, SeenMessages> ofBranch = alsoGiven.get();
            boolean mayReclaim = !isListenerAhead && route.transport().supports(RECLAIM_VERSION);
            requeue.plan(consumers, mayReclaim ? ofBranch : null, isOwnUnit);

            for (ConsumerInbox consumer : consumers) consumer.notes().encode(consumer.id(), frames);
            AckGroups seen = AckGroups.begin(frames, FrameType.RETURN, 0, AckFrame.SEEN);
            for (ConsumerInbox consumer : consumers) if (consumer.isTracked()) returnDelivered(consumer, seen);
            seen.end();
            consumers.removeClosed();
            return frames;
        } finally {
            lock.unlock();
        }
    }

    private ByteWriter encodeIfAttached(Binding.Route route, Consumer<ByteWriter> encoder) {
        ByteWriter frames = new ByteWriter(64);
        lock.lock();
        try {
            if (binding.epoch() == route.epoch() && route.isAttached()) encoder.accept(frames);
            return frames;
        } finally {
            lock.unlock();
        }
    }

    private boolean isInNoBranchYet(ConsumerInbox consumer) {
        return ready.isBusyElsewhere(consumer)
                && consumer.current() != null
                && consumer.delivered().isEmpty();
    }

    private static void failCurrent(ConsumerInbox consumer) {
        Delivered current = consumer.current();
        if (current != null && consumer.delivered().isEmpty()) consumer.addDelivered(current);
        consumer.setCurrent(null);
    }

    private static void returnDelivered(ConsumerInbox consumer, AckGroups seen) {
        seen.add(consumer.id(), consumer.lastSeen(), consumer.delivered());
        consumer.recovered();
    }

    private void handOverAgain(ConsumerInbox consumer) {
        Delivered current = consumer.current();
        consumer.setCurrent(null);
        if (current == null) return;
        if (current.deliveryCount() >= UNTRACKED_ATTEMPTS) {
            LOG.warn(
                    "LMQ614 A message of {} is dropped: its listener has failed {} times. Remedy: to keep such messages,"
                            + " use a durable subscription, or set redelivery.maxDeliveries for the topic and subscribe again",
                    consumer.destination(),
                    UNTRACKED_ATTEMPTS);
            if (consumer.isOnDemand()) acknowledger.consumption().dropped(consumer, current);
            return;
        }
        if (!consumer.isOnDemand()) consumer.credit().notConsumed(current.size());
        consumer.handOverAgain(current);
        ready.offer(consumer);
    }

    /** Forgets messages that go back by themselves, because their transport is lost. */
    private void forgetDelivered(Binding.Route lost) {
        lock.lock();
        try {
            if (binding.epoch() != lost.epoch()) return;
            for (ConsumerInbox consumer : consumers) {
                consumer.recovered();
                consumer.setCurrent(null);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Gives back what the application has seen and not acknowledged, and what was lent to the session, because the
     * session is being closed. What its own consumers have buffered goes back with them.
     */
    public void returnDelivered() throws JMSException {
        ByteWriter frames = new ByteWriter(64);
        Transport on;
        lock.lock();
        try {
            on = binding.transport();
            for (ConsumerInbox consumer : consumers) consumer.notes().encode(consumer.id(), frames);
            AckGroups seen = AckGroups.begin(frames, FrameType.RETURN, 0, AckFrame.SEEN);
            for (ConsumerInbox consumer : consumers) {
                failCurrent(consumer);
                returnDelivered(consumer, seen);
            }
            seen.end();
            AckGroups unseen = AckGroups.begin(frames, FrameType.RETURN, 0, 0);
            for (ConsumerInbox consumer : consumers) {
                if (consumer.isLent()) unseen.add(consumer.id(), consumer.lastSeen(), consumer.dropBuffered());
            }
            unseen.end();
        } finally {
            lock.unlock();
        }
        send(on, frames);
    }

    /** Gives back messages that the other session has not accepted. That does not count as an attempt. */
    public void returnLoan(ConsumerInbox consumer, Receiver.Loan loan) throws JMSException {
        ByteWriter frame = new ByteWriter(64);
        lock.lock();
        try {
            if (!binding.isAttachedTo(loan.cameOver())) return; // they have gone back with it
            AckRanges back = new AckRanges();
            for (Delivered message : loan.messages()) back.add(message.sequence());
            AckGroups returned = AckGroups.begin(frame, FrameType.RETURN, 0, 0);
            returned.add(consumer.id(), consumer.lastSeen(), back);
            returned.end();
        } finally {
            lock.unlock();
        }
        send(loan.cameOver(), frame);
    }

    /** Gives back what one consumer has buffered. That does not count as an attempt. */
    public void returnBuffered(ConsumerInbox consumer) throws JMSException {
        returnBuffered(consumer, false);
    }

    /**
     * Gives back the message that a listener was about to get, and what waits behind it. That does not count as an
     * attempt.
     */
    public void returnUnseen(ConsumerInbox consumer) throws JMSException {
        returnBuffered(consumer, true);
    }

    private void returnBuffered(ConsumerInbox consumer, boolean withCurrent) throws JMSException {
        ByteWriter frames = new ByteWriter(64);
        Transport on;
        lock.lock();
        try {
            on = binding.transport();
            if (withCurrent) consumer.withdrawCurrent();
            AckGroups returned = AckGroups.begin(frames, FrameType.RETURN, 0, 0);
            returned.add(consumer.id(), consumer.lastSeen(), consumer.dropBuffered());
            returned.end();
        } finally {
            lock.unlock();
        }
        send(on, frames);
    }

    private void send(Transport on, ByteWriter frames) throws JMSException {
        if (frames.size() == 0) return;
        append(on, frames);
        on.outbound().flush();
    }

    private void append(Transport on, ByteWriter frames) throws JMSException {
        if (frames.size() > 0) link.append(on, out -> out.putBytes(frames.array(), 0, frames.size()));
    }
}

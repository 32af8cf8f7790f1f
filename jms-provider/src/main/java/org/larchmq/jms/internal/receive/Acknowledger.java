package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.Flusher;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.time.Clock;
import org.larchmq.message.ByteWriter;
import org.larchmq.wire.AckFrame;
import org.larchmq.wire.FrameType;

/**
 * Tells the broker what a session has consumed, and returns credit. An AUTO_ACKNOWLEDGE session collects at most 64
 * messages, and only while there is a next message to hand over; the flusher sends what is older than {@link
 * Flusher#LOOK_NANOS}. So acknowledgements leave within about a millisecond, whatever the application does meanwhile. A
 * DUPS_OK session collects half of the prefetch.
 *
 * <p>Guarded by the inbox's lock. {@link #flush} appends its frames under a lock of its own, so that the
 * acknowledgements of a consumer cannot follow its end.
 */
public final class Acknowledger implements Flusher.Watch {
    private static final long SHORT_DELAY_NANOS = TimeUnit.MICROSECONDS.toNanos(400);
    /** So many messages within the short delay show a quick application: then the clock is read once for that many. */
    private static final int QUICK_MESSAGES = 8;

    private final Binding binding;
    private final InboxLock lock;
    private final Gate gate;
    private final Consumers consumers;
    private final Clock clock;
    private final AckMode usual;
    private final AckMode.Pace pace;
    private final AckWindow window;
    private final ReentrantLock flushing = new ReentrantLock();
    private final ByteWriter frames = new ByteWriter(256);
    private final Consumer<ByteWriter> copyFrames = out -> out.putBytes(frames.array(), 0, frames.size());
    private final List<ConsumerInbox> dirty = new ArrayList<>();
    private volatile AckMode mode;
    private int collected;
    private boolean givesBack;
    private volatile long firstCollectedNanos;

    Acknowledger(Binding binding, InboxLock lock, Gate gate, Consumers consumers, AckMode mode) {
        this.binding = binding;
        this.lock = lock;
        this.gate = gate;
        this.consumers = consumers;
        this.mode = mode;
        usual = mode;
        clock = binding.link().clock();
        pace = mode instanceof AckMode.Automatic automatic ? automatic.pace() : AckMode.Pace.NONE;
        window = new AckWindow(pace.window());
    }

    /** Whether the session acknowledges now without being asked to. */
    public boolean isAutomatic() {
        return mode instanceof AckMode.Automatic;
    }

    // With the inbox's lock held.

    /** Leaves the acknowledging to a branch of a distributed transaction, or ends that. */
    void setInBranch(boolean isSo) {
        mode = isSo ? new AckMode.ByTransaction() : usual;
    }

    /** Forgets everything: the broker delivers again what is not confirmed. */
    void connectionLost() {
        dirty.clear();
        collected = 0;
        givesBack = false;
        firstCollectedNanos = 0;
        window.connectionLost();
    }

    void restored() {
        window.restored();
    }

    boolean mayHandOver(ConsumerInbox consumer) {
        if (binding.transport().end() != null) return false; // the message comes again, or never
        if (consumer.isTracked() && window.isFull()) return false;
        return binding.transport().lease().allowsHandOver();
    }

    /**
     * Takes note that a receiver gets a message.
     *
     * @param hold whether the message may be put back, and is settled by {@link #accepted} only
     * @return whether to flush
     */
    boolean received(ConsumerInbox consumer, Delivered message, boolean hold) {
        count(consumer, message);
        if (!isAutomatic()) consumer.addDelivered(message);
        else if (hold) consumer.setCurrent(message);
        else if (consumer.isTracked()) settle(consumer, message);
        return watchUnless(isDue(!consumer.hasMessages()) || consumer.isCreditDue());
    }

    /** Takes note that another session gets a message, which acknowledges it. */
    void lent(ConsumerInbox consumer, Delivered message) {
        count(consumer, message);
    }

    /** Takes note that a receiver keeps the message that it held. Returns whether to flush. */
    boolean accepted(ConsumerInbox consumer) {
        Delivered message = consumer.current();
        consumer.setCurrent(null);
        if (message != null && consumer.isTracked()) settle(consumer, message);
        return watchUnless(isDue(!consumer.hasMessages()));
    }

    /** Takes note that a receiver does not keep the message that it held. */
    void putBack(ConsumerInbox consumer) {
        if (consumer.current() != null)
            consumer.credit().notConsumed(consumer.current().size());
        consumer.putBackCurrent();
    }

    /** Takes note that a listener gets a message. */
    void handedToListener(ConsumerInbox consumer, Delivered message) {
        if (!consumer.isOnDemand()) count(consumer, message);
        if (!isAutomatic()) consumer.addDelivered(message);
    }

    /** Makes the message in the listener's hands part of the transaction that has just begun. */
    void enlist(ConsumerInbox consumer) {
        Delivered message = consumer.current();
        if (message == null || !consumer.isTracked()) return;
        if (consumer.isOnDemand()) count(consumer, message);
        consumer.addDelivered(message);
        consumer.setCurrent(null);
    }

    /** Takes note that a listener has returned. Returns whether to flush. */
    boolean finished(ConsumerInbox consumer, boolean nothingLeft) {
        Delivered message = consumer.current();
        consumer.setCurrent(null);
        if (message != null) {
            if (consumer.isOnDemand()) count(consumer, message);
            if (isAutomatic() && consumer.isTracked()) settle(consumer, message);
        }
        if (consumer.isCreditDue()) markDirty(consumer);
        return watchUnless(isDue(nothingLeft) || consumer.isCreditDue());
    }

    /** Gives a message back as after an attempt, because it cannot be read here. */
    void refused(ConsumerInbox consumer, Delivered message) {
        count(consumer, message);
        if (!consumer.isTracked()) return;
        consumer.unreadable().add(message.sequence());
        markDirty(consumer);
        givesBack = true;
    }

    /** Gives a message back unseen, because it has expired while it waited here. */
    void outlived(ConsumerInbox consumer, Delivered message) {
        count(consumer, message);
        consumer.outlived().add(message.sequence());
        markDirty(consumer);
        givesBack = true;
    }

    /** Takes note that a message has failed with its key. In AUTO_ACKNOWLEDGE it leaves like an acknowledgement. */
    void failed(ConsumerInbox consumer) {
        collect(consumer);
        givesBack |= !pace.isConfirmed();
        binding.transport().outbound().flusher().activate();
    }

    /** Drops a message that the broker does not track, or takes back. No hand-over may follow to send its credit. */
    void dropped(ConsumerInbox consumer, Delivered message) {
        count(consumer, message);
        givesBack |= consumer.isCreditDue();
    }

    private void settle(ConsumerInbox consumer, Delivered message) {
        collect(consumer);
        window.settle();
        consumer.settled().add(message.sequence());
    }

    private void collect(ConsumerInbox consumer) {
        if (collected++ == 0) firstCollectedNanos = clock.nanoTime();
        markDirty(consumer);
    }

    private void count(ConsumerInbox consumer, Delivered message) {
        consumer.credit().consumed(message.size());
        if (consumer.isCreditDue()) markDirty(consumer);
    }

    private void markDirty(ConsumerInbox consumer) {
        if (consumer.isDirty()) return;
        consumer.setDirty(true);
        dirty.add(consumer);
    }

    /** Has the flusher watch what is collected, unless the caller flushes it. Returns whether the caller does. */
    private boolean watchUnless(boolean flushes) {
        if (!flushes && collected > 0) binding.transport().outbound().flusher().activate();
        return flushes;
    }

    private boolean isDue(boolean nothingLeft) {
        if (givesBack) return true;
        if (collected == 0) return false;
        if (collected >= pace.maxCollected()) return true;
        if (!pace.isConfirmed()) return false;
        if (nothingLeft) return true;
        if (collected > QUICK_MESSAGES && collected % QUICK_MESSAGES != 0) return false;
        return clock.nanoTime() - firstCollectedNanos > SHORT_DELAY_NANOS;
    }

    /** Whether a thread that is about to wait must flush first. */
    boolean hasPending() {
        return givesBack || pace.isConfirmed() && collected > 0;
    }

    /**
     * Takes note that the broker has taken a consumer's credit back.
     *
     * @param gaveUp whether the application had not seen all messages
     * @return whether to grant credit again at once, because messages are wanted here or none lie idle
     */
    boolean recalled(ConsumerInbox consumer, boolean gaveUp) {
        Credit credit = consumer.credit();
        boolean onDemand = consumer.isOnDemand() && consumer.listener() == null;
        boolean hadCredit = onDemand ? credit.isDemanded() || gaveUp : credit.isGranted();
        if (!hadCredit || isWithheld(consumer)) return false;
        credit.setRecalled();
        if (consumer.listener() != null) return !consumer.isOnDemand() || consumer.current() == null;
        if (onDemand) credit.setDemanded(true);
        return onDemand || !gaveUp;
    }

    /** Whether {@link Credits#renew} is about to grant the credit of a consumer anew, and nobody may before. */
    private boolean isWithheld(ConsumerInbox consumer) {
        return consumer.isTracked() && gate.isWithholding();
    }

    /** Makes the next flush grant credit again that was recalled, because a receiver waits. */
    void wantCredit(ConsumerInbox consumer) {
        markDirty(consumer);
    }

    // Without the inbox's lock.

    /** Sends what has been collected. */
    public void flush() throws JMSException {
        Transport to;
        flushing.lock();
        try {
            frames.clear();
            lock.lock();
            try {
                encode();
                to = binding.transport();
            } finally {
                lock.unlock();
            }
            if (frames.size() == 0) return;
            binding.link().append(to, copyFrames); // after a loss the messages come again
        } finally {
            flushing.unlock();
        }
        to.outbound().flushSoon();
    }

    private void encode() {
        if (collected > 0) {
            AckGroups groups = AckGroups.begin(frames, FrameType.ACK, confirmationId(), 0);
            for (ConsumerInbox consumer : dirty) groups.add(consumer.id(), consumer.lastSeen(), consumer.settled());
            groups.end();
        }
        if (givesBack) AckGroups.giveBack(frames, AckFrame.SEEN, dirty, ConsumerInbox::unreadable);
        if (givesBack) AckGroups.giveBack(frames, 0, dirty, ConsumerInbox::outlived);
        givesBack = false;
        for (ConsumerInbox consumer : dirty) {
            consumer.failed().encode(consumer.id(), consumer.lastSeen(), binding.transport(), frames);
            consumer.settled().clear();
            consumer.setDirty(false);
            if (consumer.isCreditDue() && !isWithheld(consumer)) returnCredit(consumer);
        }
        dirty.clear();
        collected = 0;
        firstCollectedNanos = 0;
    }

    private void returnCredit(ConsumerInbox consumer) {
        Credit credit = consumer.credit();
        Credit.encode(consumer.id(), credit.dueMessages(), credit.dueBytes(), frames);
        credit.returned();
    }

    /** Returns a request id that asks for a confirmation, when one is due; otherwise 0. */
    private int confirmationId() {
        if (!window.isConfirmationDue()) return 0;
        long covered = window.settled();
        window.requested();
        Transport asked = binding.transport();
        return asked.expectConfirmation("an acknowledgement", () -> {
            if (asked.end() == null) confirmed(covered); // a lost connection confirms nothing
        });
    }

    /** Returns a number that stands for all acknowledgements so far; {@link #confirmed} takes it. */
    public long settledSoFar() {
        lock.lock();
        try {
            return window.settled();
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many messages AUTO_ACKNOWLEDGE has acknowledged without the broker's confirmation. */
    public long unconfirmed() {
        lock.lock();
        try {
            return window.unconfirmed();
        } finally {
            lock.unlock();
        }
    }

    /** Takes the broker's confirmation. Any thread. */
    public void confirmed(long covered) {
        lock.lock();
        try {
            window.confirmed(covered);
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Acknowledges all messages that the session has handed over, and waits for the confirmation (CLIENT_ACKNOWLEDGE).
     */
    public void acknowledgeDelivered(int timeoutMillis) throws JMSException {
        Transport to;
        Transport.PendingRequest request;
        flushing.lock();
        try {
            frames.clear();
            to = encodeDelivered();
            if (to == null) return;
            request = to.ask((id, out) -> {
                int at = out.size();
                copyFrames.accept(out);
                out.patchInt(at + FrameType.HEADER_BYTES, id);
            });
        } finally {
            flushing.unlock();
        }
        to.outbound().flush();
        request.awaitConfirmation("an acknowledgement", timeoutMillis);
        flush();
    }

    /** Returns the transport for the frame; null when there is nothing to acknowledge. */
    private Transport encodeDelivered() {
        lock.lock();
        try {
            AckGroups groups = AckGroups.begin(frames, FrameType.ACK, 0, 0);
            consumers.addDelivered(groups);
            boolean any = groups.end();
            consumers.clearDelivered();
            return any ? binding.transport() : null;
        } finally {
            lock.unlock();
        }
    }

    /** Sends what a slow listener would otherwise hold up. */
    @Override
    public long doDue(long nowNanos) {
        long first = firstCollectedNanos;
        if (first == 0) return NOTHING;
        long untilDue = first + pace.delayNanos() - nowNanos;
        if (untilDue > 0) return untilDue;
        if (!flushing.tryLock()) return Flusher.LOOK_NANOS / 4; // another thread is about to flush
        try {
            flush();
        } catch (JMSException e) {
            return NOTHING; // the connection is lost, which every caller learns by itself
        } finally {
            flushing.unlock();
        }
        return NOTHING;
    }
}

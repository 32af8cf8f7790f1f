package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.net.Delivered;
import org.larchmq.jms.internal.net.ReadTurn;
import org.larchmq.jms.internal.net.Transport;
import org.larchmq.jms.internal.time.Clock;

/**
 * Hands a session's messages to its dispatch thread, one at a time, for the consumers' listeners. That thread reads
 * from the broker itself while there is nothing to do and no other thread reads.
 */
public final class ListenerFeed {
    private final Binding binding;
    private final InboxLock lock;
    private final Gate gate;
    private final Consumers consumers;
    private final ReadyConsumers ready;
    private final Acknowledger acknowledger;
    private final Consumption consumption;
    private final Announcements announcements;
    private final MessageCheck check;
    private final IdleListeners idleListeners;
    private final Clock clock;
    private boolean dismissed;

    public ListenerFeed(SessionInbox inbox, Expiry expiry) {
        InboxState state = inbox.state();
        binding = state.binding();
        lock = state.lock();
        gate = state.gate();
        consumers = state.consumers();
        ready = state.ready();
        idleListeners = state.idleListeners();
        acknowledger = state.acknowledger();
        consumption = acknowledger.consumption();
        announcements = new Announcements(binding);
        check = new MessageCheck(binding, consumption, expiry);
        clock = binding.link().clock();
    }

    /**
     * Ends the previous hand-over and waits for the next message.
     *
     * @param finished the consumer whose listener has returned; null for the first call
     * @param waits    whether to wait when there is no message; false for a thread of an application, which never reads from
     *                 the broker, because its interrupt could close the socket
     * @return the consumer, with the message as its current one, or with a refusal if the message cannot be read here;
     *     null when the session has ended, or when there is no message and the caller does not wait or was dismissed
     */
    public ConsumerInbox next(ConsumerInbox finished, boolean waits) throws JMSException {
        ConsumerInbox done = finished;
        while (true) {
            boolean flush = false;
            boolean reads = false;
            ReadTurn turn;
            ConsumerInbox next = null;
            Transport announced = null;
            lock.lock();
            try {
                if (done != null) flush = finish(done);
                done = null;
                lock.readsNoMore();
                while (next == null && !flush && !reads) {
                    if (gate.isOver() || waits && dismissed) return null;
                    next = gate.isOpen() ? handOverFirst() : null;
                    announced = announcements.takeUnflushed();
                    idleListeners.setIdle(waits && next == null);
                    if (next != null) break;
                    if (acknowledger.hasPending()) flush = true;
                    else if (!waits && ready.isEmpty()) return null;
                    else if (waits && isConnected() && lock.tryToRead()) reads = true;
                    else lock.await(Long.MAX_VALUE);
                }
                turn = binding.transport().readTurn();
            } finally {
                lock.unlock();
            }
            if (announced != null) announced.outbound().flush();
            if (flush) acknowledger.flush();
            if (next != null) return next;
            if (reads) turn.readUntil(this::hasWork);
        }
    }

    /** A session stays attached to a transport that is lost while the connection is being restored on it. */
    private boolean isConnected() {
        return binding.isAttached() && binding.transport().end() == null;
    }

    /** Ends the calling thread's hand-over without acknowledging it, so that a close does not wait for its listener. */
    public void leave() {
        lock.lock();
        try {
            if (ready.isInListener()) ready.listenerReturned();
            lock.wake();
        } finally {
            lock.unlock();
        }
    }

    /** Sets whether the dispatch thread, which is not in a listener, is to end although the session goes on. */
    public void setDismissed(boolean isSo) {
        lock.lock();
        try {
            dismissed = isSo;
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

    /** Whether the dispatch thread, which is reading, has something else to do. */
    private boolean hasWork() {
        lock.lock();
        try {
            if (gate.isOver() || dismissed || acknowledger.hasPending()) return true;
            return gate.isOpen() && !ready.isEmpty() && acknowledger.mayHandOver(ready.peek());
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether to flush. */
    private boolean finish(ConsumerInbox consumer) {
        ready.listenerReturned();
        boolean due = consumption.finished(consumer, ready.isEmpty());
        lock.wake();
        return due;
    }

    private ConsumerInbox handOverFirst() {
        ConsumerInbox next = firstAllowed();
        Delivered message = next == null ? null : next.next();
        while (next != null && check.givesBack(next, message)) {
            next = firstAllowed();
            message = next == null ? null : next.next();
        }
        if (next == null) return null;
        JMSException unreadable = check.whyUnreadable(message);
        if (unreadable == null) {
            next.setCurrent(message);
            announcements.announce(next, message);
            consumption.handedToListener(next, message);
        } else {
            next.setRefusal(unreadable);
            check.refuse(next, message);
        }
        ready.runFirst();
        return next;
    }

    private ConsumerInbox firstAllowed() {
        ConsumerInbox next = ready.first();
        return next != null && acknowledger.mayHandOver(next) ? next : null;
    }

    /** Remembers with what a listener has failed, for when its message is given back. */
    public void listenerFailed(ConsumerInbox consumer, Throwable thrown) {
        lock.lock();
        try {
            Delivered current = consumer.current();
            if (current != null && consumer.isTracked()) consumer.notes().failed(current.sequence(), thrown);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Recovers without a round trip, if the caller is a listener in an automatic mode whose message has a key; see {@link
     * FailedKeys}. Returns false when nothing was done, and {@link Redelivery#returnAll()} must follow.
     */
    public boolean recoverKey() {
        lock.lock();
        try {
            ConsumerInbox running = ready.running();
            if (running == null || !acknowledger.isAutomatic() || !isConnected()) return false;
            if (consumers.haveDelivered() || !running.failCurrent()) return false;
            consumption.failed(running);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Keeps the current message from being acknowledged, because its listener has failed. */
    public void refuseCurrent(ConsumerInbox consumer) {
        lock.lock();
        try {
            consumer.refuseCurrent();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for a time, or until the session has ended. */
    public void pause(long nanos) throws JMSException {
        long deadline = clock.nanoTime() + nanos;
        lock.lock();
        try {
            boolean isTimeLeft = true;
            while (isTimeLeft && !gate.isOver()) isTimeLeft = lock.await(deadline);
        } finally {
            lock.unlock();
        }
    }

    /** Whether the calling thread is inside a listener of the session. */
    public boolean isInListener() {
        lock.lock();
        try {
            return ready.isInListener();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until no listener runs in another thread, even if interrupted.
     *
     * @param consumer the consumer whose listener matters; null for any
     * @return false when the time is over
     */
    public boolean awaitListener(ConsumerInbox consumer, int timeoutMillis) {
        long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        boolean interrupted = false;
        lock.lock();
        try {
            while (ready.isBusyElsewhere(consumer)) {
                try {
                    if (!lock.await(deadline)) return false;
                } catch (JMSException e) { // an interrupt, which must not keep the caller from closing
                    interrupted |= Thread.interrupted();
                }
            }
            return true;
        } finally {
            lock.unlock();
            if (interrupted) Thread.currentThread().interrupt();
        }
    }
}

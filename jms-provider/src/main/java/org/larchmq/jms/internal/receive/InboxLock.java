package org.larchmq.jms.internal.receive;

import jakarta.jms.JMSException;
import java.util.Arrays;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.jms.internal.link.Binding;
import org.larchmq.jms.internal.net.ReadTurn;
import org.larchmq.jms.internal.time.Clock;

/**
 * The lock that guards a session's inboxes, and the threads that wait for any of them to change. Package-private, like
 * everything that can take it: the lock never leaves this room.
 */
final class InboxLock {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Clock clock;
    private int waiting;
    private int wakeUps;
    private Thread reading;
    private ReadTurn turnRead;
    private Binding[] receiving = new Binding[0];

    InboxLock(Clock clock) {
        this.clock = clock;
    }

    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
    }

    // With the lock held.

    /** Adds a shard that delivers to the session, so that its socket is read while threads wait here. */
    void receiveFrom(Binding binding) {
        for (Binding known : receiving) if (known == binding) return;
        wake(); // waiting threads are registered with the other transports only
        receiving = Arrays.copyOf(receiving, receiving.length + 1);
        receiving[receiving.length - 1] = binding;
    }

    boolean receivesFromOneShard() {
        return receiving.length == 1;
    }

    private void endWaiting(int threads) {
        for (Binding binding : receiving) binding.transport().readTurn().endWaiting(threads);
    }

    /** Wakes the threads that wait here, and the dispatch thread if it is reading from the broker. */
    void wake() {
        if (waiting > 0) {
            wakeUps++;
            endWaiting(waiting);
            waiting = 0;
            changed.signalAll();
        }
        if (reading != null && reading != Thread.currentThread()) turnRead.nudge();
    }

    /**
     * Waits for a change.
     *
     * @param deadlineNanos of {@link Clock#nanoTime}; {@link Long#MAX_VALUE} for none
     * @return false when the time was over already
     */
    boolean await(long deadlineNanos) throws JMSException {
        int before = wakeUps;
        waiting++;
        for (Binding binding : receiving) binding.transport().readTurn().beginWaiting();
        try {
            if (deadlineNanos == Long.MAX_VALUE) {
                changed.await();
                return true;
            }
            long left = deadlineNanos - clock.nanoTime();
            if (left <= 0) return false;
            changed.awaitNanos(left);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.failed(ClientError.INTERRUPTED, "the thread was interrupted while it waited", e);
        } finally {
            if (before == wakeUps) { // wake() has not counted this thread out
                waiting--;
                endWaiting(1);
            }
        }
    }

    /**
     * Takes the turn to read from the broker for the calling thread, which {@link #wake} will interrupt then. Returns null if
     * the turn is taken, the transport is lost, or the session receives from several shards.
     */
    ReadTurn tryToRead() {
        if (!receivesFromOneShard() || !receiving[0].isConnected()) return null;
        ReadTurn turn = receiving[0].transport().readTurn();
        if (!turn.tryTake()) return null;
        reading = Thread.currentThread();
        turnRead = turn;
        return turn;
    }

    /** Remembers that the dispatch thread no longer reads. */
    void readsNoMore() {
        reading = null;
    }
}

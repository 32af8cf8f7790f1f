package org.larchmq.jms.internal.net;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs a short check for every busy connection, many times a second, in one thread. If each connection timed its own checks,
 * waking its threads would cost more than its messages (decision 44). A connection without traffic costs nothing here. The thread
 * ends within about a second of the last close. Safe from any thread.
 */
final class Poller {
    /** The result of {@link Check#run} when nothing is pending. */
    static final long NOTHING = Long.MAX_VALUE;

    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Rounds without a check after which the thread sleeps, so that steady traffic need not wake it. */
    private static final int EMPTY_ROUNDS = 3;

    private static final int MAX_ROUNDS_PER_INTERVAL = 4;
    private static final int IDLE = 0, POLLED = 1, ACTIVATED = 2;

    private final String name;
    private final long intervalNanos;
    private final ReentrantLock lock = new ReentrantLock();
    /** A stack that is linked through its members, so that a full heap cannot make it lose one. */
    private final AtomicReference<Registration> nextRound = new AtomicReference<>();

    private volatile Thread thread;
    private volatile boolean asleep;
    private int registrations; // guarded by lock

    /** Finds out whether a connection has work, and wakes the thread that does it. Must neither wait nor throw. */
    @FunctionalInterface
    interface Check {
        /**
         * @param wasActivated whether {@link Registration#activate} was called since the last run
         * @return nanoseconds until work is due, or {@link #NOTHING}
         */
        long run(boolean wasActivated);
    }

    /** @param intervalNanos the longest time between two runs of an active check */
    Poller(String name, long intervalNanos) {
        this.name = name;
        this.intervalNanos = intervalNanos;
    }

    /** Makes the registration of a check. It holds nothing before {@link Registration#open}. */
    Registration registration(Check check) {
        return new Registration(check);
    }

    private void open(Registration registration) {
        lock.lock();
        try {
            if (registration.isOpened || registration.isClosed) return;
            if (thread == null) {
                Thread made = Threads.daemon(this::poll, name);
                made.start(); // may fail; the next caller tries again
                thread = made;
            }
            registrations++;
            registration.isOpened = true;
        } finally {
            lock.unlock();
        }
    }

    /** Returns null while there is none. */
    Thread thread() {
        return thread;
    }

    private void poll() {
        do {
            for (int empty = 0; empty < EMPTY_ROUNDS; ) {
                Registration first = nextRound.getAndSet(null);
                empty = first == null ? empty + 1 : 0;
                park(Math.max(intervalNanos / MAX_ROUNDS_PER_INTERVAL, runChecks(first)));
            }
        } while (awaitActivation());
    }

    /** Returns nanoseconds until the next round. */
    private long runChecks(Registration first) {
        long untilDue = intervalNanos;
        for (Registration each = first; each != null; ) {
            Registration following = each.next;
            each.next = null; // an idle one must not keep a closed connection in memory
            untilDue = Math.min(untilDue, each.run());
            each = following;
        }
        return untilDue;
    }

    /** Returns false when the thread is to end. */
    private boolean awaitActivation() {
        asleep = true;
        while (nextRound.get() == null) {
            park(LINGER_NANOS);
            if (nextRound.get() == null && endIfUnused()) return false;
        }
        asleep = false;
        return true;
    }

    private boolean endIfUnused() {
        lock.lock();
        try {
            if (registrations > 0) return false;
            asleep = false;
            thread = null;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void park(long nanos) {
        Thread.interrupted(); // an interrupt would end every wait at once
        LockSupport.parkNanos(this, nanos);
    }

    /** The check of one connection. */
    final class Registration {
        private final Check check;
        private final AtomicInteger state = new AtomicInteger(IDLE);
        private Registration next;
        private boolean isOpened; // guarded by the poller's lock
        private volatile boolean isClosed;

        private Registration(Check check) {
            this.check = check;
        }

        /** Keeps the poller's thread running until {@link #close}. Must precede {@link #activate}. */
        void open() {
            Poller.this.open(this);
        }

        /** Has the check run until it finds nothing pending after a round without this call. Costs little when repeated. */
        void activate() {
            if (state.get() == ACTIVATED || isClosed || state.getAndSet(ACTIVATED) != IDLE) return;
            joinNextRound();
            if (asleep) LockSupport.unpark(thread);
        }

        /** Ends the checks. A run that is under way is completed. */
        void close() {
            lock.lock();
            try {
                if (isOpened && !isClosed) registrations--;
                isClosed = true;
            } finally {
                lock.unlock();
            }
        }

        private void joinNextRound() {
            do {
                next = nextRound.get();
            } while (!nextRound.compareAndSet(next, this));
        }

        private long run() {
            if (isClosed) return NOTHING;
            boolean wasActivated = state.getAndSet(POLLED) == ACTIVATED;
            long untilDue;
            try {
                untilDue = check.run(wasActivated);
            } catch (OutOfMemoryError e) { // all connections depend on this thread; the next round tries again
                untilDue = intervalNanos;
            }
            if (wasActivated || untilDue != NOTHING || !state.compareAndSet(POLLED, IDLE)) joinNextRound();
            return untilDue;
        }
    }
}

package org.larchmq.jms.internal.net;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all checks that have the same interval in one sweep. Every connection has several checks, and with a timer task for
 * each, thousands of idle connections would keep the timer's thread busy with falling asleep and waking up. Safe from any thread.
 */
final class Sweeps {
    private static final Logger LOG = LoggerFactory.getLogger(Sweeps.class);

    private final Timer timer;
    private final Map<Integer, Sweep> byIntervalMillis = new HashMap<>(); // guarded by lock
    private final ReentrantLock lock = new ReentrantLock();

    /** Repeats a task until the result is cancelled. */
    interface Timer {
        Future<?> every(int intervalMillis, Runnable task);
    }

    private record Sweep(Set<Check> checks, Future<?> schedule) {}

    Sweeps(Timer timer) {
        this.timer = timer;
    }

    /** Adds a check. Its first run comes after an interval or earlier. A check that throws is not run again. */
    Check add(int intervalMillis, Runnable task) {
        lock.lock();
        try {
            Check check = new Check(intervalMillis, task);
            byIntervalMillis
                    .computeIfAbsent(intervalMillis, this::begin)
                    .checks()
                    .add(check);
            return check;
        } finally {
            lock.unlock();
        }
    }

    private Sweep begin(int intervalMillis) {
        Set<Check> checks = ConcurrentHashMap.newKeySet();
        return new Sweep(checks, timer.every(intervalMillis, () -> checks.forEach(Check::run)));
    }

    private void remove(Check check) {
        lock.lock();
        try {
            Sweep sweep = byIntervalMillis.get(check.intervalMillis);
            if (sweep == null
                    || !sweep.checks().remove(check)
                    || !sweep.checks().isEmpty()) return;
            sweep.schedule().cancel(false);
            byIntervalMillis.remove(check.intervalMillis);
        } finally {
            lock.unlock();
        }
    }

    /** A task that is run again and again. */
    final class Check {
        private final int intervalMillis;
        private final Runnable task;

        private Check(int intervalMillis, Runnable task) {
            this.intervalMillis = intervalMillis;
            this.task = task;
        }

        private void run() {
            try {
                task.run();
            } catch (RuntimeException | Error e) { // the other connections keep their checks
                stop();
                LOG.error("LMQ624 A periodic connection check has failed and is not repeated.", e);
            }
        }

        /** Ends the repetition. A run that is under way is completed. */
        void stop() {
            remove(this);
        }
    }
}

package org.larchmq.jms.internal.session;

import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.larchmq.jms.internal.error.ApplicationFailures;
import org.larchmq.jms.internal.net.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a connection's exception listener: one call after the other, in the order of the reports (specification 6.1.7),
 * in a thread that lives only as long as there are reports. Any thread may report.
 */
final class ExceptionReports {
    private static final Logger LOG = LoggerFactory.getLogger(ExceptionReports.class);
    private static final int MAX_WAITING = 1000;

    private final ApplicationFailures failures = new ApplicationFailures(LOG);
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile ExceptionListener listener;
    private boolean running;

    ExceptionListener listener() {
        return listener;
    }

    void setListener(ExceptionListener changed) {
        listener = changed;
    }

    /** Tells the listener of a failure, and returns at once. @param threadName names the thread if one is needed */
    void tell(JMSException why, String threadName) {
        lock.lock();
        try {
            ExceptionListener told = listener;
            if (told == null) {
                LOG.warn("LMQ606 The connection has no ExceptionListener to notify: {}", why.getMessage());
                return;
            }
            if (waiting.size() >= MAX_WAITING) {
                LOG.warn("LMQ607 The ExceptionListener is too slow and was not notified: {}", why.getMessage());
                return;
            }
            waiting.add(() -> call(told, why));
            if (running) return;
            ClassLoader loader = told.getClass().getClassLoader(); // not that of the thread that noticed the failure
            Thread thread = Threads.forApplication(this::run, threadName, loader);
            thread.start(); // may fail; the next report tries again
            running = true;
        } finally {
            lock.unlock();
        }
    }

    /** Does work after the listener has been told everything: at once, or later in the listener's thread. */
    void afterwards(Runnable work) {
        lock.lock();
        try {
            if (running) {
                waiting.add(work);
                return;
            }
        } finally {
            lock.unlock();
        }
        work.run();
    }

    private void run() {
        for (Runnable next = next(); next != null; next = next()) next.run();
    }

    private Runnable next() {
        lock.lock();
        try {
            Runnable next = waiting.poll();
            running = next != null;
            return next;
        } finally {
            lock.unlock();
        }
    }

    private void call(ExceptionListener listener, JMSException why) {
        try {
            listener.onException(why);
        } catch (Throwable e) { // anything that an application throws
            failures.warn("LMQ608 The ExceptionListener failed while handling: " + why.getMessage(), e);
        }
        Thread.interrupted(); // it was meant for this call, and would fail the next ones
    }
}

package org.larchmq.jms.internal.net;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets the requests of many sessions share one write when processors are short. One flush of the broker answers many threads at
 * once, and they then run one after the other. While some of them still wait for a processor, a new request stays pending, and
 * the last of them writes it. No request waits for a timer or for an application. Safe from any thread.
 */
final class SharedWrites {
    /** So many requests are written in any case, so that the broker works beside the client. */
    static final int MAX_PENDING_REQUESTS = 16;

    private final Runnable flush;
    /** Too low for a moment when a thread resumes before it is counted, which costs only an early write. */
    private final AtomicInteger waking = new AtomicInteger();

    private final AtomicInteger pending = new AtomicInteger();

    SharedWrites(Runnable flush) {
        this.flush = flush;
    }

    /** Writes the request that the caller has appended, or leaves it to a thread that is waking up. */
    void request() {
        if (pending.incrementAndGet() >= MAX_PENDING_REQUESTS || waking.get() <= 0) write();
    }

    /** Counts a thread that has its answer and will call {@link #resumed}. */
    void woken() {
        waking.incrementAndGet();
    }

    /** Writes what is pending, if the caller is the last of the woken threads to run. */
    void resumed() {
        if (waking.decrementAndGet() <= 0 && pending.get() > 0) write();
    }

    private void write() {
        pending.set(0);
        flush.run();
    }
}

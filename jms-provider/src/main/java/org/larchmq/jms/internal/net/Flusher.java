package org.larchmq.jms.internal.net;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.larchmq.jms.internal.time.Clock;

/**
 * A connection's helper thread. It writes what no other thread waits for, and sends acknowledgements that would
 * otherwise wait until a slow listener returns. It is started when it is first needed and parked while there is nothing
 * to do. Under load it finds the next frames pending after each write, so that no thread has to wake it.
 */
public final class Flusher {
    /** The time between two looks at the watches, and so the longest delay until the thread notices something due. */
    public static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(800);

    private static final Poller POLLER = new Poller("larchmq-flush-poller", LOOK_NANOS);
    /** The time between two writes while frames come in a dense stream. */
    private static final long GATHER_NANOS = TimeUnit.MICROSECONDS.toNanos(400);
    /** A stream is dense while its frames follow each other within this time, on average. */
    private static final long DENSE_NANOS = TimeUnit.MICROSECONDS.toNanos(25);

    private final Outbound outbound;
    private final String name;
    private final Clock clock;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private final Poller.Registration polling;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile Thread thread;
    private volatile boolean parked;
    private volatile boolean isWatchDue;
    private volatile boolean stopped;
    private volatile boolean woken;
    private volatile boolean gathering;
    /** Calls of {@link #writeSoon}. An estimate: threads count without a lock. */
    private int asked;

    private int askedBefore;
    private long askedBeforeNanos;

    /** Has something to do at a certain time. */
    public interface Watch {
        /** The result of {@link #nanosUntilDue} when nothing is pending. */
        long NOTHING = Poller.NOTHING;

        /** Returns the time until work is due, or {@link #NOTHING}. Must not wait: one thread asks for all connections. */
        long nanosUntilDue(long nowNanos);

        /** Does the work, in the flusher's thread. Is called again while the work stays due. */
        void doDue();
    }

    Flusher(Outbound outbound, String name, Clock clock) {
        this.clock = clock;
        this.outbound = outbound;
        this.name = name;
        polling = POLLER.registration(wasActivated -> wakeIfDue());
    }

    public void watch(Watch watch) {
        watches.add(watch);
    }

    public void unwatch(Watch watch) {
        watches.remove(watch);
    }

    /** Makes what is pending leave soon. */
    void wake() {
        woken = true;
        Thread running = thread;
        if (running == null) running = start();
        if (parked && running != null) {
            parked = false;
            LockSupport.unpark(running);
        }
    }

    /**
     * Makes frames leave soon that no thread waits for. In a dense stream the thread comes by itself in a moment, because it would
     * otherwise be woken every few messages, for writes that are small.
     */
    void writeSoon() {
        asked++;
        if (!gathering) wake();
    }

    private void judgeStream() {
        long now = clock.nanoTime();
        long nanos = now - askedBeforeNanos;
        if (nanos < GATHER_NANOS) return;
        int askedNow = asked;
        gathering = (askedNow - askedBefore) * DENSE_NANOS > nanos; // what comes meanwhile is seen before the park
        askedBefore = askedNow;
        askedBeforeNanos = now;
    }

    /** Has the watches polled, since one has something pending. Costs little while they are polled already. */
    public void activate() {
        if (thread == null) start(); // the poller must not wait for that
        polling.activate();
    }

    /** Returns nanoseconds until the next look. In the poller's thread. */
    private long wakeIfDue() {
        long untilDue = Watch.NOTHING;
        try {
            long now = clock.nanoTime();
            for (Watch watch : watches) untilDue = Math.min(untilDue, watch.nanosUntilDue(now));
        } catch (RuntimeException | Error e) { // the flusher's thread asks again, so that only this connection fails
            untilDue = 0;
        }
        if (untilDue <= 0) {
            isWatchDue = true;
            wake();
        }
        return untilDue;
    }

    private Thread start() {
        lock.lock();
        try {
            if (thread == null && !stopped) {
                polling.open();
                Thread made = Threads.daemon(this::run, name + "-flusher");
                made.start(); // may fail; the next one tries again
                thread = made;
            }
            return thread;
        } finally {
            lock.unlock();
        }
    }

    void stop() {
        lock.lock();
        try {
            stopped = true;
            polling.close();
            LockSupport.unpark(thread);
        } finally {
            lock.unlock();
        }
    }

    Thread thread() {
        return thread;
    }

    private void run() {
        try {
            work();
        } catch (Throwable e) { // top of the thread: nothing would leave any more
            outbound.failed(e);
        }
    }

    private void work() {
        while (!stopped) {
            woken = false;
            judgeStream();
            outbound.flush();
            if (isWatchDue) doDue();
            park();
        }
    }

    private void doDue() {
        isWatchDue = false;
        long now = clock.nanoTime();
        for (Watch watch : watches) if (watch.nanosUntilDue(now) <= 0) watch.doDue();
    }

    private void park() {
        parked = true;
        if (woken || stopped || !gathering && outbound.hasPending()) {
            parked = false;
            return;
        }
        if (gathering) LockSupport.parkNanos(this, GATHER_NANOS);
        else LockSupport.park(this);
        parked = false;
    }
}

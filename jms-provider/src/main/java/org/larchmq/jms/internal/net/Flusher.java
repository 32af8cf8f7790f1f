package org.larchmq.jms.internal.net;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.larchmq.jms.internal.time.Clock;

/**
 * A connection's helper thread. It writes what no other thread waits for, and sends acknowledgements that would
 * otherwise wait until a slow listener returns. It is started when it is first needed and parked while there is nothing
 * to do. Under load it finds the next frames pending after each write, so that no thread has to wake it.
 */
public final class Flusher {
    /** The time between two looks at the watches, and so the longest delay until the thread notices something due. */
    public static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(800);

    private static final long SHORTEST_PARK_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    /** Looks without work after which the thread sleeps. Few, since each costs as much as waking it, for every connection. */
    private static final int IDLE_LOOKS = 4;
    /** The time between two writes while frames come in a dense stream. */
    private static final long GATHER_NANOS = TimeUnit.MICROSECONDS.toNanos(400);
    /** A stream is dense while its frames follow each other within this time, on average. */
    private static final long DENSE_NANOS = TimeUnit.MICROSECONDS.toNanos(25);

    private final Outbound outbound;
    private final String name;
    private final Clock clock;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private volatile Thread thread;
    private volatile boolean parked;
    private volatile boolean looking;
    private volatile boolean activatedSinceLook;
    private volatile boolean stopped;
    private volatile boolean woken;
    private volatile boolean gathering;
    /** Calls of {@link #writeSoon}. An estimate: threads count without a lock. */
    private int asked;

    private int askedBefore;
    private long askedBeforeNanos;

    /** Has something to do at a certain time. */
    @FunctionalInterface
    public interface Watch {
        /** The result of {@link #doDue} when nothing is pending. */
        long NOTHING = Long.MAX_VALUE;

        /**
         * Does what is due. The flusher's thread calls this when the time is over that the last call returned, and
         * every {@link Flusher#LOOK_NANOS} while any watch has something pending.
         *
         * @return nanoseconds until the next work is due, or {@link #NOTHING}
         */
        long doDue(long nowNanos);
    }

    Flusher(Outbound outbound, String name, Clock clock) {
        this.clock = clock;
        this.outbound = outbound;
        this.name = name;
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

    /** Makes the thread look at the watches, since one has something pending. Costs little while it does so already. */
    public void activate() {
        if (!activatedSinceLook) activatedSinceLook = true;
        if (looking) return;
        looking = true;
        wake();
    }

    private synchronized Thread start() {
        if (thread == null && !stopped) {
            Thread made = Threads.daemon(this::run, name + "-flusher");
            made.start(); // may fail; the next one tries again
            thread = made;
        }
        return thread;
    }

    synchronized void stop() {
        stopped = true;
        LockSupport.unpark(thread);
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
        int idle = 0;
        while (!stopped) {
            woken = false;
            judgeStream();
            outbound.flush();
            long parkNanos = LOOK_NANOS;
            if (looking) {
                long untilDue = look();
                idle = untilDue == Watch.NOTHING && !activatedSinceLook ? idle + 1 : 0;
                activatedSinceLook = false;
                if (idle > IDLE_LOOKS) {
                    idle = 0;
                    looking = false;
                    untilDue = look();
                    if (untilDue != Watch.NOTHING) looking = true; // became pending while it was being switched off
                }
                parkNanos = Math.max(SHORTEST_PARK_NANOS, Math.min(LOOK_NANOS, untilDue));
            }
            park(parkNanos);
        }
    }

    /** Nanoseconds until the first watch has something due. */
    private long look() {
        long now = clock.nanoTime();
        long untilDue = Watch.NOTHING;
        for (Watch watch : watches) untilDue = Math.min(untilDue, watch.doDue(now));
        return untilDue;
    }

    private void park(long nanos) {
        parked = true;
        if (woken || stopped || !gathering && outbound.hasPending()) {
            parked = false;
            return;
        }
        if (gathering) LockSupport.parkNanos(this, Math.min(nanos, GATHER_NANOS));
        else if (looking) LockSupport.parkNanos(this, nanos);
        else LockSupport.park(this);
        parked = false;
    }
}

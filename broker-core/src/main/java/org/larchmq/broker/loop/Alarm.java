package org.larchmq.broker.loop;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs a task once, at the earliest of the times that were asked for. Later times are forgotten, so the task asks again if it
 * has more to do. Shard thread only.
 */
public final class Alarm {
    private final ShardLoop loop;
    private final LongSupplier nanoTime;
    private final long leastGainNanos;
    private final Runnable task;
    private boolean isSet;
    private long ringsAtNanos;
    private long newest;

    /** @param leastGainMillis how much earlier a time must be to replace the one that is set; each takes a timer of the loop */
    public Alarm(ShardLoop loop, LongSupplier nanoTime, long leastGainMillis, Runnable task) {
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.leastGainNanos = Math.max(1, TimeUnit.MILLISECONDS.toNanos(leastGainMillis));
        this.task = task;
    }

    /** Sets the alarm, unless it rings soon enough already. The task never runs inside this call. */
    public void ringWithin(long millis) {
        long atNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
        if (isSet && ringsAtNanos - atNanos < leastGainNanos) return;
        isSet = true;
        ringsAtNanos = atNanos;
        long timer = ++newest;
        if (millis == 0) loop.execute(() -> ring(timer));
        else loop.executeLater(() -> ring(timer), millis);
    }

    private void ring(long timer) {
        if (timer != newest) return; // the loop cannot cancel a timer that was replaced
        isSet = false;
        task.run();
    }
}

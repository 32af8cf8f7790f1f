package org.larchmq.jms.internal.net;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs short tasks at their time, in one thread for all connections of this JVM, which ends when there are no tasks.
 */
public final class SharedTimer {
    private static final ScheduledThreadPoolExecutor TIMER = timer();
    private static final Sweeps SWEEPS = new Sweeps((intervalMillis, task) ->
            TIMER.scheduleWithFixedDelay(task, intervalMillis, intervalMillis, TimeUnit.MILLISECONDS));

    private SharedTimer() {}

    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer =
                new ScheduledThreadPoolExecutor(1, task -> Threads.daemon(task, "larchmq-timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    static Future<?> once(int delayMillis, Runnable task) {
        return TIMER.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Runs a task once, after a delay. It must not wait for the network or the application. */
    public static void runLater(int delayMillis, Runnable task) {
        once(delayMillis, task);
    }

    /** Repeats a task. Its first run comes after an interval or earlier. */
    static Sweeps.Check every(int intervalMillis, Runnable task) {
        return SWEEPS.add(intervalMillis, task);
    }
}

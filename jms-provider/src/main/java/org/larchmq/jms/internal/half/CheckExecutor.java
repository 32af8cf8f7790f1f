package org.larchmq.jms.internal.half;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.jms.internal.net.Threads;

/** Creates the bounded thread pools that call transaction listeners. Idle threads exit, so a pool needs no shutdown. */
@NullMarked
final class CheckExecutor {
    /** Below the usual size of a JDBC pool, so that blocked checks leave connections for the application. */
    private static final int MAX_THREADS = 8;

    private static final int MAX_QUEUED = 1000;
    private static final long IDLE_MILLIS = 100;

    private CheckExecutor() {}

    static Executor create(String threadName) {
        var pool = new ThreadPoolExecutor(
                MAX_THREADS,
                MAX_THREADS,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED),
                task -> Threads.forApplication(task, threadName, CheckExecutor.class.getClassLoader()));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}

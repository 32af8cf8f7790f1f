package org.larchmq.server.monitor;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A result that serves all callers of one second, so that those without a login cannot keep the broker busy. Any thread. */
public final class Shared<T> {
    private final Callable<T> source;
    private FutureTask<T> latest; // guarded by this, as is the next
    private long latestNanos;

    public Shared(Callable<T> source) {
        this.source = source;
    }

    /** @throws AdminException when the result fails or takes too long */
    public T get() {
        FutureTask<T> task = task();
        task.run(); // does nothing when another caller was first
        return Node.await(task);
    }

    private synchronized FutureTask<T> task() {
        if (latest == null || latest.isDone() && System.nanoTime() - latestNanos > TimeUnit.SECONDS.toNanos(1)) {
            latest = new FutureTask<>(source);
            latestNanos = System.nanoTime();
        }
        return latest;
    }
}

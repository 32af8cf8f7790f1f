package org.larchmq.broker;

import java.util.concurrent.atomic.AtomicReference;

/** Keeps interrupts away from work on files: java.nio closes the file that an interrupted thread uses. */
final class Uninterrupted {
    private Uninterrupted() {}

    /** Runs a task on a new thread, waits for its end and throws what it has thrown. An interrupted caller stays so. */
    static void run(String threadName, Runnable task) {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread thread = new Thread(task, threadName);
        thread.setUncaughtExceptionHandler((failed, thrown) -> failure.set(thrown));
        thread.start();
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) Thread.currentThread().interrupt();
        if (failure.get() instanceof Error error) throw error;
        if (failure.get() instanceof RuntimeException exception) throw exception;
    }
}

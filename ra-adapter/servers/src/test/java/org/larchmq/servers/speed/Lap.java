package org.larchmq.servers.speed;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Lets the beans begin together, and counts the messages whose transactions are committed. Safe from any thread. */
public final class Lap {
    private static final int SECONDS = 240;

    private final CountDownLatch begin = new CountDownLatch(1);
    private final CountDownLatch left;
    private final int workMillis;

    Lap(int messages, int workMillis) {
        this.workMillis = workMillis;
        left = new CountDownLatch(messages);
    }

    void awaitBegin() throws InterruptedException {
        begin.await(SECONDS, TimeUnit.SECONDS);
    }

    /** Waits as a bean does that calls another service. */
    void work() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(workMillis);
    }

    void committed() {
        left.countDown();
    }

    /** Returns how long it took until all were committed. */
    long nanos() throws InterruptedException {
        long start = System.nanoTime();
        begin.countDown();
        if (!left.await(SECONDS, TimeUnit.SECONDS)) throw new IllegalStateException(left.getCount() + " are missing");
        return System.nanoTime() - start;
    }
}

package org.larchmq.protocol.amqp;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Joins several callbacks into one. */
@NullMarked
final class Countdown implements Runnable {
    private final Runnable done;
    private int left;

    private Countdown(int count, Runnable done) {
        this.left = count;
        this.done = done;
    }

    /** Starts a step for each item, and runs a task when all of them have called back, which may be within the call. */
    static <T> void afterAll(List<T> items, BiConsumer<T, Runnable> step, Runnable done) {
        var countdown = new Countdown(items.size() + 1, done);
        for (T item : items) step.accept(item, countdown);
        countdown.run();
    }

    @Override
    public void run() {
        if (--left == 0) done.run();
    }
}

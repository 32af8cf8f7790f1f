package org.larchmq.protocol.rocketmq.client;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;

/** Runs a task once several requests to the broker are answered, whatever their answers are. */
@NullMarked
public final class Countdown {
    private final Runnable done;
    private int pending = 1;

    public Countdown(Runnable done) {
        this.done = done;
    }

    /** Returns the callback for one more request. */
    public Consumer<Answer> expect() {
        pending++;
        return answer -> countDown();
    }

    /** Call once, after the last {@link #expect}. */
    public void start() {
        countDown();
    }

    private void countDown() {
        if (--pending == 0) done.run();
    }
}

package org.larchmq.protocol.rocketmq.client;

import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.connection.EdgeConnection;

/** Runs a task once several requests to the broker are answered, or before one slow answer makes the client time out. */
@NullMarked
public final class Countdown {
    /** The clients' default timeout is 3 s. */
    private static final long MAX_WAIT_MILLIS = 2_000;

    private final Runnable done;
    private @Nullable Future<?> timeout;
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
    public void start(EdgeConnection connection) {
        if (pending > 1) timeout = connection.schedule(this::finish, MAX_WAIT_MILLIS);
        countDown();
    }

    private void countDown() {
        if (--pending == 0) finish();
    }

    private void finish() {
        pending = 0; // later answers count below zero
        if (timeout != null) timeout.cancel(false);
        done.run();
    }
}

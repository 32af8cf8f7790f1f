package org.larchmq.broker.position;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Client;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;

/** A request that may take several steps, or wait. It is answered once. */
@NullMarked
final class PendingRequest {
    /** One step of a request. A {@link ProtocolException} refuses it. */
    interface Step {
        void run(PendingRequest request);
    }

    private final Foundation shard;
    private final Client client;
    private final int requestId;
    private final long startedNanos;
    private Runnable finished;
    private UnaryOperator<Answer> filter = UnaryOperator.identity();
    private boolean isFinished;

    /** @param requestId 0 if the client wants no answer */
    PendingRequest(Foundation shard, Client client, int requestId, Runnable finished) {
        this.shard = shard;
        this.client = client;
        this.requestId = requestId;
        this.finished = finished;
        this.startedNanos = shard.clock().nanoTime();
    }

    Client client() {
        return client;
    }

    boolean wantsAnswer() {
        return requestId != 0;
    }

    long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(shard.clock().nanoTime() - startedNanos);
    }

    /** Adds a task that runs when the request's work is done or refused. */
    void whenFinished(Runnable task) {
        Runnable earlier = finished;
        finished = () -> {
            earlier.run();
            task.run();
        };
    }

    /** Has the answer pass through a function when it is sent. */
    void filterAnswer(UnaryOperator<Answer> function) {
        UnaryOperator<Answer> earlier = filter;
        filter = answer -> function.apply(earlier.apply(answer));
    }

    void run(Step step) {
        if (isFinished) return;
        try {
            step.run(this);
        } catch (ProtocolException e) {
            answer(new Answer.Refused(e.code(), e.getMessage()));
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e;
            answer(new Answer.Refused(ErrorCode.DISK_FULL, e.getMessage()));
        }
    }

    /** Runs a step in a later cycle. */
    void runLater(Step step) {
        shard.cycle().later(() -> run(step));
    }

    void runAfter(long delayMillis, Step step) {
        shard.cycle().runLater(delayMillis, () -> run(step));
    }

    void answer(Answer answer) {
        send(answer);
        finish();
    }

    void answerWhenCommitted(Answer answer) {
        if (wantsAnswer()) shard.cycle().whenCommitted(client.output(), () -> send(answer));
        finish();
    }

    private void send(Answer answer) {
        if (wantsAnswer() && !client.hasEnded()) client.output().answered(requestId, filter.apply(answer));
    }

    private void finish() {
        isFinished = true;
        finished.run();
        shard.cycle().schedule();
    }
}

package org.larchmq.protocol.routing;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.Commit;

/**
 * Keeps a session's commits to each queue in order, although the first may have to be repeated after its group is defined.
 *
 * <p>A shard cannot ask for that definition in a commit without an answer, but an answer costs a flush. Such a commit is therefore
 * sent without an answer only if one to its queue has recently succeeded.
 */
@NullMarked
final class CommitOrder {
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(String topic, String group, int queue) {}

    private record Waiting(Commit commit, boolean wantsAnswer, Consumer<Answer> done) {}

    private final BiConsumer<PositionRequest, Consumer<Answer>> withAnswer;
    private final Consumer<PositionRequest> withoutAnswer;
    /** The commits behind a first one that is under way. */
    private final Map<Key, ArrayDeque<Waiting>> waiting = new HashMap<>();

    /** The queues whose last answer was a success. */
    private final Map<Key, Long> checkedNanos = new HashMap<>();

    private final Executor later;

    CommitOrder(
            BiConsumer<PositionRequest, Consumer<Answer>> withAnswer,
            Consumer<PositionRequest> withoutAnswer,
            Executor later) {
        this.withAnswer = withAnswer;
        this.withoutAnswer = withoutAnswer;
        this.later = later;
    }

    /** @param done also runs if no answer is wanted */
    void add(Commit commit, boolean wantsAnswer, Consumer<Answer> done) {
        if (checkedNanos.size() > PositionRequest.MAX_READ_QUEUES) checkedNanos.clear();
        Key key = new Key(commit.topic(), commit.group(), commit.queue());
        boolean isBusy = waiting.containsKey(key);
        ArrayDeque<Waiting> queue = waiting.computeIfAbsent(key, absent -> new ArrayDeque<>(1));
        queue.add(new Waiting(commit, wantsAnswer, done));
        if (!isBusy) send(key, queue);
    }

    /** Sends the last offsets of a client that disconnects without waiting for them. */
    void flush() {
        for (ArrayDeque<Waiting> queue : List.copyOf(waiting.values())) {
            while (!queue.isEmpty()) withoutAnswer.accept(queue.remove().commit);
        }
    }

    private void send(Key key, ArrayDeque<Waiting> queue) {
        while (!queue.isEmpty()) {
            Waiting next = queue.remove();
            Long checked = checkedNanos.get(key);
            if (checked == null) {
                ask(key, next, () -> later.execute(() -> send(key, queue)));
                return;
            }
            if (next.wantsAnswer || System.nanoTime() - checked > RECENT_NANOS) {
                checkedNanos.put(key, System.nanoTime());
                ask(key, next, () -> {});
            } else {
                withoutAnswer.accept(next.commit);
                next.done.accept(Answer.DONE);
            }
        }
        waiting.remove(key);
    }

    private void ask(Key key, Waiting next, Runnable then) {
        withAnswer.accept(next.commit, answer -> {
            if (answer instanceof Answer.Refused) checkedNanos.remove(key);
            else checkedNanos.put(key, System.nanoTime());
            then.run();
            next.done.accept(answer);
        });
    }
}

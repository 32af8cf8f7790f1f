package org.larchmq.protocol.rocketmq.remoting;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;

/** One queue of a {@link TopicConsumer}: its offsets, its uncommitted deliveries, and at most one waiting pull. */
@NullMarked
final class PullQueue {
    private static final int MAX_RESPONSE_BYTES = 256 << 10;
    /** Between pulls a client commits only every 5 s. Ending a pull early gets the offset sooner, so a failover repeats less. */
    private static final long COMMIT_POLL_MILLIS = 500;
    /** A pull that does not block normally ends much sooner, when the subscription is drained. */
    private static final long DRAIN_TIMEOUT_MILLIS = 2_000;

    record Buffered(Retries.Delivered message, ByteBuffer encoded) {}

    private record Sent(long offset, Retries.Delivered message) {}

    private record Waiting(Pull pull, Response response, Future<?> timeout) {}

    private final Retries retries;
    private final Consumer<Buffered> removedFromBuffer;
    private final ArrayDeque<Buffered> buffer = new ArrayDeque<>(0);
    private final ArrayDeque<Sent> uncommitted = new ArrayDeque<>(0);
    private @Nullable Waiting waiting;
    private long committedOffset;
    private long nextOffset;

    PullQueue(Retries retries, Consumer<Buffered> removedFromBuffer) {
        this.retries = retries;
        this.removedFromBuffer = removedFromBuffer;
    }

    ArrayDeque<Buffered> buffer() {
        return buffer;
    }

    long committedOffset() {
        return committedOffset;
    }

    /** An offset beyond the deliveries is from another numbering, and says nothing about them. */
    void commit(long offset) {
        if (offset <= committedOffset || offset > nextOffset) return;
        committedOffset = offset;
        while (!uncommitted.isEmpty() && uncommitted.getFirst().offset < offset)
            retries.forget(uncommitted.removeFirst().message).acknowledge();
    }

    /** Answers a pull for messages that are already acknowledged. */
    boolean redirectIfCommitted(Pull pull, Response response) {
        if (pull.offset() >= committedOffset) return false;
        response.send(
                ResponseCode.PULL_OFFSET_MOVED,
                "committed messages cannot be pulled again; replay them with `larchmq seek`",
                header(committedOffset),
                List.of());
        return true;
    }

    /** Continues the numbering at an offset. Returns true if deliveries from there on were requeued, as after a lost response. */
    boolean moveTo(long offset) {
        nextOffset = offset;
        if (uncommitted.isEmpty() || uncommitted.getLast().offset < offset) return false;
        releaseFrom(offset);
        return true;
    }

    private void releaseFrom(long offset) {
        while (!buffer.isEmpty()) {
            removedFromBuffer.accept(buffer.getLast());
            buffer.removeLast().message.delivery().release();
        }
        while (!uncommitted.isEmpty() && uncommitted.getLast().offset >= offset)
            retries.forget(uncommitted.removeLast().message).release();
    }

    long waitMillis(Pull pull) {
        if (pull.suspendMillis() == 0) return DRAIN_TIMEOUT_MILLIS;
        return uncommitted.isEmpty() || pull.filter() != null
                ? pull.suspendMillis()
                : Math.min(COMMIT_POLL_MILLIS, pull.suspendMillis());
    }

    void await(Pull pull, Response response, Future<?> timeout) {
        waiting = new Waiting(pull, response, timeout);
    }

    int wantedMessages() {
        return waiting == null ? 0 : waiting.pull.maxMessages();
    }

    boolean hasNonBlockingPull() {
        return waiting != null && waiting.pull.suspendMillis() == 0;
    }

    /** Answers the waiting pull, if there is one and the source has a message. */
    void respondFrom(ArrayDeque<Buffered> source) {
        if (waiting == null || source.isEmpty()) return;
        List<ByteBuffer> body = new ArrayList<>();
        for (int sizeBytes = 0;
                !source.isEmpty() && body.size() < wantedMessages() && sizeBytes < MAX_RESPONSE_BYTES; ) {
            Buffered next = source.removeFirst();
            removedFromBuffer.accept(next);
            retries.remember(next.message);
            body.add(next.encoded.putLong(RemotingMessages.QUEUE_OFFSET_AT, nextOffset));
            uncommitted.add(new Sent(nextOffset++, next.message));
            sizeBytes += next.encoded.remaining();
        }
        respond(ResponseCode.SUCCESS, body);
    }

    void respondEmpty() {
        respond(ResponseCode.PULL_NOT_FOUND, List.of());
    }

    /** After an error the client pauses. Otherwise it would pull again on a closing connection, and wait for its timeout. */
    void respondUnavailable() {
        respond(ResponseCode.SERVICE_NOT_AVAILABLE, List.of());
    }

    private void respond(int code, List<ByteBuffer> body) {
        Waiting answered = waiting;
        if (answered == null) return;
        waiting = null;
        answered.timeout.cancel(false);
        answered.response.send(code, "", header(nextOffset), body);
    }

    private Map<String, ?> header(long nextBeginOffset) {
        return Map.of(
                "nextBeginOffset",
                nextBeginOffset,
                "minOffset",
                0,
                "maxOffset",
                nextOffset + buffer.size(),
                "suggestWhichBrokerId",
                0);
    }

    /** Drops all deliveries, after the consumer was closed. The numbering continues. */
    void reset() {
        releaseFrom(0);
        respondEmpty();
    }
}

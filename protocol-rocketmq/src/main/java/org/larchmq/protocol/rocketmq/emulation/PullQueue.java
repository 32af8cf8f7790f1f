package org.larchmq.protocol.rocketmq.emulation;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.rocketmq.client.Pull;
import org.larchmq.protocol.rocketmq.client.PullReply;

/** One queue of a {@link TopicConsumer}: its offsets, its uncommitted deliveries, and at most one waiting pull. */
@NullMarked
final class PullQueue {
    private static final int MAX_RESPONSE_BYTES = 256 << 10;
    /** A pull that does not block normally ends much sooner, when the subscription is drained. */
    private static final long DRAIN_TIMEOUT_MILLIS = 2_000;
    /** A client commits each of its queues every 5 s, also while it does not pull. */
    private static final int ABANDONED_SWEEPS = 3;

    record Buffered(Retries.Delivered message, ByteBuffer encoded) {}

    private record Sent(long offset, Retries.Delivered message) {}

    private record Waiting(Pull pull, PullReply response, Future<?> timeout) {}

    private final Retries retries;
    private final Consumer<Buffered> removedFromBuffer;
    private final ArrayDeque<Buffered> buffer = new ArrayDeque<>(0);
    private final ArrayDeque<Sent> uncommitted = new ArrayDeque<>(0);
    private @Nullable Waiting waiting;
    private long committedOffset;
    private long nextOffset;
    /** The sweeps since the client last pulled or committed. */
    private int idleSweeps = ABANDONED_SWEEPS;

    PullQueue(Retries retries, Consumer<Buffered> removedFromBuffer) {
        this.retries = retries;
        this.removedFromBuffer = removedFromBuffer;
    }

    ArrayDeque<Buffered> buffer() {
        return buffer;
    }

    boolean hasUncommitted() {
        return !uncommitted.isEmpty();
    }

    boolean holdsDeliveries() {
        return hasUncommitted() || !buffer.isEmpty();
    }

    /** Whether the client has never used the queue, or has given it to another member of its group. */
    boolean isAbandoned() {
        return idleSweeps >= ABANDONED_SWEEPS;
    }

    void countSweep() {
        if (waiting == null && !isAbandoned()) idleSweeps++;
    }

    long committedOffset() {
        return committedOffset;
    }

    /** An offset beyond the deliveries is from another numbering, and says nothing about them. */
    void commit(long offset) {
        idleSweeps = 0;
        if (offset <= committedOffset || offset > nextOffset) return;
        committedOffset = offset;
        while (!uncommitted.isEmpty() && uncommitted.getFirst().offset < offset)
            retries.committed(uncommitted.removeFirst().message);
    }

    /** Answers a pull for messages that are already acknowledged. */
    boolean redirectIfCommitted(Pull pull, PullReply response) {
        if (pull.offset() >= committedOffset) return false;
        response.pulled(PullReply.Status.OFFSET_MOVED, committedOffset, 0, nextOffset + buffer.size(), List.of());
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
        return pull.waitMillis(hasUncommitted() && pull.filter() == null);
    }

    void await(Pull pull, PullReply response, Future<?> timeout) {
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
            body.add(next.encoded.putLong(DeliveryEncoder.QUEUE_OFFSET_AT, nextOffset));
            uncommitted.add(new Sent(nextOffset++, next.message));
            sizeBytes += next.encoded.remaining();
        }
        respond(PullReply.Status.FOUND, body);
    }

    void respondEmpty() {
        respond(PullReply.Status.NO_NEW_MESSAGE, List.of());
    }

    void respondUnavailable() {
        respond(PullReply.Status.UNAVAILABLE, List.of());
    }

    private void respond(PullReply.Status status, List<ByteBuffer> body) {
        Waiting answered = waiting;
        if (answered == null) return;
        waiting = null;
        answered.timeout.cancel(false);
        answered.response.pulled(status, nextOffset, 0, nextOffset + buffer.size(), body);
    }

    /** Drops all deliveries, after the consumer was closed. The numbering continues. */
    void reset() {
        releaseFrom(0);
        respondEmpty();
    }
}

package org.larchmq.protocol.rocketmq.client;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.protocol.connection.DetachableSession;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.session.EdgeDelivery;

/** Serves the long polls of one client for one group and topic. The consumer has credit only while a poll waits. */
@NullMarked
final class Receiver implements Subscriber.Listener {
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private static final class Poll {
        final ReceiveRequest request;
        final ReceiveReply reply;
        final List<Long> numbers = new ArrayList<>();

        @Nullable
        Future<?> timeout;

        long sizeBytes;

        Poll(ReceiveRequest request, ReceiveReply reply) {
            this.request = request;
            this.reply = reply;
        }
    }

    private final DetachableSession host;
    private final Executor beforeFlush;
    private final Receipts receipts;
    private final Subscriber subscriber;
    private final ArrayDeque<Poll> polls = new ArrayDeque<>(1);
    private String lastAttemptId = "";
    private List<Long> lastNumbers = List.of();
    private int credit;

    Receiver(
            DetachableSession host,
            Executor beforeFlush,
            Receipts receipts,
            Function<Subscriber.Listener, Subscriber> subscribers) {
        this.host = host;
        this.beforeFlush = beforeFlush;
        this.receipts = receipts;
        this.subscriber = subscribers.apply(this);
    }

    Subscriber subscriber() {
        return subscriber;
    }

    void poll(ReceiveRequest request, ReceiveReply reply) {
        if (!lastAttemptId.isEmpty() && lastAttemptId.equals(request.attemptId())) lastNumbers.forEach(receipts::lost);
        Poll poll = new Poll(request, reply);
        polls.add(poll);
        poll.timeout = host.schedule(() -> complete(poll), request.pollingMillis());
        credit += request.batchSize();
        subscriber.setCredit(credit);
        reply.onCancel(() -> {
            complete(poll);
            poll.numbers.forEach(receipts::lost);
        });
    }

    @Override
    public boolean hasRoom() {
        return !polls.isEmpty();
    }

    @Override
    public void deliver(EdgeDelivery delivery, RocketMessage message) {
        Poll poll = polls.getFirst();
        long sizeBytes = message.heapBytes();
        if (!poll.numbers.isEmpty() && poll.sizeBytes + sizeBytes > RocketMessage.MAX_BODY_BYTES) {
            delivery.release(); // it would overfill a remoting frame
            complete(poll);
            return;
        }
        poll.reply.add(receipts.nextHandle(), positionOf(delivery), delivery.deliveryCount(), message);
        if (poll.numbers.isEmpty()) beforeFlush.execute(() -> complete(poll));
        poll.numbers.add(receipts.add(delivery, poll.request));
        poll.sizeBytes += sizeBytes;
        credit--;
        if (poll.numbers.size() == poll.request.batchSize() || poll.sizeBytes >= MAX_BATCH_BYTES) complete(poll);
    }

    /** The protocols always have an offset, so the number of the delivery stands in for a missing one. */
    private static PositionAnswer.At positionOf(EdgeDelivery delivery) {
        PositionAnswer.At position = delivery.position();
        return position != null ? position : new PositionAnswer.At(0, delivery.sequence());
    }

    private void complete(Poll poll) {
        if (!polls.remove(poll)) return;
        requireNonNull(poll.timeout).cancel(false);
        credit -= poll.request.batchSize() - poll.numbers.size();
        subscriber.setCredit(credit);
        poll.reply.finish();
        lastAttemptId = poll.request.attemptId();
        lastNumbers = poll.numbers;
    }

    void cancelTimers() {
        polls.forEach(poll -> requireNonNull(poll.timeout).cancel(false));
    }

    @Override
    public void requeued() {
        while (!polls.isEmpty()) complete(polls.getFirst());
        receipts.dropRequeued();
    }
}

package org.larchmq.protocol.rocketmq.grpc;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.client.Subscriber;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.session.EdgeDelivery;

/** Serves the long polls of one client for one group and topic. The consumer has credit only while a poll waits. */
@NullMarked
final class Receiver implements Subscriber.Listener {
    private static final int RESPONSE_MESSAGE = 2;
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private static final class Poll {
        final ReceiveRequest request;
        final GrpcCall call;
        final List<String> handles = new ArrayList<>();

        @Nullable
        Future<?> timeout;

        long sizeBytes;

        Poll(ReceiveRequest request, GrpcCall call) {
            this.request = request;
            this.call = call;
        }
    }

    private final EdgeConnection connection;
    private final Executor beforeFlush;
    private final Receipts receipts;
    private final Subscriber subscriber;
    private final ArrayDeque<Poll> polls = new ArrayDeque<>(1);
    private @Nullable Poll lastAnswered;
    private int credit;

    Receiver(
            EdgeConnection connection,
            Executor beforeFlush,
            Receipts receipts,
            Function<Subscriber.Listener, Subscriber> subscribers) {
        this.connection = connection;
        this.beforeFlush = beforeFlush;
        this.receipts = receipts;
        this.subscriber = subscribers.apply(this);
    }

    Subscriber subscriber() {
        return subscriber;
    }

    void poll(ReceiveRequest request, GrpcCall call) {
        if (call.isOver()) return;
        if (lastAnswered != null
                && !request.attemptId().isEmpty()
                && request.attemptId().equals(lastAnswered.request.attemptId())) {
            lastAnswered.handles.forEach(receipts::lost);
        }
        Poll poll = new Poll(request, call);
        polls.add(poll);
        poll.timeout = connection.schedule(() -> complete(poll), request.pollingMillis());
        call.onCancel(() -> {
            complete(poll);
            poll.handles.forEach(receipts::lost);
        });
        credit += request.batchSize();
        subscriber.setCredit(credit);
    }

    @Override
    public boolean hasRoom() {
        return !polls.isEmpty();
    }

    @Override
    public void deliver(EdgeDelivery delivery, RocketMessage message) {
        Poll poll = polls.getFirst();
        ProtoWriter system = GrpcMessages.systemProperties(message);
        String handle = receipts.add(delivery, poll.request);
        system.string(GrpcMessages.RECEIPT_HANDLE, handle)
                .number(GrpcMessages.QUEUE_OFFSET, delivery.sequence())
                .millis(GrpcMessages.INVISIBLE_DURATION, poll.request.invisibleMillis())
                .number(GrpcMessages.DELIVERY_ATTEMPT, delivery.deliveryCount());
        if (poll.handles.isEmpty()) {
            poll.call.write(Status.OK.response());
            beforeFlush.execute(() -> complete(poll));
        }
        poll.handles.add(handle);
        poll.sizeBytes += message.body().remaining();
        credit--;
        poll.call.write(new ProtoWriter()
                .message(RESPONSE_MESSAGE, GrpcMessages.encode(poll.request.topic(), message, system)));
        if (poll.handles.size() == poll.request.batchSize() || poll.sizeBytes >= MAX_BATCH_BYTES) complete(poll);
    }

    private void complete(Poll poll) {
        if (!polls.remove(poll)) return;
        requireNonNull(poll.timeout).cancel(false);
        credit -= poll.request.batchSize() - poll.handles.size();
        subscriber.setCredit(credit);
        if (poll.handles.isEmpty()) poll.call.write(Status.MESSAGE_NOT_FOUND.response());
        poll.call.finish();
        lastAnswered = poll;
    }

    @Override
    public void requeued() {
        while (!polls.isEmpty()) complete(polls.getFirst());
    }
}

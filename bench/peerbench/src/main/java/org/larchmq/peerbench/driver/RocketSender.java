package org.larchmq.peerbench.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.jspecify.annotations.NullMarked;

/** RocketMQ has no transaction over several messages, so a batch stands in for it. */
@NullMarked
final class RocketSender implements Sender {
    private static final MessageQueueSelector BY_GROUP =
            (queues, message, group) -> queues.get(Math.floorMod(group.hashCode(), queues.size()));

    private final DefaultMQProducer producer;
    private final List<String> destinations;
    private final Style style;
    private final List<Message> batch = new ArrayList<>();
    private final Map<String, CompletableFuture<Void>> lastSendByGroup = new HashMap<>();

    RocketSender(DefaultMQProducer producer, List<String> destinations, Style style) {
        this.producer = producer;
        this.destinations = destinations;
        this.style = style;
    }

    static DefaultMQProducer alwaysCommitting() {
        TransactionMQProducer producer = new TransactionMQProducer();
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        return producer;
    }

    @Override
    public void send(Payload payload) throws Exception {
        if (style.needsCommit()) batch.add(message(payload));
        else if (style == Style.HALF) check(producer.sendMessageInTransaction(message(payload), payload));
        else check(producer.send(message(payload)));
    }

    @Override
    public void sendAsync(Payload payload, Completion completion) throws Exception {
        if (style == Style.ORDERED) sendInOrder(payload, completion);
        else producer.send(message(payload), new Callback(completion));
    }

    @Override
    public void commit() throws Exception {
        check(producer.send(batch));
        batch.clear();
    }

    @Override
    public void close() {
        producer.shutdown();
    }

    /** Asynchronous sends overtake each other in thread pools, so a group can have only one in flight. */
    private void sendInOrder(Payload payload, Completion completion) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Callback callback = new Callback(failure -> {
            completion.completed(failure);
            done.complete(null);
        });
        Runnable send = () -> {
            try {
                producer.send(message(payload), BY_GROUP, payload.key(), callback);
            } catch (Exception e) {
                callback.onException(e);
            }
        };
        CompletableFuture<Void> previous = lastSendByGroup.put(payload.key(), done);
        if (previous == null) send.run();
        else previous.thenRun(send);
    }

    private Message message(Payload payload) {
        Message message = new Message(destinations.get(payload.destination()), payload.body());
        if (style == Style.TAGGED) message.setTags(payload.key());
        if (style == Style.DELAYED) message.setDeliverTimeMs(System.currentTimeMillis() + payload.delayMillis());
        return message;
    }

    private static void check(SendResult result) throws IOException {
        if (result.getSendStatus() != SendStatus.SEND_OK) throw new IOException(result.toString());
    }

    private record Callback(Completion completion) implements SendCallback {
        @Override
        public void onSuccess(SendResult result) {
            completion.completed(
                    result.getSendStatus() == SendStatus.SEND_OK ? null : new IOException(result.toString()));
        }

        @Override
        public void onException(Throwable failure) {
            completion.completed(failure);
        }
    }
}

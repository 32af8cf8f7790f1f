package org.larchmq.peerbench.driver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.jspecify.annotations.NullMarked;

/** RocketMQ's gRPC SDK. A queue is a topic with one consumer group; each subscriber of a topic has a group of its own. */
@NullMarked
record RocketGrpcDriver(String endpoint, String nameServer, Style style, boolean topic) implements Driver {
    private static final ClientServiceProvider SDK = ClientServiceProvider.loadService();
    /** The SDK has neither batches nor immediate redelivery, and its asynchronous sends overtake each other. */
    private static final Set<Style> UNSUPPORTED = Set.of(Style.TRANSACTED, Style.BATCH, Style.FAILING, Style.ORDERED);

    RocketGrpcDriver {
        if (UNSUPPORTED.contains(style)) throw new UnsupportedStyleException(style);
    }

    /** Only the remoting protocol can create topics and groups. */
    @Override
    public void create(List<String> destinations, int partitions) throws Exception {
        new RocketDriver(nameServer, style, topic).create(destinations, partitions);
    }

    @Override
    public Sender sender(List<String> destinations) throws ClientException {
        Producer producer = SDK.newProducerBuilder()
                .setClientConfiguration(configuration())
                .setTopics(destinations.toArray(String[]::new))
                .setMaxAttempts(1)
                .setTransactionChecker(message -> TransactionResolution.COMMIT)
                .build();
        return new GrpcSender(producer, destinations, style);
    }

    @Override
    public AutoCloseable consume(List<String> destinations, Consumer<byte[]> listener) throws Exception {
        String group = "g-" + (topic ? UUID.randomUUID() : destinations.get(0));
        new RocketDriver(nameServer, style, topic).createGroup(group);
        FilterExpression filter = new FilterExpression(style == Style.TAGGED ? SELECTED_TAG : "*");
        return SDK.newPushConsumerBuilder()
                .setClientConfiguration(configuration())
                .setConsumerGroup(group)
                .setSubscriptionExpressions(
                        destinations.stream().collect(Collectors.toMap(name -> name, name -> filter)))
                .setMessageListener(message -> {
                    ByteBuffer body = message.getBody();
                    byte[] bytes = new byte[body.remaining()];
                    body.get(bytes);
                    listener.accept(bytes);
                    return ConsumeResult.SUCCESS;
                })
                .build();
    }

    private ClientConfiguration configuration() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(Duration.ofSeconds(20))
                .build();
    }

    private record GrpcSender(Producer producer, List<String> destinations, Style style) implements Sender {
        @Override
        public void send(Payload payload) throws ClientException {
            if (style == Style.HALF) {
                Transaction transaction = producer.beginTransaction();
                producer.send(message(payload), transaction);
                transaction.commit();
            } else {
                producer.send(message(payload));
            }
        }

        @Override
        public void sendAsync(Payload payload, Completion completion) {
            producer.sendAsync(message(payload)).whenComplete((receipt, failure) -> completion.completed(failure));
        }

        @Override
        public void commit() {
            throw new UnsupportedStyleException(style);
        }

        @Override
        public void close() throws IOException {
            producer.close();
        }

        private Message message(Payload payload) {
            MessageBuilder message = SDK.newMessageBuilder()
                    .setTopic(destinations.get(payload.destination()))
                    .setBody(payload.body());
            if (style == Style.TAGGED) message.setTag(payload.key());
            if (style == Style.DELAYED)
                message.setDeliveryTimestamp(System.currentTimeMillis() + payload.delayMillis());
            return message.build();
        }
    }
}

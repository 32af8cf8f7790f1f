import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/** What applications do with rocketmq-client-java. With the argument "load", it reports its traffic instead. */
public final class GrpcCheck extends Scenarios {
    private static final ClientServiceProvider SDK = ClientServiceProvider.loadService();
    private static final ClientConfiguration CONFIGURATION = configuration(SECRET_KEY);
    private static final Duration LONG = Duration.ofMinutes(5);

    private final Producer producer = SDK.newProducerBuilder()
            .setClientConfiguration(CONFIGURATION)
            .setTopics("load")
            .setTransactionChecker(message ->
                    text(message).endsWith("rollback") ? TransactionResolution.ROLLBACK : TransactionResolution.COMMIT)
            .build();

    GrpcCheck() throws Exception {}

    public static void main(String[] arguments) throws Exception {
        GrpcCheck check = new GrpcCheck();
        if (arguments.length > 0) check.load();
        else
            check.add("retries", check::retries)
                    .add("fifo", check::fifo)
                    .add("roundTrip", check::roundTrip)
                    .add("invisibility", check::invisibility)
                    .add("filters", check::filters)
                    .add("delays", check::delays)
                    .add("transactions", check::transactions)
                    .add("access", check::access)
                    .awaitAndExit();
    }

    private static ClientConfiguration configuration(String secret) {
        return ClientConfiguration.newBuilder()
                .setEndpoints(ADDRESS)
                .setRequestTimeout(Duration.ofSeconds(30))
                .setCredentialProvider(new StaticSessionCredentialsProvider(ACCESS_KEY, secret))
                .build();
    }

    private static MessageBuilder message(String topic, String body) {
        return SDK.newMessageBuilder().setTopic(topic).setBody(body.getBytes(UTF_8));
    }

    private static String text(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }

    private static SimpleConsumer simple(String topic, FilterExpression filter) throws Exception {
        return SDK.newSimpleConsumerBuilder()
                .setClientConfiguration(CONFIGURATION)
                .setConsumerGroup("simple")
                .setAwaitDuration(Duration.ofSeconds(1))
                .setSubscriptionExpressions(new HashMap<>(Map.of(topic, filter)))
                .build();
    }

    private static void push(String group, String topic, MessageListener listener) throws Exception {
        SDK.newPushConsumerBuilder()
                .setClientConfiguration(CONFIGURATION)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(listener)
                .build();
    }

    private static MessageView next(SimpleConsumer consumer, Duration invisible) throws Exception {
        for (int poll = 0; poll < 60; poll++) {
            List<MessageView> received = consumer.receive(1, invisible);
            if (!received.isEmpty()) return received.get(0);
        }
        throw new AssertionError("nothing arrived");
    }

    private void roundTrip(String topic) throws Exception {
        byte[] body = new byte[4 << 20];
        new Random(1).nextBytes(body);
        String tag = "t".repeat(1000);
        List<String> keys = numbers(40).stream().map(number -> "key " + number).toList();
        var receipt = producer.sendAsync(message(topic, "-")
                        .setBody(body)
                        .setTag(tag)
                        .setKeys(keys.toArray(String[]::new))
                        .addProperty("größe", "🌲")
                        .build())
                .get();
        try (SimpleConsumer late = simple(topic, new FilterExpression(tag))) {
            MessageView got = next(late, LONG);
            expect(
                    List.of(receipt.getMessageId(), ByteBuffer.wrap(body), tag, keys, Map.of("größe", "🌲"), 1),
                    List.of(
                            got.getMessageId(),
                            got.getBody(),
                            got.getTag().orElseThrow(),
                            List.copyOf(got.getKeys()),
                            got.getProperties(),
                            got.getDeliveryAttempt()));
            late.ack(got);
            late.ack(got);
        }
    }

    private void invisibility(String topic) throws Exception {
        SimpleConsumer consumer = simple(topic, FilterExpression.SUB_ALL);
        producer.send(message(topic, "slow").build());
        MessageView expired = next(consumer, Duration.ofMillis(100));
        MessageView second = next(consumer, LONG);
        expectFailure("40013", () -> consumer.ackAsync(expired).get());
        consumer.changeInvisibleDuration(second, Duration.ofMillis(100));
        MessageView third = next(consumer, LONG);
        expect(3, third.getDeliveryAttempt());
        consumer.ack(third);
    }

    private void filters(String topic) throws Exception {
        for (String price : List.of("2", "10"))
            producer.send(message(topic, price)
                    .setTag("tag" + price)
                    .addProperty("price", price)
                    .build());
        SimpleConsumer consumer =
                simple(topic, new FilterExpression("price > 3 AND TAGS IS NOT NULL", FilterExpressionType.SQL92));
        MessageView held = next(consumer, LONG);
        expect("10", text(held));
        producer.send(
                message(topic, "11").setTag("tag11").addProperty("price", "11").build());
        consumer.subscribe(topic, new FilterExpression("tag11 || other"));
        expect("11", text(next(consumer, LONG)));
        consumer.ack(held);
        consumer.subscribe(topic, new FilterExpression("price >", FilterExpressionType.SQL92));
        expectFailure("LARCH-7", () -> next(consumer, LONG));
    }

    private void delays(String topic) throws Exception {
        var recalled = producer.send(message(topic, "recalled")
                .setDeliveryTimestamp(System.currentTimeMillis() + 3_600_000)
                .build());
        expect(
                recalled.getMessageId(),
                producer.recallMessage(topic, recalled.getRecallHandle()).getMessageId());
        long due = System.currentTimeMillis() + 2_000;
        var delivered =
                producer.send(message(topic, "later").setDeliveryTimestamp(due).build());
        expect(
                due,
                next(simple(topic, FilterExpression.SUB_ALL), LONG)
                        .getDeliveryTimestamp()
                        .orElseThrow());
        expect(true, System.currentTimeMillis() >= due);
        expectFailure("cannot be recalled", () -> producer.recallMessage(topic, delivered.getRecallHandle()));
    }

    private Transaction prepare(String topic, String body) throws Exception {
        Transaction transaction = producer.beginTransaction();
        producer.send(message(topic, body).build(), transaction);
        return transaction;
    }

    private void transactions(String topic) throws Exception {
        prepare(topic, "rollback").rollback();
        prepare(topic, "commit").commit();
        prepare(topic, "checked-rollback");
        prepare(topic, "checked-commit");
        SimpleConsumer consumer = simple(topic, FilterExpression.SUB_ALL);
        // Partitions have no common order.
        expect(
                List.of("checked-commit", "commit"),
                Stream.of(text(next(consumer, LONG)), text(next(consumer, LONG))).sorted().toList());
        expect(List.of(), consumer.receive(1, LONG));
    }

    private void retries(String topic) throws Exception {
        BlockingQueue<Integer> attempts = new LinkedBlockingQueue<>();
        push(topic, topic, message -> {
            attempts.add(message.getDeliveryAttempt());
            return ConsumeResult.FAILURE;
        });
        producer.send(message(topic, "invalid").build());
        expect(List.of(1, 2, 3), take(attempts, 3));
        expect("invalid", text(next(simple("%DLQ%" + topic, FilterExpression.SUB_ALL), LONG)));
    }

    private void fifo(String topic) throws Exception {
        for (String number : numbers(20))
            producer.send(message(topic, number).setMessageGroup("customer").build());
        BlockingQueue<String> processed = new LinkedBlockingQueue<>();
        for (int i = 0; i < 2; i++) {
            push(topic, topic, message -> {
                if (text(message).endsWith("3") && message.getDeliveryAttempt() == 1) return ConsumeResult.FAILURE;
                processed.add(text(message));
                return ConsumeResult.SUCCESS;
            });
        }
        expect(numbers(20), take(processed, 20));
    }

    private void access(String topic) throws Exception {
        expectFailure(
                "LARCH-3",
                () -> SDK.newProducerBuilder()
                        .setClientConfiguration(configuration("wrong"))
                        .build()
                        .send(message(topic, "refused").build()));
        for (boolean isTls : List.of(true, false)) {
            var anonymous = ClientConfiguration.newBuilder()
                    .setEndpoints(PLAIN_ADDRESS)
                    .enableSsl(isTls)
                    .setRequestTimeout(Duration.ofSeconds(30))
                    .build();
            SDK.newProducerBuilder()
                    .setClientConfiguration(anonymous)
                    .build()
                    .send(message(isTls ? "%QUEUE%to-java" : topic, CLIENT)
                            .addProperty("contentType", "text/plain")
                            .build());
        }
    }

    private void load() throws Exception {
        push(CLIENT, "load", message -> {
            System.out.println("received " + text(message));
            return ConsumeResult.SUCCESS;
        });
        produceLoad(body -> {
            producer.send(message("load", body).build());
            System.out.println("confirmed " + body);
            prepare("load", body + "-rollback").rollback();
            Transaction transaction = prepare("load", body + "-commit");
            System.out.println("confirmed " + body + "-commit");
            transaction.commit();
        });
    }
}

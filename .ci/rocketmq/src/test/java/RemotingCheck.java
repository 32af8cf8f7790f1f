import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * What rocketmq-client 4.9 and 5.x do with TLS and an access key; the package {@code remoting} covers their features. With the
 * argument "load", it reports its traffic instead.
 */
@SuppressWarnings("deprecation")
public final class RemotingCheck extends Scenarios implements TransactionListener {
    private static final AclClientRPCHook CREDENTIALS =
            new AclClientRPCHook(new SessionCredentials(ACCESS_KEY, SECRET_KEY));

    private final TransactionMQProducer producer = configure(new TransactionMQProducer(CLIENT, CREDENTIALS));

    public static void main(String[] arguments) throws Exception {
        RemotingCheck check = new RemotingCheck();
        check.producer.setTransactionListener(check);
        start(check.producer);
        check.connect();
        if (arguments.length > 0) check.load();
        else
            check.add("retries", check::retries)
                    .add("transactions", check::transactions)
                    .add("access", check::access)
                    .awaitAndExit();
    }

    /** The first TLS handshake of a JVM on a busy host can outlast the client's fixed timeouts. */
    private void connect() throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                producer.fetchPublishMessageQueues("load");
                return;
            } catch (Exception e) {
                if (attempt == 5) throw e;
            }
        }
    }

    private static <T extends ClientConfig> T configure(T client) {
        client.setNamesrvAddr(ADDRESS);
        client.setUseTLS(true);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(30_000);
        return client;
    }

    private static DefaultMQProducer start(DefaultMQProducer producer) throws Exception {
        producer.setSendMsgTimeout(15_000);
        producer.start();
        return producer;
    }

    private static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    private static String text(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    private static List<String> sorted(List<MessageExt> messages) {
        return messages.stream().map(RemotingCheck::text).sorted().toList();
    }

    private static DefaultMQPushConsumer consumer(String group, String topic) throws Exception {
        var consumer = configure(new DefaultMQPushConsumer(group, CREDENTIALS, new AllocateMessageQueueAveragely()));
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private static void listen(DefaultMQPushConsumer consumer, Predicate<MessageExt> handler) throws Exception {
        consumer.registerMessageListener(
                (MessageListenerConcurrently) (messages, context) -> handler.test(messages.get(0))
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        consumer.start();
    }

    private static BlockingQueue<MessageExt> collect(DefaultMQPushConsumer consumer) throws Exception {
        BlockingQueue<MessageExt> received = new LinkedBlockingQueue<>();
        listen(consumer, received::add);
        return received;
    }

    private void retries(String topic) throws Exception {
        BlockingQueue<Integer> attempts = new LinkedBlockingQueue<>();
        DefaultMQPushConsumer consumer = consumer(topic, topic);
        consumer.setMaxReconsumeTimes(1);
        listen(consumer, message -> !attempts.add(message.getReconsumeTimes()));
        producer.send(message(topic, "invalid"));
        expect(List.of("invalid"), sorted(take(collect(consumer("support", "%DLQ%" + topic)), 1)));
        expect(List.of(0, 1), List.copyOf(attempts));
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
        return text(message).startsWith("checked") ? LocalTransactionState.UNKNOW : outcome(message);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return outcome(message);
    }

    private static LocalTransactionState outcome(Message message) {
        return text(message).endsWith("rollback")
                ? LocalTransactionState.ROLLBACK_MESSAGE
                : LocalTransactionState.COMMIT_MESSAGE;
    }

    private void transactions(String topic) throws Exception {
        for (String body : List.of("rollback", "checked-rollback", "commit", "checked-commit"))
            producer.sendMessageInTransaction(message(topic, body), null);
        expect(List.of("checked-commit", "commit"), sorted(take(collect(consumer(topic, topic)), 2)));
    }

    private void access(String topic) throws Exception {
        var wrong = new AclClientRPCHook(new SessionCredentials(ACCESS_KEY, "wrong"));
        expectFailure(
                "LARCH-3",
                () -> start(configure(new DefaultMQProducer(topic, wrong))).send(message(topic, "refused")));
        DefaultMQProducer anonymous = configure(new DefaultMQProducer(topic));
        anonymous.setNamesrvAddr(PLAIN_ADDRESS);
        anonymous.setUseTLS(false);
        Message text = message("%QUEUE%to-java", CLIENT);
        text.putUserProperty("contentType", "text/plain");
        start(anonymous).send(text);
    }

    private void load() throws Exception {
        listen(consumer(CLIENT, "load"), message -> {
            System.out.println("received " + text(message));
            return true;
        });
        produceLoad(body -> {
            List<String> batch =
                    numbers(3).stream().map(index -> body + "." + index).toList();
            producer.send(batch.stream().map(each -> message("load", each)).toList(), 3_000);
            System.out.println("confirmed " + String.join(" ", batch));
            producer.sendMessageInTransaction(message("load", body + "-rollback"), null);
            producer.sendMessageInTransaction(message("load", body + "-commit"), null);
            System.out.println("confirmed " + body + "-commit");
        });
    }
}

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.CommandUtil;

/** What applications do with rocketmq-client 4.9 and 5.x. With the argument "load", it reports its traffic instead. */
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
            check.add("sends", check::sends)
                    .add("roundTrip", check::roundTrip)
                    .add("retries", check::retries)
                    .add("orderly", check::orderly)
                    .add("broadcast", check::broadcast)
                    .add("filters", check::filters)
                    .add("transactions", check::transactions)
                    .add("pulls", check::pulls)
                    .add("requests", check::requests)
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

    private void sends(String topic) throws Exception {
        DefaultMQAdminExt admin = configure(new DefaultMQAdminExt(CREDENTIALS, 30_000));
        admin.start();
        for (String broker : CommandUtil.fetchMasterAddrByClusterName(admin, "DefaultCluster"))
            admin.createAndUpdateTopicConfig(broker, new TopicConfig(topic));
        Message reused = message(topic, "sync");
        producer.send(reused);
        producer.send(reused); // the same id, and still a second message
        reused.setBody("reused".getBytes(UTF_8));
        producer.send(reused);
        CompletableFuture<SendResult> async = new CompletableFuture<>();
        producer.send(message(topic, "async"), new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                async.complete(result);
            }

            @Override
            public void onException(Throwable failure) {
                async.completeExceptionally(failure);
            }
        });
        async.get();
        producer.sendOneway(message(topic, "oneway"));
        producer.send(List.of(message(topic, "batch1"), message(topic, "batch2")));
        BlockingQueue<MessageExt> received = collect(consumer(topic, topic));
        expect(List.of("async", "batch1", "batch2", "oneway", "reused", "sync", "sync"), sorted(take(received, 7)));

        Message delayed = message(topic, "delayed");
        delayed.setDelayTimeLevel(1);
        long due = System.currentTimeMillis() + 1_000;
        producer.send(delayed);
        expect(1, take(received, 1).get(0).getDelayTimeLevel());
        expect(true, System.currentTimeMillis() >= due);
    }

    private void roundTrip(String topic) throws Exception {
        Message sent =
                new Message(topic, "tag", "a b", 7, "abcd".repeat(1 << 20).getBytes(UTF_8), true);
        sent.putUserProperty("größe", "🌲\n");
        SendResult result = producer.send(sent);
        MessageExt got = take(collect(consumer(topic, topic)), 1).get(0);
        expect(sent.getBody(), got.getBody());
        expect(
                List.of(result.getMsgId(), topic, "tag", "a b", 7, "🌲\n", 0),
                List.of(
                        got.getMsgId(),
                        got.getTopic(),
                        got.getTags(),
                        got.getKeys(),
                        got.getFlag(),
                        got.getUserProperty("größe"),
                        got.getReconsumeTimes()));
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

    private void orderly(String topic) throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        List<BlockingQueue<String>> byCustomer =
                List.of(new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());
        for (int i = 0; i < 2; i++) {
            DefaultMQPushConsumer consumer = consumer(topic, topic);
            consumer.setMaxReconsumeTimes(1);
            consumer.setSuspendCurrentQueueTimeMillis(100);
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                MessageExt message = messages.get(0);
                if (text(message).equals("invalid")
                        || (text(message).endsWith("3") && message.getReconsumeTimes() == 0))
                    return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
                // The client reconnects if a lock takes over 1 s, so a slow host causes redeliveries.
                if (seen.add(message.getMsgId()))
                    byCustomer.get(context.getMessageQueue().getQueueId()).add(text(message));
                return ConsumeOrderlyStatus.SUCCESS;
            });
            consumer.start();
        }
        MessageQueueSelector byKey = (queues, message, customer) -> queues.get((Integer) customer);
        producer.send(message(topic, "invalid"), byKey, 0);
        for (String number : numbers(30)) {
            for (int customer = 0; customer < byCustomer.size(); customer++)
                producer.send(message(topic, number), byKey, customer);
        }
        for (BlockingQueue<String> processed : byCustomer) expect(numbers(30), take(processed, 30));
        expect(List.of("invalid"), sorted(take(collect(consumer("support", "%DLQ%" + topic)), 1)));
    }

    private void broadcast(String topic) throws Exception {
        List<BlockingQueue<MessageExt>> members = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            DefaultMQPushConsumer consumer = consumer(topic, topic);
            // the enum's package differs between the versions
            consumer.setMessageModel(Enum.valueOf(consumer.getMessageModel().getDeclaringClass(), "BROADCASTING"));
            members.add(collect(consumer));
        }
        for (String number : numbers(10)) producer.send(message(topic, number));
        for (BlockingQueue<MessageExt> member : members) expect(numbers(10), sorted(take(member, 10)));
    }

    private void filters(String topic) throws Exception {
        for (String number : numbers(6)) {
            Message message = new Message(topic, "tag" + number, number.getBytes(UTF_8));
            message.putUserProperty("a", number);
            producer.send(message);
        }
        DefaultMQPushConsumer byTag = consumer("byTag", topic);
        byTag.subscribe(topic, "tag1 || tag5");
        expect(List.of("1", "5"), sorted(take(collect(byTag), 2)));
        DefaultMQPushConsumer bySql = consumer("bySql", topic);
        bySql.subscribe(topic, MessageSelector.bySql("a between 3 and 10 and TAGS <> 'tag4'"));
        expect(List.of("3", "5"), sorted(take(collect(bySql), 2)));
        DefaultMQPushConsumer wrong = consumer("wrong", topic);
        wrong.subscribe(topic, MessageSelector.bySql("a between"));
        expectFailure("LARCH-7", () -> collect(wrong));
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

    private void pulls(String topic) throws Exception {
        for (String number : numbers(10)) producer.send(message(topic, number));
        DefaultMQPullConsumer manual = configure(new DefaultMQPullConsumer(topic, CREDENTIALS));
        manual.start();
        List<MessageExt> received = new ArrayList<>();
        for (MessageQueue queue : manual.fetchSubscribeMessageQueues(topic)) {
            var result = manual.pull(queue, "*", manual.fetchConsumeOffset(queue, true), 32);
            for (; result.getMsgFoundList() != null; result = manual.pull(queue, "*", result.getNextBeginOffset(), 32))
                received.addAll(result.getMsgFoundList());
            manual.updateConsumeOffset(queue, result.getNextBeginOffset());
            manual.getDefaultMQPullConsumerImpl()
                    .updateConsumeOffsetToBroker(queue, result.getNextBeginOffset(), false);
        }
        expect(numbers(10), sorted(received));
        manual.shutdown();

        DefaultLitePullConsumer successor = configure(new DefaultLitePullConsumer(topic, CREDENTIALS));
        successor.subscribe(topic, "*");
        successor.start();
        producer.send(message(topic, "next"));
        expect(List.of("next"), sorted(successor.poll(60_000)));
    }

    private void requests(String topic) throws Exception {
        listen(consumer(topic, topic), request -> {
            try {
                return producer.send(MessageUtil.createReplyMessage(request, ("re " + text(request)).getBytes(UTF_8)))
                        != null;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        expect("re price", text(producer.request(message(topic, "price"), 60_000)));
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

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;

/**
 * The applications of a migration. They print a line for each message that is sent or handled, and run until their input ends.
 *
 * <pre>
 * load NAME_SERVER BROKER_A BROKER_B    produces, and consumes more slowly and with failures
 * drain NAME_SERVER GROUP...            consumes what is left
 * </pre>
 */
public final class MigrationLoad implements TransactionListener {
    private static final int TIMEOUT_MILLIS = 30_000, BACKLOG = 16_000, JOBS = 50;
    private static final Map<String, String> TOPICS =
            Map.of("billing", "orders", "shipping", "orders", "popping", "jobs", "repair", "%DLQ%billing");

    private final String nameServer;
    private final boolean isLoad;
    private final List<DefaultMQPushConsumer> consumers = new ArrayList<>();
    private final TransactionMQProducer producer = new TransactionMQProducer("shop");
    private volatile boolean commits;
    private int number;

    private MigrationLoad(String nameServer, boolean isLoad) {
        this.nameServer = nameServer;
        this.isLoad = isLoad;
    }

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        MigrationLoad application = new MigrationLoad(arguments[1], arguments[0].equals("load"));
        if (application.isLoad) application.load(arguments[2], arguments[3]);
        else for (String group : Arrays.copyOfRange(arguments, 2, arguments.length)) application.consume(group);
        System.in.readAllBytes();
        System.exit(0);
    }

    /** The first byte of input stops the load, and the second lets the open transaction commit. */
    private void load(String brokerA, String brokerB) throws Exception {
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.setTransactionListener(this);
        producer.start();
        MQClientAPIImpl api = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
        api.createTopic(brokerA, "TBW102", new TopicConfig("jobs", 1, 1, 6), TIMEOUT_MILLIS);
        for (String broker : List.of(brokerA, brokerB))
            api.createTopic(broker, "TBW102", new TopicConfig("orders", 3, 3, 6), TIMEOUT_MILLIS);
        Thread.sleep(2_000); // brokers register a topic asynchronously
        sendBatch("jobs", JOBS);
        sendBatch("orders", 100);
        consume("billing");
        consume("shipping");
        while (number < BACKLOG) sendBatch("orders", 100);
        for (CompressionType type : CompressionType.values()) {
            producer.setCompressType(type);
            producer.send(next("orders", 1_000_000));
        }
        System.out.println("running");
        while (System.in.available() == 0) {
            producer.send(next("orders", number % 20 == 0 ? 5_000 : 100));
            Thread.sleep(10);
        }
        consumers.forEach(DefaultMQPushConsumer::shutdown);
        leaveHeldMessages(api, brokerA);
        System.out.println("stopped");
        commits = System.in.readNBytes(2).length == 2;
    }

    private void leaveHeldMessages(MQClientAPIImpl api, String broker) throws Exception {
        Message byLevel = next("orders", 100);
        byLevel.setDelayTimeLevel(3);
        producer.send(byLevel);
        Message byTimer = next("orders", 100);
        byTimer.setDelayTimeSec(15);
        producer.send(byTimer);
        producer.sendMessageInTransaction(next("orders", 100), null);

        PopMessageRequestHeader pop = new PopMessageRequestHeader();
        pop.setConsumerGroup("popping");
        pop.setTopic("jobs");
        pop.setMaxMsgNums(20);
        pop.setInvisibleTime(12_000);
        pop.setBornTime(System.currentTimeMillis() + TIMEOUT_MILLIS);
        CompletableFuture<PopResult> popped = new CompletableFuture<>();
        api.popMessageAsync("broker-a", broker, pop, TIMEOUT_MILLIS, new PopCallback() {
            @Override
            public void onSuccess(PopResult result) {
                popped.complete(result);
            }

            @Override
            public void onException(Throwable failure) {
                popped.completeExceptionally(failure);
            }
        });
        if (popped.get(1, TimeUnit.MINUTES).getMsgFoundList().isEmpty()) throw new AssertionError("nothing was popped");
    }

    private void sendBatch(String topic, int count) throws Exception {
        List<Message> batch = new ArrayList<>();
        while (batch.size() < count) batch.add(next(topic, 100));
        producer.send(batch);
    }

    private Message next(String topic, int bodyBytes) {
        String key = Integer.toString(++number);
        System.out.println("sent " + topic + " " + key);
        return new Message(topic, "tag" + number % 3, key, (key + " ".repeat(bodyBytes)).getBytes(UTF_8));
    }

    private void consume(String group) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServer);
        consumer.setInstanceName("application"); // inherits the queue locks that its predecessor has left
        if (isLoad) consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(6);
        consumer.setMqClientApiTimeout(TIMEOUT_MILLIS);
        consumer.setPersistConsumerOffsetInterval(1_000);
        if (isLoad) consumer.setPullInterval(group.equals("billing") ? 1_500 : 3_000);
        consumer.setAwaitTerminationMillisWhenShutdown(5_000);
        consumer.subscribe(TOPICS.get(group), "*");
        if (group.equals("shipping")) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                print(group, messages.get(0));
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener(
                    (MessageListenerConcurrently) (messages, context) -> handle(group, messages.get(0), context));
        }
        consumer.start();
        consumers.add(consumer);
    }

    /** Under load, some messages fail once, some 15 times, and some become dead letters. */
    private ConsumeConcurrentlyStatus handle(String group, MessageExt message, ConsumeConcurrentlyContext context) {
        int kind = Integer.parseInt(message.getKeys()) % 97;
        if (!isLoad || kind > 2 || message.getReconsumeTimes() >= (kind == 2 ? 1 : 15)) {
            print(group, message);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        }
        if (kind == 0) System.out.println("dead " + group + " " + message.getKeys());
        context.setDelayLevelWhenNextConsume(kind == 0 ? -1 : 3);
        return ConsumeConcurrentlyStatus.RECONSUME_LATER;
    }

    /** Prints what a migration must keep. The queues of broker-b follow those of broker-a. */
    private static void print(String group, MessageExt message) {
        int queue = message.getQueueId() + ("broker-b".equals(message.getBrokerName()) ? 3 : 0);
        String position = message.getReconsumeTimes() > 0
                ? "retry" + message.getReconsumeTimes()
                : queue + "/" + message.getQueueOffset() + "/" + message.getStoreTimestamp();
        System.out.println("handled " + group + " " + message.getKeys() + " " + position + " " + message.getTopic() + " "
                + message.getMsgId() + " " + message.getTags() + " " + Arrays.hashCode(message.getBody()));
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
        return LocalTransactionState.UNKNOW;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return commits ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.UNKNOW;
    }
}

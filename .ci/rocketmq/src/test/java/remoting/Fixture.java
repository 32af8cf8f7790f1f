package remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore;
import org.apache.rocketmq.client.impl.MQAdminImpl;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.constant.PermName;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;

/** One scenario's names and clients. Each consumer has connections of its own, as if it were a process. */
@SuppressWarnings("deprecation")
abstract class Fixture extends Expectations implements AutoCloseable {
    static final String ADDRESS = Objects.requireNonNull(System.getenv("NAMESRV_ADDR"), "NAMESRV_ADDR");
    static final DefaultMQProducer PRODUCER = new DefaultMQProducer("scenarios");
    private static final BufferedReader OPERATOR = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private static final int BATCH_SIZE = 500;

    final String topic = "t" + UUID.randomUUID().toString().substring(0, 8);
    final String group = "g" + topic;
    private final List<Runnable> shutdowns = new ArrayList<>();
    private int clients;

    static void connect() throws Exception {
        PRODUCER.setNamesrvAddr(ADDRESS);
        PRODUCER.setMqClientApiTimeout(DEADLINE_MILLIS);
        PRODUCER.setSendMsgTimeout(DEADLINE_MILLIS);
        PRODUCER.start();
        instance(PRODUCER).getMQAdminImpl().setTimeoutMillis(DEADLINE_MILLIS);
        eventually(Fixture::brokerAddress);
    }

    @Override
    public void close() {
        shutdowns.forEach(Runnable::run);
    }

    // Clients

    /** A group's members sort in the order of their creation, which decides the allocation of queues. */
    private void configure(ClientConfig client, Runnable shutdown) {
        client.setNamesrvAddr(ADDRESS);
        client.setInstanceName("%s-%02d".formatted(topic, clients++));
        client.setMqClientApiTimeout(DEADLINE_MILLIS);
        client.setPollNameServerInterval(2_000);
        client.setHeartbeatBrokerInterval(2_000);
        shutdowns.add(shutdown);
    }

    <T extends DefaultMQProducer> T start(T producer) throws Exception {
        configure(producer, producer::shutdown);
        producer.setSendMsgTimeout(DEADLINE_MILLIS);
        producer.start();
        return producer;
    }

    Member member() throws Exception {
        return member(group, topic);
    }

    Member member(String groupName, String topicName) throws Exception {
        return member(new DefaultMQPushConsumer(groupName), topicName, MessageSelector.byTag("*"));
    }

    Member member(DefaultMQPushConsumer consumer, String topicName, MessageSelector filter) throws Exception {
        configure(consumer, consumer::shutdown);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(4);
        consumer.subscribe(topicName, filter);
        return new Member(consumer);
    }

    DefaultMQPullConsumer puller() throws Exception {
        return puller(group);
    }

    DefaultMQPullConsumer puller(String groupName) throws Exception {
        var consumer = new DefaultMQPullConsumer(groupName);
        configure(consumer, consumer::shutdown);
        consumer.setConsumerPullTimeoutMillis(DEADLINE_MILLIS);
        consumer.start();
        // RocketMQ accepts commits, and the client SQL filters, only after a heartbeat.
        MQClientInstance client = instance(consumer);
        MessageQueue queue = readQueues(topic).get(0);
        consumer.maxOffset(queue); // looks up the broker
        eventually(() -> {
            client.sendHeartbeatToAllBrokerWithLock();
            var broker = client.findBrokerAddressInSubscribe(queue.getBrokerName(), 0, true);
            expectAtLeast(1, broker.getBrokerVersion());
        });
        return consumer;
    }

    /** The consumer is not started yet, and commits only on request. */
    DefaultLitePullConsumer lite(String groupName) {
        var consumer = new DefaultLitePullConsumer(groupName);
        configure(consumer, consumer::shutdown);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setAutoCommit(false);
        return consumer;
    }

    DefaultLitePullConsumer assigned(String groupName, MessageQueue queue) throws Exception {
        DefaultLitePullConsumer consumer = lite(groupName);
        consumer.start();
        consumer.assign(List.of(queue));
        return consumer;
    }

    static MQClientInstance instance(ClientConfig client) {
        return MQClientManager.getInstance().getOrCreateMQClientInstance(client);
    }

    static MQClientAPIImpl api() {
        return instance(PRODUCER).getMQClientAPIImpl();
    }

    static String brokerAddress() throws Exception {
        return api().getTopicRouteInfoFromNameServer("TBW102", DEADLINE_MILLIS)
                .getBrokerDatas()
                .get(0)
                .selectBrokerAddr();
    }

    /** Closes the client's connection to the broker. Version 4.9 has no public method for that. */
    static void disconnect(ClientConfig client) throws Exception {
        Method channel = NettyRemotingClient.class.getDeclaredMethod("getAndCreateChannel", String.class);
        channel.setAccessible(true);
        Object remoting = instance(client).getMQClientAPIImpl().getRemotingClient();
        ((Channel) channel.invoke(remoting, brokerAddress())).close().sync();
    }

    // Topics

    MessageQueue createQueue() throws Exception {
        return createTopic(1).get(0);
    }

    List<MessageQueue> createTopic(int queues) throws Exception {
        return createTopic(topic, queues, queues);
    }

    /** Creates or changes a topic, and returns its write queues. */
    static List<MessageQueue> createTopic(String name, int readQueues, int writeQueues) throws Exception {
        var config = new TopicConfig(name, readQueues, writeQueues, PermName.PERM_READ | PermName.PERM_WRITE);
        api().createTopic(brokerAddress(), "TBW102", config, DEADLINE_MILLIS);
        await(writeQueues, () -> PRODUCER.fetchPublishMessageQueues(name).size());
        eventually(() -> {
            instance(PRODUCER).updateTopicRouteInfoFromNameServer(name);
            expect(true, instance(PRODUCER).getAnExistTopicRouteData(name) != null);
        });
        return PRODUCER.fetchPublishMessageQueues(name);
    }

    static List<MessageQueue> readQueues(String name) throws Exception {
        MQAdminImpl admin = instance(PRODUCER).getMQAdminImpl();
        eventually(() -> admin.fetchSubscribeMessageQueues(name));
        return admin.fetchSubscribeMessageQueues(name).stream().sorted().toList();
    }

    /** Lets the topic's messages reach the end of their retention. Later messages are kept. */
    void expireMessages() throws Exception {
        askOperator("expire " + topic);
        for (MessageQueue queue : readQueues(topic)) await(PRODUCER.maxOffset(queue), () -> PRODUCER.minOffset(queue));
        askOperator("retain " + topic);
    }

    static synchronized void askOperator(String request) throws IOException {
        System.out.println(request);
        expect("done", OPERATOR.readLine());
    }

    // Messages

    Message message(String body) {
        return new Message(topic, body.getBytes(UTF_8));
    }

    /** Returns once the message can be read, which on RocketMQ is a moment after its confirmation. */
    static SendResult send(MessageQueue queue, Message message) throws Exception {
        SendResult result = PRODUCER.send(message, queue);
        expect(SendStatus.SEND_OK, result.getSendStatus());
        eventually(() -> expectAtLeast(result.getQueueOffset() + 1, PRODUCER.maxOffset(queue)));
        return result;
    }

    /** Sends {@link #numbered} messages for these offsets, and returns their bodies. */
    static List<String> fill(MessageQueue queue, int from, int to) throws Exception {
        return fill(List.of(queue), from, to);
    }

    static List<String> fill(List<MessageQueue> queues, int from, int to) throws Exception {
        for (MessageQueue queue : queues) {
            for (int first = from; first < to; first += BATCH_SIZE) {
                List<Message> batch = numbered(queue, first, Math.min(to, first + BATCH_SIZE)).stream()
                        .map(body -> new Message(queue.getTopic(), body.getBytes(UTF_8)))
                        .toList();
                expect(SendStatus.SEND_OK, PRODUCER.send(batch, queue).getSendStatus());
            }
        }
        for (MessageQueue queue : queues) await((long) to, () -> PRODUCER.maxOffset(queue));
        return numbered(queues, from, to);
    }

    /** Bodies of the form QUEUE:OFFSET. */
    static List<String> numbered(MessageQueue queue, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(offset -> queue.getQueueId() + ":" + offset)
                .toList();
    }

    static List<String> numbered(List<MessageQueue> queues, int from, int to) {
        return queues.stream()
                .flatMap(queue -> numbered(queue, from, to).stream())
                .toList();
    }

    static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    static String body(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    static List<String> bodies(List<MessageExt> messages) {
        return messages.stream().map(Fixture::body).toList();
    }

    static List<Long> offsets(List<MessageExt> messages) {
        return messages.stream().map(MessageExt::getQueueOffset).toList();
    }

    static List<MessageExt> drain(DefaultMQPullConsumer consumer, MessageQueue queue, long from) throws Exception {
        return drain(consumer, queue, from, MessageSelector.byTag("*"));
    }

    /** Pulls until the broker reports the end of the queue. */
    static List<MessageExt> drain(DefaultMQPullConsumer consumer, MessageQueue queue, long from, MessageSelector filter)
            throws Exception {
        List<MessageExt> messages = new ArrayList<>();
        for (long offset = from; ; ) {
            PullResult result = consumer.pull(queue, filter, offset, 32);
            if (result.getPullStatus() == PullStatus.NO_NEW_MSG) return messages;
            if (result.getPullStatus() == PullStatus.FOUND) messages.addAll(result.getMsgFoundList());
            else expect(PullStatus.NO_MATCHED_MSG, result.getPullStatus());
            expectAtLeast(offset + 1, result.getNextBeginOffset());
            offset = result.getNextBeginOffset();
        }
    }

    /** Waits until the queue ends at this offset, and returns all its messages. */
    List<MessageExt> stored(MessageQueue queue, long count) throws Exception {
        await(count, () -> PRODUCER.maxOffset(queue));
        return drain(puller(group + "-reader"), queue, 0);
    }

    static List<String> poll(DefaultLitePullConsumer consumer, int count) {
        List<String> polled = new ArrayList<>();
        long deadline = System.currentTimeMillis() + DEADLINE_MILLIS;
        while (polled.size() < count && System.currentTimeMillis() < deadline)
            polled.addAll(bodies(consumer.poll(500)));
        return polled;
    }

    // Offsets

    /** The offset that the broker tells a starting consumer; -1 for none. */
    static long committed(String groupName, MessageQueue queue) {
        return new RemoteBrokerOffsetStore(instance(PRODUCER), groupName)
                .readOffset(queue, ReadOffsetType.READ_FROM_STORE);
    }

    static void commit(DefaultMQPullConsumer consumer, MessageQueue queue, long offset) throws Exception {
        // The request has a fixed timeout of 5 s.
        eventually(() -> consumer.getDefaultMQPullConsumerImpl().updateConsumeOffsetToBroker(queue, offset, false));
    }

    /** Returns a whole second that lies strictly between the messages sent before and after this call. */
    static long passSecond() throws Exception {
        long second = (System.currentTimeMillis() / 1_000 + 1) * 1_000;
        await(true, () -> System.currentTimeMillis() > second + 100);
        return second;
    }
}

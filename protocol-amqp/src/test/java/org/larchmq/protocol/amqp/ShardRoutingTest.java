package org.larchmq.protocol.amqp;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.protocol.amqp.AmqpBroker.SOON;

import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.Shard;
import org.larchmq.jms.LarchConnectionFactory;
import org.larchmq.message.DeliveryProperties;
import org.larchmq.routing.SlotTable;

/** Clients on a cluster of three shards. Names below {@code keyed} are partitioned, and those below {@code far} are on c. */
@Timeout(120)
@Tag("slow")
class ShardRoutingTest {
    private static final List<String> SHARDS = List.of("main", "b", "c");
    private static final int GROUPS = 12;
    private static final String PULL = "?jms.prefetchPolicy.all=0";
    private static ShardedCluster cluster;

    private final ArrayDeque<JMSContext> opened = new ArrayDeque<>();

    /** A client that connects while there is one shard goes on without a reconnect. */
    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        cluster = new ShardedCluster(
                        directory,
                        settings -> settings.with(DestinationSettings.MAX_DELIVERIES, "3")
                                .with(DestinationSettings.REDELIVERY_DELAYS, "0")
                                .with(new BrokerSettings.Limits(
                                        100 << 20, 256 << 20, 1000, 16 << 20, 10_000, 1000, 100_000)),
                        () -> AmqpBroker.PORTS)
                .addShards("main");
        try (JMSContext early = factory("main", "").createContext()) {
            Queue queue = early.createQueue("keyed.early");
            JMSConsumer consumer = early.createConsumer(queue);
            send(early, queue, 0, 12);
            assertReceived(consumer, 0, 12);
            cluster.addShards("b", "c");
            place("keyed.>", SHARDS, SlotTable.By.KEY);
            place("far.>", List.of("c"), SlotTable.By.NAME);
            send(early, queue, 12, 24);
            assertReceived(consumer, 12, 24);
        }
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeClients() {
        opened.forEach(JMSContext::close);
        for (String shard : SHARDS) assertThat(cluster.leader(shard).failure()).isNotDone();
    }

    private static <T> T administer(String shard, Function<Administrator, CompletableFuture<T>> request) {
        return ShardedCluster.get(cluster.onShard(shard, Shard::administrator).submit(request));
    }

    private static void place(String pattern, List<String> shards, SlotTable.By by) {
        administer("main", admin -> admin.placement().set(pattern, shards, by, false, false));
        ShardedCluster.await(
                "the placement is stable",
                () -> administer("main", admin -> admin.placement().progress(pattern))
                        .isEmpty());
    }

    private static void set(String queue, String setting, String value) {
        administer("main", admin -> admin.changes().set("queue://" + queue, setting, value));
        ShardedCluster.get(
                cluster.onShard("main", main -> main.sharding().registry().awaitCopies(SOON)));
    }

    private static long backlog(String shard, String queue) {
        return cluster.onShard(
                shard,
                own -> own.state().find(false, queue) == null
                        ? 0
                        : own.state().find(false, queue).onlySubscription().unsettled());
    }

    private static int port(String shard) {
        return cluster.leader(shard).protocolPort("amqp.port");
    }

    private static JmsConnectionFactory factory(String shard, String options) {
        return new JmsConnectionFactory("amqp://127.0.0.1:" + port(shard) + options);
    }

    private JMSContext qpid(String shard, String options, int mode) {
        opened.push(factory(shard, options).createContext(mode));
        return opened.getFirst();
    }

    private JMSContext qpid(String shard, String options) {
        return qpid(shard, options, JMSContext.AUTO_ACKNOWLEDGE);
    }

    private static void send(JMSContext context, Destination to, int from, int end) {
        for (int number = from; number < end; number++) send(context.createProducer(), to, number);
    }

    private static void send(JMSProducer producer, Destination to, int number) {
        producer.setProperty("JMSXGroupID", "g" + number % GROUPS).send(to, Integer.toString(number));
    }

    private static List<Integer> receive(JMSConsumer consumer, int count) {
        return IntStream.range(0, count)
                .mapToObj(
                        i -> Integer.valueOf(requireNonNull(consumer.receiveBody(String.class, SOON), "message " + i)))
                .toList();
    }

    private static void assertReceived(JMSConsumer consumer, int from, int end) {
        assertOnceAndInGroupOrder(receive(consumer, end - from), from, end);
    }

    private static void assertOnceAndInGroupOrder(List<Integer> received, int from, int end) {
        assertThat(received.stream().collect(Collectors.groupingBy(number -> number % GROUPS)))
                .isEqualTo(
                        IntStream.range(from, end).boxed().collect(Collectors.groupingBy(number -> number % GROUPS)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1000})
    void partitionedQueueIsBrowsedAndConsumedWhole(int prefetch) throws JMSException {
        JMSContext context = qpid("b", "?jms.prefetchPolicy.all=" + prefetch);
        Queue queue = context.createQueue("keyed.whole" + prefetch);
        send(context, queue, 0, 48);
        for (String shard : SHARDS)
            assertThat(backlog(shard, queue.getQueueName())).isPositive();

        Enumeration<?> browsed = context.createBrowser(queue).getEnumeration();
        assertThat(Collections.list(browsed)).hasSize(48);
        JMSConsumer consumer = context.createConsumer(queue);
        assertReceived(consumer, 0, 48);
        assertThat(consumer.receiveNoWait()).isNull();
        context.close();
        for (String shard : SHARDS)
            assertThat(backlog(shard, queue.getQueueName())).isZero();
    }

    @Test
    void busyWorkerKeepsNoSurplus() throws JMSException {
        JMSContext busy = qpid("b", PULL);
        Queue queue = busy.createQueue("keyed.surplus");
        send(busy, queue, 0, GROUPS);
        receive(busy.createConsumer(queue), 1);

        JMSConsumer idle = qpid("c", "").createConsumer(queue);
        for (int i = 1; i < GROUPS; i++)
            assertThat(idle.receive(SOON).getJMSRedelivered()).isFalse();
    }

    @Test
    void groupOrderSurvivesPlacementChangesUnderLoad() throws Exception {
        JMSContext sender = qpid("b", "");
        Queue queue = sender.createQueue("moving");
        Topic topic = sender.createTopic("moving");
        List<Integer> fromQueue = listen(qpid("c", "").createConsumer(queue));
        List<Integer> fromDurable = listen(qpid("main", "").createSharedDurableConsumer(topic, "moving"));
        List<Integer> fromSubscriber = listen(qpid("b", "").createConsumer(topic));
        Semaphore window = new Semaphore(16);
        JMSProducer producer = sender.createProducer().setAsync(new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                window.release();
            }

            @Override
            public void onException(Message message, Exception failure) {
                window.release(); // and it is missed below
            }
        });
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            place("moving", SHARDS, SlotTable.By.KEY);
            place("moving", List.of("b", "c"), SlotTable.By.KEY);
            place("moving", List.of("main"), SlotTable.By.NAME);
        });
        int sent = 0;
        for (; !changes.isDone(); sent++) {
            window.acquire(2);
            if (sent % 8 == 0) Thread.sleep(10); // bursts, so that the load leaves CPU time for the changes

            send(producer, queue, sent);
            send(producer, topic, sent);
        }
        changes.join();

        int total = sent;
        ShardedCluster.await(
                "all have arrived", () -> fromQueue.size() + fromDurable.size() + fromSubscriber.size() >= 3 * total);
        assertOnceAndInGroupOrder(fromQueue, 0, total);
        assertOnceAndInGroupOrder(fromDurable, 0, total);
        assertOnceAndInGroupOrder(fromSubscriber.stream().sorted().toList(), 0, total);
    }

    private static List<Integer> listen(JMSConsumer consumer) {
        List<Integer> received = Collections.synchronizedList(new ArrayList<>());
        consumer.setMessageListener(message -> {
            try {
                received.add(Integer.valueOf(message.getBody(String.class)));
            } catch (JMSException e) {
                throw new AssertionError(e);
            }
        });
        return received;
    }

    @Test
    void transactionSpansShards() {
        JMSContext context = qpid("b", "", JMSContext.SESSION_TRANSACTED);
        Queue in = context.createQueue("keyed.in");
        Queue out = context.createQueue("far.out");
        send(context, in, 100, 124);
        context.rollback();
        send(context, in, 0, 24);
        context.commit();

        JMSConsumer consumer = context.createConsumer(in);
        receive(consumer, 10);
        context.rollback();
        for (int number : receive(consumer, 24)) send(context.createProducer(), out, number);
        assertThat(backlog("c", "far.out")).isZero();
        context.commit();

        for (String shard : SHARDS) assertThat(backlog(shard, "keyed.in")).isZero();
        assertReceived(context.createConsumer(out), 0, 24);
        context.commit();
        assertThat(backlog("c", "far.out")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void surplusDoesNotOvertakeRolledBackMessages(int prefetch) {
        JMSContext context = qpid("b", "?jms.prefetchPolicy.all=" + prefetch, JMSContext.SESSION_TRANSACTED);
        Queue queue = context.createQueue("keyed.rollback" + prefetch);
        set(queue.toString(), "redelivery.maxDeliveries", "100");
        for (int group = 0; group < GROUPS; group++) {
            for (int number = group; number < 48; number += GROUPS) send(context.createProducer(), queue, number);
        }
        context.commit();

        JMSConsumer consumer = context.createConsumer(queue);
        List<Integer> committed = new ArrayList<>();
        while (committed.size() < 48) {
            receive(consumer, 4);
            context.rollback();
            committed.addAll(receive(consumer, 4));
            context.commit();
        }
        assertOnceAndInGroupOrder(committed, 0, 48);
    }

    @Test
    void refusalByAnotherShardRollsEverythingBack() {
        JMSContext context = qpid("b", "", JMSContext.SESSION_TRANSACTED);
        send(context, context.createQueue("keyed.refused"), 0, 12);
        send(context, context.createQueue("far.oversized"), 0, 1001);

        assertThatThrownBy(context::commit).hasMessageContaining("limits.maxTransactionMessages");
        for (String shard : SHARDS) assertThat(backlog(shard, "keyed.refused")).isZero();
    }

    @Test
    void aSendAfterItsQueueWasDeletedOnAnotherShardIsNotRejected() throws Exception {
        try (Connection connection = factory("b", "").createConnection()) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(session.createQueue("far.deleted"));
            administer("c", admin -> admin.changes().delete(false, "far.deleted", false));
            session.createProducer(session.createQueue("far.other")); // a round trip to that shard
            producer.send(session.createMessage());

            assertThat(backlog("c", "far.deleted")).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"far.full", "keyed.full"})
    void aFullQueueOnAnotherShardWithholdsCredit(String name) throws Exception {
        set(name, "limit.messages", "4");
        try (Connection connection = factory("b", "?jms.forceAsyncSend=true").createConnection()) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(session.createQueue(name));
            FutureTask<?> sending = new FutureTask<>(() -> {
                for (int number = 0; number < 60; number++) {
                    Message message = session.createTextMessage(Integer.toString(number));
                    message.setStringProperty("JMSXGroupID", "g" + number % GROUPS);
                    producer.send(message);
                }
                return null;
            });
            new Thread(sending).start();
            ShardedCluster.await(
                    "a partition is full", () -> SHARDS.stream().anyMatch(shard -> backlog(shard, name) == 4));

            JMSConsumer consumer = qpid("main", "").createConsumer(session.createQueue(name));
            List<Integer> received = new ArrayList<>();
            while (received.size() < 60) {
                for (String shard : SHARDS) assertThat(backlog(shard, name)).isLessThanOrEqualTo(4);
                received.addAll(receive(consumer, 1));
            }
            assertOnceAndInGroupOrder(received, 0, 60);
            sending.get();
        }
    }

    @Test
    void aNewAnonymousLinkToAFullQueueOnAnotherShardWaitsAtItsClose() throws Exception {
        set("far.relayed", "limit.messages", "1");
        FutureTask<?> sending = new FutureTask<>(() -> {
            for (int number = 0; number < 4; number++) {
                try (JMSContext context = factory("b", "").createContext()) {
                    context.createProducer()
                            .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                            .send(context.createQueue("far.relayed"), Integer.toString(number));
                }
            }
            return null;
        });
        new Thread(sending).start();
        ShardedCluster.await("the queue is overfull", () -> backlog("c", "far.relayed") >= 2);
        assertThatThrownBy(() -> sending.get(50, MILLISECONDS)).isInstanceOf(TimeoutException.class);
        assertThat(backlog("c", "far.relayed")).isEqualTo(2);

        JMSContext context = qpid("main", "");
        assertThat(receive(context.createConsumer(context.createQueue("far.relayed")), 4))
                .containsExactly(0, 1, 2, 3);
        sending.get();
    }

    @Test
    void aProducerThatWaitsForCreditFollowsItsQueueToAnotherShard() {
        set("crowded", "limit.messages", "3");
        JMSContext sender = qpid("b", "");
        Queue queue = sender.createQueue("crowded");
        var sending = CompletableFuture.runAsync(() -> send(sender, queue, 0, 24));
        ShardedCluster.await("the queue is overfull", () -> backlog("main", "crowded") == 4);
        administer("main", admin -> admin.placement().set("crowded", List.of("c"), SlotTable.By.NAME, false, false));
        ShardedCluster.await("the new owner is overfull", () -> backlog("c", "crowded") == 4);

        assertReceived(qpid("main", "").createConsumer(queue), 0, 24);
        ShardedCluster.get(sending);
    }

    @ParameterizedTest
    @ValueSource(strings = {"far.batch", "keyed.batch"})
    @Tag("slow")
    void aTransactionCollectsSeveralMessagesOfEachGroupFromOtherShards(String name) throws Exception {
        set(name, "redelivery.maxDeliveries", "100");
        JMSContext context = qpid("main", "");
        send(context, context.createQueue(name), 0, 6 * GROUPS);
        try (RawClient client = new RawClient(port("b")).open()) {
            var receiver = new BatchReceiver(client, name, 2, true);
            receiver.collect(2 * GROUPS, false);
            for (int round = 0; round < 8 && receiver.committed.size() < 6 * GROUPS; round++)
                receiver.collect(2 * GROUPS, true);

            assertOnceAndInGroupOrder(receiver.committed, 0, 6 * GROUPS);
        }
    }

    @Test
    void aMessageOfAnotherShardThatIsReleasedRepeatedlyLetsTheNextOnePass() throws Exception {
        JMSContext context = qpid("b", PULL);
        Queue queue = context.createQueue("far.released");
        send(context, queue, 0, 2);
        CompletableFuture<Void> passed = new CompletableFuture<>();
        context.createConsumer(queue).setMessageListener(message -> {
            if (!isFirst(message)) passed.complete(null);
            else if (!passed.isDone()) throw new IllegalStateException("poison");
        });

        ShardedCluster.get(passed);
    }

    private static boolean isFirst(Message message) {
        try {
            return message.getBody(String.class).equals("0");
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void durableAndWildcardSubscriptionsCoverAllPartitions() {
        JMSContext first = qpid("b", "?jms.clientID=audit");
        Topic topic = first.createTopic("keyed.prices.eu");
        first.createDurableConsumer(topic, "s").close();
        assertThatThrownBy(() -> qpid("c", "?jms.clientID=audit").start())
                .isInstanceOf(InvalidClientIDRuntimeException.class);
        JMSConsumer wildcard = first.createConsumer(first.createTopic("keyed.prices.*"));
        send(first, topic, 0, 24);
        assertReceived(wildcard, 0, 24);
        first.close();

        JMSContext second = qpid("c", "?jms.clientID=audit");
        try (JMSConsumer resumed = second.createDurableConsumer(topic, "s")) {
            assertReceived(resumed, 0, 24);
        }
        second.unsubscribe("s");
        for (String shard : SHARDS)
            assertThat(cluster.<Object>onShard(shard, own -> own.state().findSubscription(true, "audit", "s")))
                    .isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void largeAndDelayedMessagesReachTheirShard(String entry) throws JMSException {
        JMSContext context = qpid(entry, "?jms.forceAsyncSend=true");
        Queue queue = context.createQueue("far.large." + entry);
        byte[] body = AmqpBroker.randomBytes(5 << 20);
        context.createProducer()
                .send(queue, body)
                .send(queue, Map.<String, Object>of("body", body))
                .send(queue, "small")
                .setDeliveryDelay(100)
                .send(queue, "late");

        JMSConsumer consumer = context.createConsumer(queue);
        assertThat(consumer.receiveBody(byte[].class, SOON)).isEqualTo(body);
        assertThat(consumer.receiveBody(Map.class, SOON).get("body")).isEqualTo(body);
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("small");
        assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("late");
    }

    @Test
    void sharedSubscriptionNameIsUniqueAcrossShards() {
        JMSContext context = qpid("b", "");
        JMSConsumer first = context.createSharedConsumer(context.createTopic("far.news"), "news");

        assertThatThrownBy(() -> qpid("b", "").createSharedConsumer(context.createTopic("news"), "news"))
                .hasMessageContaining("SUBSCRIPTION_IN_USE");
        send(context, context.createTopic("far.news"), 0, 1);
        assertReceived(first, 0, 1);
    }

    @Test
    void backlogLargerThanTheWindowsFlowsBothWays() {
        JMSContext context = qpid("b", "?jms.presettlePolicy.presettleProducers=true");
        Queue queue = context.createQueue("far.bulk");
        for (int i = 0; i < 80; i++) context.createProducer().send(queue, new byte[100_000]);
        context.close();
        assertThat(backlog("c", "far.bulk")).isEqualTo(80);

        JMSConsumer consumer = qpid("b", PULL).createConsumer(queue);
        for (int i = 0; i < 80; i++) assertThat(consumer.receiveNoWait()).isNotNull();
    }

    @Test
    void resendThroughAnyBrokerAndProtocolIsDeduplicated() {
        JMSContext larch = new LarchConnectionFactory("tcp://127.0.0.1:" + cluster.port("main")).createContext();
        opened.push(larch);
        for (JMSContext context : List.of(qpid("b", ""), qpid("c", ""), larch)) {
            for (int id = 0; id < 20; id++)
                context.createProducer()
                        .setProperty("JMS_LARCH_DEDUP_ID", "größe" + id)
                        .send(context.createQueue("keyed.once"), "");
        }
        assertThat(SHARDS.stream()
                        .mapToLong(shard -> backlog(shard, "keyed.once"))
                        .sum())
                .isEqualTo(20);
    }

    @Test
    void repliesAndDeadLettersCrossShards() throws JMSException {
        JMSContext requester = qpid("b", "");
        var replies = requester.createTemporaryQueue();
        Queue requests = requester.createQueue("far.requests");
        requester.createProducer().setJMSReplyTo(replies).send(requests, "ping");
        JMSContext failing = qpid("main", "", JMSContext.SESSION_TRANSACTED);
        JMSConsumer consumer = failing.createConsumer(requests);
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(consumer.receive(SOON).getIntProperty("JMSXDeliveryCount"))
                    .isEqualTo(attempt);
            failing.rollback();
        }

        Message dead = failing.createConsumer(failing.createQueue("DLQ")).receive(SOON);
        assertThat(dead.getStringProperty(DeliveryProperties.ORIGIN)).isEqualTo("queue://far.requests");
        failing.createProducer().send(dead.getJMSReplyTo(), "failed");
        failing.commit();
        try (JMSConsumer waiting = requester.createConsumer(replies)) {
            assertThat(waiting.receiveBody(String.class, SOON)).isEqualTo("failed");
        }
        replies.delete();
    }

    @ParameterizedTest
    @CsvSource({"far.bare, far.bare", "keyed.bare, keyed.bare", "far.covered.*, far.covered.eur"})
    void bareNameFindsATopicOnAnotherShard(String subscribed, String address) throws Exception {
        JMSContext context = qpid("c", "");
        JMSConsumer subscriber = context.createConsumer(context.createTopic(subscribed));
        try (RawClient client = new RawClient(port("b")).open()) {
            client.send(RawClient.sender(0, null));
            client.send(client.transfer(0), RawClient.encode(new Properties().setTo(address), new AmqpValue<>("tea")));

            assertThat(subscriber.receiveBody(String.class, SOON)).isEqualTo("tea");
        }
    }

    /** The former owner deletes its empty copy after the prune. */
    @Test
    @Tag("slow")
    void bareNameOfAnEmptyQueueStaysAQueueWhenItMovesToAnotherShard() throws Exception {
        JMSContext context = qpid("main", "");
        context.createConsumer(context.createQueue("moved.idle")).close();
        context.createConsumer(context.createTopic("moved.>"));
        place("moved.idle", List.of("c"), SlotTable.By.NAME);
        administer("main", admin -> admin.placement().prune("moved.idle", false));
        ShardedCluster.await(
                "the former owner has deleted it",
                () -> cluster.onShard("main", main -> main.state().find(false, "moved.idle") == null));
        try (RawClient client = new RawClient(port("b")).open()) {
            client.send(RawClient.receiver(0, "moved.idle"));

            assertThat(client.expect(Attach.class).getSource().getDistributionMode())
                    .isNotEqualTo(Termini.COPY);
        }
    }

    @Test
    void foreignNameThatExistsOnAnotherShardIsReachable() {
        try (JMSContext java = new LarchConnectionFactory("tcp://127.0.0.1:" + cluster.port("main")).createContext()) {
            java.createProducer().send(java.createQueue("far.a::b"), "tea");
        }
        JMSContext context = qpid("b", "");

        assertThat(context.createConsumer(context.createQueue("far.a::b")).receiveBody(String.class, SOON))
                .isEqualTo("tea");
    }

    @Test
    void bareNameWaitsForItsShardInsteadOfGuessing() throws Exception {
        try (JMSContext context = factory("c", "").createContext()) {
            context.createConsumer(context.createTopic("far.awaited"));
        }
        try (RawClient client = new RawClient(port("b")).open()) {
            cluster.stop("c");
            try {
                client.send(RawClient.receiver(0, "far.awaited"));
            } finally {
                cluster.restart("c");
            }
            assertThat(client.expect(Attach.class).getSource().getDistributionMode())
                    .isEqualTo(Termini.COPY);
        }
    }

    @Test
    void lostShardEndsOnlyTheConnectionsThatDependOnIt() throws Exception {
        JMSContext idle = qpid("b", "");
        Queue queue = idle.createQueue("keyed.outage");
        send(idle, queue, 0, 24);
        int onMain = (int) backlog("main", "keyed.outage");
        List<Integer> received = new ArrayList<>();
        Queue quiet = idle.createQueue("keyed.quiet");
        JMSConsumer survivor = qpid("b", "").createConsumer(quiet);
        JMSConsumer consumer;
        CompletableFuture<Void> waiting;
        try (RawClient attached = new RawClient(port("b")).open()) {
            attached.send(RawClient.receiver(0, "topic://keyed.outage")); // it would miss messages
            attached.expect(Attach.class);
            cluster.stop("main");
            assertThat(attached.expect(Close.class).getError().getDescription())
                    .contains("shard 'main' is unavailable");

            consumer = qpid("c", "").createConsumer(queue);
            received.addAll(receive(consumer, 24 - onMain));
            waiting = CompletableFuture.runAsync(() -> send(idle, queue, 24, 48));
        } finally {
            cluster.restart("main");
        }
        waiting.join();
        received.addAll(receive(consumer, 24 + onMain));
        assertOnceAndInGroupOrder(received, 0, 48);
        send(idle, quiet, 0, 24);
        assertOnceAndInGroupOrder(receive(survivor, 24), 0, 24);
    }
}

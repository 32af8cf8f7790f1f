package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidClientIDRuntimeException;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.ServerSession;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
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
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.HalfSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.destination.LarchTopic;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.FoundMessage;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.extension.TransactionalProducer;
import org.larchmq.routing.SlotTable;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** The JMS API and the extensions on three real shards. Destinations under {@code keyed} are partitioned. */
@Timeout(120)
class ShardedClientTest {
    private static final long SOON = 20_000;
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static ShardedCluster cluster;
    private static Placements placements;
    private static Path certificate;
    /** One per shard. */
    private static List<String> keys;

    private final String name = "keyed.n" + NAMES.incrementAndGet();
    private final Queue queue = new LarchQueue(name);
    private final Topic topic = new LarchTopic(name);
    private final List<JMSContext> contexts = new ArrayList<>();
    private final JMSContext context = open("b", "", JMSContext.AUTO_ACKNOWLEDGE);

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws IOException {
        TlsFiles files = SelfSigned.write(directory.resolve("tls"), List.of("localhost", "127.0.0.1"), 2);
        certificate = files.certificate();
        cluster = new ShardedCluster(
                directory,
                settings -> settings.with(DestinationSettings.REDELIVERY_DELAYS, "0")
                        .with(DestinationSettings.RETENTION_TIME, "1h")
                        .with(new TlsSettings(0, files, TlsSettings.ClientCertificates.NO, false))
                        .with(new HalfSettings(100, 60_000, 20, HalfSettings.Undecided.KEEP, 1_000)),
                List::of);
        placements = new Placements(cluster.addShards("b", "c"));
        placements.set("keyed.>", SlotTable.By.KEY, "main", "b", "c");
        placements.set("whole.>", SlotTable.By.NAME, "c");
        keys = Stream.of("main", "b", "c")
                .map(shard -> placements.keyOn("keyed.any", shard))
                .toList();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @AfterEach
    void closeContexts() {
        contexts.forEach(JMSContext::close);
    }

    private static LarchConnectionFactory factory(String shard, String options) {
        return new LarchConnectionFactory("tcp://127.0.0.1:" + cluster.port(shard) + options);
    }

    private JMSContext open(String shard, String options, int mode) {
        JMSContext opened = factory(shard, options).createContext(mode);
        contexts.add(opened);
        return opened;
    }

    private Message keyed(String key) {
        return LarchMessages.ordered(context.createTextMessage(key), key);
    }

    private void sendToEachShard(Destination to) {
        for (String key : keys) context.createProducer().send(to, keyed(key));
    }

    private static void assertReceivesFromEachShard(JMSConsumer consumer) {
        assertThat(Stream.generate(() -> consumer.receiveBody(String.class, SOON))
                        .limit(keys.size()))
                .containsExactlyInAnyOrderElementsOf(keys);
        assertThat(consumer.receiveNoWait()).isNull();
    }

    private List<?> browse() throws JMSException {
        try (QueueBrowser browser = context.createBrowser(queue)) {
            return Collections.list((Enumeration<?>) browser.getEnumeration());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1000", "1, 0", "2, 1", "2, 0", "3, 1000", "0, 1000"})
    void aConsumerReadsEveryPartition(int mode, int prefetch) throws JMSException {
        sendToEachShard(queue);
        assertThat(browse()).hasSize(3);
        JMSContext receiving = open("c", "?prefetch=" + prefetch, mode);
        JMSConsumer consumer = receiving.createConsumer(queue);
        assertReceivesFromEachShard(consumer);
        if (mode == JMSContext.CLIENT_ACKNOWLEDGE) {
            receiving.recover();
            assertReceivesFromEachShard(consumer);
            receiving.acknowledge();
        } else if (mode == JMSContext.SESSION_TRANSACTED) {
            receiving.rollback();
            assertReceivesFromEachShard(consumer);
            receiving.commit();
        }
        assertThat(consumer.receive(20)).isNull();
        receiving.close();
        assertThat(browse()).isEmpty();
    }

    @Test
    void anIndividualAcknowledgementGoesToTheShardOfItsMessage() throws JMSException {
        sendToEachShard(queue);
        JMSContext receiving = open("c", "", LarchExtensions.INDIVIDUAL_ACKNOWLEDGE);
        JMSConsumer consumer = receiving.createConsumer(queue);
        List<Message> held = List.of(consumer.receive(SOON), consumer.receive(SOON), consumer.receive(SOON));
        held.get(2).acknowledge();
        held.get(0).acknowledge();
        receiving.close();
        assertThat(browse()).hasSize(1);
        assertThat(context.createConsumer(queue).receiveBody(String.class, SOON))
                .isEqualTo(held.get(1).getBody(String.class));
    }

    @Test
    void aTlsClientReachesEveryShard() {
        sendToEachShard(queue);
        String url = "tls://localhost:" + cluster.leader("c").tlsPort() + "?trust="
                + URLEncoder.encode(certificate.toString(), StandardCharsets.UTF_8)
                        .replace("+", "%20");
        try (JMSContext encrypted = new LarchConnectionFactory(url).createContext()) {
            assertReceivesFromEachShard(encrypted.createConsumer(queue));
        }
    }

    @Test
    void prefetchedMessagesAreRecalledFromEveryPartition() {
        sendToEachShard(queue);
        open("c", "", JMSContext.AUTO_ACKNOWLEDGE).createConsumer(queue);
        assertReceivesFromEachShard(context.createConsumer(queue));
    }

    @Test
    void oneThreadCallsTheListenerAndFailedMessagesAreDeadLetteredOnEachShard() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        open("main", "", JMSContext.AUTO_ACKNOWLEDGE).createConsumer(queue).setMessageListener(message -> {
            threads.add(Thread.currentThread());
            LarchMessages.onReturn(message).deadLetter("invalid");
            throw new IllegalArgumentException("invalid");
        });
        sendToEachShard(queue);
        assertReceivesFromEachShard(context.createConsumer(new LarchQueue("DLQ")));
        assertThat(threads).hasSize(1);
    }

    @Test
    void largeMessagesAndBatchesReachTheirShards() {
        JMSConsumer consumer = context.createConsumer(queue);
        byte[] body = new byte[2 << 20];
        context.createProducer().setProperty("JMSXGroupID", keys.get(2)).send(queue, body);
        assertThat(consumer.receiveBody(byte[].class, SOON)).isEqualTo(body);
        LarchExtensions.of(context).send(queue, keys.stream().map(this::keyed).toList());
        assertReceivesFromEachShard(consumer);
    }

    @Test
    void repeatsFromDifferentSessionsAreDeduplicated() throws JMSException {
        for (int i = 0; i < 3; i++) {
            try (JMSContext session = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
                session.createProducer().send(queue, LarchMessages.deduplicated(session.createMessage(), "payment"));
            }
        }
        assertThat(browse()).hasSize(1);
    }

    @Test
    void aReplyFindsTheTemporaryQueueOnAnotherShard() throws JMSException {
        TemporaryQueue replies = context.createTemporaryQueue();
        Queue requests = new LarchQueue("whole.requests");
        context.createProducer().setJMSReplyTo(replies).send(requests, "ping");
        JMSContext responder = open("main", "", JMSContext.AUTO_ACKNOWLEDGE);
        Destination replyTo = responder.createConsumer(requests).receive(SOON).getJMSReplyTo();
        responder.createProducer().send(replyTo, "pong");
        try (JMSConsumer consumer = context.createConsumer(replies)) {
            assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo("pong");
        }
        replies.delete();
        assertThatThrownBy(() -> responder.createProducer().send(replyTo, "late"))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
    }

    @Test
    void aClientIdIsUniqueAcrossShards() {
        JMSContext holder = open("b", "?clientId=unique", JMSContext.AUTO_ACKNOWLEDGE);
        assertThatThrownBy(() -> factory("c", "?clientId=unique").createConnection())
                .isInstanceOf(InvalidClientIDException.class);
        JMSContext next = open("c", "", JMSContext.AUTO_ACKNOWLEDGE);
        assertThatThrownBy(() -> next.setClientID("unique")).isInstanceOf(InvalidClientIDRuntimeException.class);
        holder.close();
        next.setClientID("unique");
    }

    @Test
    void everyKindOfSubscriptionSpansThePartitions() {
        JMSContext other = open("c", "?clientId=subscriber", JMSContext.AUTO_ACKNOWLEDGE);
        other.createDurableConsumer(topic, "durable").close();
        other.createSharedDurableConsumer(new LarchTopic("keyed.*"), "wild").close();
        List<JMSConsumer> live = List.of(
                other.createConsumer(topic, null, true),
                other.createSharedConsumer(topic, "shared"),
                other.createConsumer(new LarchTopic(">")));
        JMSConsumer noLocal = context.createConsumer(topic, null, true);
        sendToEachShard(topic);
        live.forEach(ShardedClientTest::assertReceivesFromEachShard);
        assertThat(noLocal.receiveNoWait()).isNull();
        assertReceivesFromEachShard(other.createDurableConsumer(topic, "durable"));
        try (JMSConsumer wild = other.createSharedDurableConsumer(new LarchTopic("keyed.*"), "wild")) {
            assertReceivesFromEachShard(wild);
        }
        other.unsubscribe("wild");
        assertThatThrownBy(() -> other.unsubscribe("durable")).hasMessageContaining("durable");
    }

    @Test
    void theNameOfASharedSubscriptionIsUniqueAcrossShards() {
        JMSContext other = open("main", "", JMSContext.AUTO_ACKNOWLEDGE);
        JMSConsumer first = context.createSharedConsumer(new LarchTopic("whole.prices"), "prices");
        assertThatThrownBy(() -> other.createSharedConsumer(new LarchTopic("unplaced"), "prices"))
                .hasMessageContaining("another topic");
        first.close();
        other.createSharedConsumer(new LarchTopic("unplaced"), "prices");
    }

    @Test
    void aDurableSubscriptionIsReplacedOnAllShards() {
        context.createSharedDurableConsumer(topic, "replaced").close();
        sendToEachShard(topic);
        context.createSharedDurableConsumer(new LarchTopic("whole.news"), "replaced")
                .close();
        assertThat(context.createSharedDurableConsumer(topic, "replaced").receiveNoWait())
                .isNull();
    }

    @Test
    void aConnectionConsumerLendsFromEveryPartition() throws Exception {
        List<Message> received = new CopyOnWriteArrayList<>();
        try (Connection connection = factory("c", "").createConnection()) {
            Session session = connection.createSession();
            session.setMessageListener(received::add);
            ServerSession server = new ServerSession() {
                @Override
                public Session getSession() {
                    return session;
                }

                @Override
                public void start() {
                    session.run();
                }
            };
            connection.createConnectionConsumer(queue, null, () -> server, 1);
            connection.start();
            sendToEachShard(queue);
            ShardedCluster.await("all are processed", () -> received.size() == 3);
        }
        assertThat(browse()).isEmpty();
    }

    @Test
    void everyShardChecksBackAndAHalfCannotSpanShards() {
        AtomicInteger executions = new AtomicInteger();
        LocalTransactionListener listener = new LocalTransactionListener() {
            @Override
            public Decision execute(HalfMessage half, Object argument) {
                executions.incrementAndGet();
                return Decision.UNKNOWN;
            }

            @Override
            public Decision check(HalfMessage half) {
                return Decision.COMMIT;
            }
        };
        try (JMSContext sending = open("c", "", JMSContext.AUTO_ACKNOWLEDGE)) {
            TransactionalProducer producer = LarchExtensions.of(sending).transactional("shop", listener);
            List<Outgoing> spanning =
                    keys.stream().map(key -> new Outgoing(queue, keyed(key))).toList();
            assertThatThrownBy(() -> producer.send(spanning, null)).hasMessageContaining("[main, b, c]");
            assertThat(executions).hasValue(0);
            for (Outgoing each : spanning) producer.send(List.of(each), null);
        }
        LarchExtensions.of(context).transactional("shop", listener);
        assertReceivesFromEachShard(context.createConsumer(queue));
    }

    @Test
    void scheduledMessagesAreListedMovedAndCancelledOnAnyShard() throws JMSException {
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            Message message = keyed(keys.get(i % 3));
            context.createProducer().setDeliveryDelay(3_600_000L * (i + 1)).send(queue, message);
            ids.add(message.getJMSMessageID());
        }
        Schedule schedule = LarchExtensions.of(context).schedule();
        var filter = new Schedule.Filter(queue.toString(), null, null);
        assertThat(schedule.move(ids.get(5), Instant.MAX)).isEqualTo(Schedule.Answer.MOVED);
        assertThat(schedule.list(filter, "").messages())
                .extracting(Schedule.Waiting::messageId)
                .isEqualTo(ids);
        assertThat(schedule.move(ids.get(2), Instant.now())).isEqualTo(Schedule.Answer.MOVED);
        assertThat(context.createConsumer(queue).receive(SOON).getJMSMessageID())
                .isEqualTo(ids.get(2));
        assertThat(schedule.cancel(List.of("ID:1-1", ids.get(2), ids.get(1))).values())
                .containsExactly(Schedule.Answer.UNKNOWN, Schedule.Answer.DUE, Schedule.Answer.CANCELLED);
        assertThat(schedule.cancelAll(filter, false)).isEqualTo(4);
    }

    @Test
    void findAndSeekCoverEveryPartition() {
        for (String key : keys)
            context.createProducer().setJMSCorrelationID("order-7").send(queue, keyed(key));
        LarchExtensions extensions = LarchExtensions.of(context);
        List<FoundMessage> found = extensions.find("order-7");
        assertThat(found).hasSize(3);
        try (JMSConsumer consumer = context.createConsumer(queue)) {
            assertReceivesFromEachShard(consumer);
            assertThatThrownBy(extensions.seek(queue)::toBeginning).hasMessageStartingWith("cannot seek");
        }
        assertThatThrownBy(() -> extensions.seek(queue).to(Instant.now().plusSeconds(600)))
                .hasMessageContaining("outside the retained range");
        assertThat(extensions.seek(queue).dryRun().toBeginning().messages()).isEqualTo(3);
        assertThat(extensions.seek(queue).toMessage(found.get(0).id()).messages())
                .isEqualTo(3);
        assertReceivesFromEachShard(context.createConsumer(queue));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void aWaitingReceiveFollowsItsQueue(int prefetch) throws Exception {
        String moving = "waiting" + prefetch;
        JMSConsumer consumer = open("main", "?prefetch=" + prefetch, JMSContext.AUTO_ACKNOWLEDGE)
                .createConsumer(new LarchQueue(moving));
        FutureTask<String> received = new FutureTask<>(() -> consumer.receiveBody(String.class));
        new Thread(received).start();
        placements.set(moving, SlotTable.By.NAME, "c");
        placements.run(placement -> placement.prune(moving, false));
        context.createProducer().send(new LarchQueue(moving), "moved");
        assertThat(received.get()).isEqualTo("moved");
    }

    @Test
    void groupsKeepTheirOrderWhileThePlacementChanges() throws Exception {
        Queue moving = new LarchQueue("moving");
        try (Connection connection = factory("b", "").createConnection();
                var load = new KeyedLoad()) {
            connection.createSession().createConsumer(moving).setMessageListener(load.observer(KeyedLoad.Order.ALL));
            connection.start();
            load.produce(connection, moving, true);
            load.produce(connection, moving, false);
            load.awaitProgress();
            placements.set("moving", SlotTable.By.KEY, "main", "b", "c");
            load.awaitProgress();
            placements.set("moving", SlotTable.By.KEY, "c");
            load.awaitProgress();
            load.verify();
        }
    }

    @Test
    @Tag("slow")
    void unconfirmedSendsRecreateAnUnusedQueueWhereverItIsPlaced() {
        String replies = "replies." + name;
        ShardedCluster.get(cluster.leader("main")
                .inspection()
                .administrator()
                .orElseThrow()
                .submit(admin -> admin.changes()
                        .set("queue://" + replies, "deleteUnusedAfter", "1ms")
                        .thenCompose(done -> admin.changes().set("queue://" + replies, "retention.time", "none"))));
        for (String shard : List.of("main", "b", "c")) {
            if (!shard.equals("main")) placements.set(replies, SlotTable.By.NAME, shard);
            for (String text : List.of("first", "again")) {
                context.createProducer()
                        .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                        .send(new LarchQueue(replies), text);
                try (JMSConsumer consumer = context.createConsumer(new LarchQueue(replies))) {
                    assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo(text);
                }
                ShardedCluster.await(
                        "the deletion",
                        () -> cluster.onShard(shard, each -> each.state().find(false, replies) == null));
            }
        }
    }
}

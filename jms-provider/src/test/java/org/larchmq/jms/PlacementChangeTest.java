package org.larchmq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.DeliveryMode;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.Placements;
import org.larchmq.broker.ShardedCluster;
import org.larchmq.broker.administration.Changes;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.placement.PlacementAdmin;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.jms.destination.LarchQueue;
import org.larchmq.jms.destination.LarchTopic;
import org.larchmq.jms.extension.Decision;
import org.larchmq.jms.extension.HalfMessage;
import org.larchmq.jms.extension.LarchExtensions;
import org.larchmq.jms.extension.LarchMessages;
import org.larchmq.jms.extension.LocalTransactionListener;
import org.larchmq.jms.extension.Outgoing;
import org.larchmq.jms.extension.Schedule;
import org.larchmq.jms.spi.RelayedMessages;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.RelayedDeadLetter;
import org.larchmq.routing.SlotTable;
import org.larchmq.wire.ClientSecret;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.RedirectFrame;

/** Moves destinations from b to c while they hold scheduled, undecided, dead and retained messages. Clients cannot create any. */
@Tag("slow")
@Timeout(120)
class PlacementChangeTest {
    private static final long SOON = 20_000;
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static ShardedCluster cluster;
    private static Placements placements;

    private final String name = "moving.n" + NAMES.incrementAndGet();
    private final Queue queue = new LarchQueue(name);
    private final Topic topic = new LarchTopic(name);
    private final JMSContext context = new LarchConnectionFactory(
                    "failover:(tcp://127.0.0.1:" + cluster.port("main") + ")?maxReconnectDelay=200ms")
            .createContext(JMSContext.CLIENT_ACKNOWLEDGE);
    private final LarchExtensions extensions = LarchExtensions.of(context);

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        cluster = new ShardedCluster(directory, settings -> settings.withCreateDestinationsOnFirstUse(false), List::of);
        placements = new Placements(cluster.addShards("b", "c"));
        placements.set("moving.>", SlotTable.By.NAME, "b");
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void createDestinations() {
        change("b", changes -> changes.create(false, name));
        change("b", changes -> changes.create(true, name));
    }

    @AfterEach
    void closeContext() {
        context.close();
    }

    private static <T> T change(String shard, Function<Changes, CompletableFuture<T>> change) {
        return ShardedCluster.get(cluster.onShard(
                shard, leader -> change.apply(leader.administrator().changes())));
    }

    private Message grouped(String text) {
        return LarchMessages.ordered(context.createTextMessage(text), "group");
    }

    /** Returns after the switch. */
    private void startMove() {
        cluster.onShard("main", main -> main.administrator().placement().set(name, List.of("c"), null, false, false));
        ShardedCluster.await(
                "c owns " + name,
                () -> placements.routesOf("c").route(name).owners().contains("c"));
    }

    private void prune() {
        placements.awaitStable();
        placements.run(placement -> placement.prune(name, false));
    }

    private void expect(JMSConsumer consumer, String... bodies) {
        for (String body : bodies) {
            assertThat(consumer.receiveBody(String.class, SOON)).isEqualTo(body);
            context.acknowledge();
        }
    }

    @Test
    void undecidedMessagesGoFirstAndScheduledOnesComeDueWhereTheyAre() throws JMSException {
        Message scheduled = grouped("scheduled");
        context.createProducer().setDeliveryDelay(3_600_000).send(queue, scheduled);
        HalfMessage half = extensions
                .transactional("shop", new Undecided())
                .prepare(List.of(new Outgoing(queue, grouped("half"))));
        JMSConsumer consumer = context.createConsumer(queue);
        startMove();
        context.createProducer().send(queue, grouped("later"));
        assertThat(consumer.receive(500)).isNull();
        half.commit();
        expect(consumer, "half", "later");
        assertThatThrownBy(this::prune).hasMessageContaining("1 scheduled");
        assertThat(extensions.schedule().move(scheduled.getJMSMessageID(), Instant.now()))
                .isEqualTo(Schedule.Answer.MOVED);
        expect(consumer, "scheduled");
        prune();
        context.createProducer().send(queue, grouped("last"));
        expect(consumer, "last");
    }

    @Test
    void deadLetterReleasesItsGroupAndIsRedrivenOnlyOnItsNewOwner() {
        context.createProducer().send(queue, grouped("poison"));
        JMSConsumer consumer = context.createConsumer(queue);
        Message poison = consumer.receive(SOON);
        startMove();
        context.createProducer().send(queue, grouped("next"));
        LarchMessages.onReturn(poison).deadLetter("invalid");
        context.recover();
        expect(consumer, "next");
        assertThatThrownBy(this::prune).hasMessageContaining("dead letters from '" + name);
        context.createConsumer(new LarchQueue("DLQ"), "1 = 0").close();
        assertThatThrownBy(() -> context.createConsumer(new LarchQueue("moving.unknown")))
                .isInstanceOf(InvalidDestinationRuntimeException.class);
        assertThat(redriveOn("b").why()).contains("placement set '" + name + "' --shards c --move");
        moveTo("c");
        assertThat(redriveOn("c").changed()).isOne();
        expect(consumer, "poison");
        prune();
    }

    @Test
    void deadLetterWithoutAGroupIsRedrivenOnTheFormerOwner() {
        context.createProducer().send(queue, "poison");
        JMSConsumer consumer = context.createConsumer(queue);
        LarchMessages.onReturn(consumer.receive(SOON)).deadLetter("invalid");
        context.recover();
        startMove();
        placements.awaitStable();
        assertThat(redriveOn("b").changed()).isOne();
        expect(consumer, "poison");
        prune();
    }

    @Test
    void aMoveTakesBridgedDeadLettersToTheirOrigin() throws Exception {
        context.createConsumer(new LarchQueue("DLQ"), "1 = 0").close();
        Message dead = grouped("bridged");
        RelayedMessages.keepIdentity(dead, dead, "ID:1", 0, new RelayedDeadLetter(false, name, "", ""));
        change("main", changes -> changes.create(false, "ActiveMQ.DLQ"));
        context.createProducer().send(new LarchQueue("ActiveMQ.DLQ"), dead);
        assertThat(changeOn("main", MessageChanges.Change.REDRIVE, "ActiveMQ.DLQ", "")
                        .why())
                .contains("first move it to a dead-letter queue");
        changeOn("main", MessageChanges.Change.MOVE, "ActiveMQ.DLQ", "DLQ");
        assertThat(redriveOn("main").why()).contains("placement set '" + name + "' --shards b --move");

        move(name, "b");

        assertThat(redriveOn("b").changed()).isOne();
        expect(context.createConsumer(queue), "bridged");
    }

    @Test
    void theRemedyForAnOriginWithoutARuleConcernsOnlyThatOrigin() throws Exception {
        change("main", changes -> changes.create(false, "unplaced"));
        placements.set("DLQ", SlotTable.By.NAME, "c");
        change("c", changes -> changes.create(false, "DLQ"));
        Message dead = grouped("bridged");
        RelayedMessages.keepIdentity(dead, dead, "ID:2", 0, new RelayedDeadLetter(false, "unplaced", "", ""));
        context.createProducer().send(new LarchQueue("DLQ"), dead);
        assertThat(redriveOn("c").why()).contains("placement set 'unplaced' --shards main --move");

        move("unplaced", "main");

        assertThat(redriveOn("main").changed()).isOne();
        expect(context.createConsumer(new LarchQueue("unplaced")), "bridged");
        placements.set("DLQ", SlotTable.By.NAME, "main");
    }

    /** Repeats the placement of the queue with a move. */
    private void moveTo(String shard) {
        move(placements.routesOf("main").route(name).rule().pattern(), shard);
    }

    private static void move(String pattern, String shard) {
        placements.run(placement -> placement.set(pattern, List.of(shard), null, false, OptionalInt.of(0), false));
        ShardedCluster.await(
                "the move has ended",
                () -> placements.run(PlacementAdmin::moveProgress).isDone());
    }

    private static MessageChanges.Step redriveOn(String shard) {
        return changeOn(shard, MessageChanges.Change.REDRIVE, "DLQ", "");
    }

    private static MessageChanges.Step changeOn(
            String shard, MessageChanges.Change change, String queue, String target) {
        var request = new MessageChanges.Request(change, queue, MessageFilter.ALL, target);
        return change(shard, changes -> changes.messages(request, "begin", 10));
    }

    @Test
    void offlineWildcardSubscriberKeepsItsOrderAcrossRestarts() {
        Topic pattern = new LarchTopic(name + ".#");
        context.createSharedDurableConsumer(pattern, name).close();
        context.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT).send(topic, grouped("first"));
        startMove();
        context.createProducer().send(topic, grouped("second"));
        cluster.restart("b");
        cluster.restart("c");
        try (JMSConsumer consumer = context.createSharedDurableConsumer(pattern, name)) {
            expect(consumer, "first", "second");
        }
        context.unsubscribe(name);
        prune();
    }

    @Test
    void seekReplaysWhatFormerAndCurrentOwnersRetain() {
        change("main", changes -> changes.set("queue://" + name, "retention.time", "1h"));
        ShardedCluster.get(
                cluster.onShard("main", main -> main.sharding().registry().awaitCopies(SOON)));
        context.createProducer().send(queue, grouped("old"));
        startMove();
        context.createProducer().send(queue, grouped("new"));
        try (JMSConsumer consumer = context.createConsumer(queue)) {
            expect(consumer, "old", "new");
        }
        assertThatThrownBy(this::prune).hasMessageContaining("1 retained");
        assertThat(extensions.seek(queue).toBeginning().messages()).isEqualTo(2);
        JMSConsumer consumer = context.createConsumer(queue);
        assertThat(Stream.generate(() -> consumer.receiveBody(String.class, SOON))
                        .limit(2))
                .containsExactlyInAnyOrder("old", "new");
    }

    @Test
    void transactionAcrossTheSealRollsBackWholeAndSucceedsAgain() {
        try (JMSContext transacted = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            transacted.createProducer().send(queue, grouped("discarded"));
            startMove();
            transacted.createProducer().send(queue, grouped("discarded too"));
            assertThatThrownBy(transacted::commit).isInstanceOf(TransactionRolledBackRuntimeException.class);
            transacted.createProducer().send(queue, grouped("retried"));
            transacted.commit();
        }
        JMSConsumer consumer = context.createConsumer(queue);
        expect(consumer, "retried");
        assertThat(consumer.receiveNoWait()).isNull();
    }

    @Test
    void protocol4IsRedirectedToMain() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port("b"))) {
            ByteWriter hello = new ByteWriter(128);
            new Frames.Hello(4, 4, "", "", "", "old", 0, 0, ClientSecret.random()).encode(hello);
            socket.getOutputStream().write(hello.toByteArray());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteReader frame = new ByteReader(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            assertThat(FrameType.of(frame.getByte())).isEqualTo(FrameType.REDIRECT);
            assertThat(RedirectFrame.decode(frame).leader().port()).isEqualTo(cluster.port("main"));
        }
    }

    private static final class Undecided implements LocalTransactionListener {
        @Override
        public Decision execute(HalfMessage half, Object argument) {
            return Decision.UNKNOWN;
        }

        @Override
        public Decision check(HalfMessage half) {
            return Decision.UNKNOWN;
        }
    }
}

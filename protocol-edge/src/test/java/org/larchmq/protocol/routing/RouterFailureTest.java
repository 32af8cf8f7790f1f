package org.larchmq.protocol.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.placement.SimulatedShards;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.SlotTable;

/** Loses a stream or a shard at every step of the router's work. Queues under {@code b.} and {@code c.} are on those shards. */
class RouterFailureTest {
    private static final List<String> SHARDS = List.of("main", "b", "c");
    private static final List<Long> COMMITTED = List.of(1L, 1L, 0L);
    private static final List<Long> ROLLED_BACK = List.of(0L, 0L, 1L);

    private final SimulatedShards shards = new SimulatedShards(1, SimulatedBroker.SETTINGS, "main", "b", "c");

    enum Fault {
        CUT,
        CRASH
    }

    @BeforeEach
    void placeQueues() {
        place("b.>", "b");
        place("c.>", "c");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"main", "b", "c"})
    void aCommitIsAtomicWhenAStreamIsLost(String victim) {
        failEachStepOfACommit(Fault.CUT, victim);
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"main", "b", "c"})
    void aCommitIsAtomicWhenAShardCrashes(String victim) {
        failEachStepOfACommit(Fault.CRASH, victim);
    }

    @Test
    void aConsumerTimesOutOnlyWhenItSettlesNothingOnAnyShard() {
        place("spread", "b", "c");
        shards.broker("main").administer(admin -> admin.changes().set("queue://spread", "consumers.timeout", "2s"));
        SimulatedProxy proxy = new SimulatedProxy(shards, "main");
        proxy.session.client().protocol("amqp");
        int handle = proxy.openQueue("spread");
        for (int i = 1; i <= 24; i++) proxy.send(i, 0, handle, new Draft().key("g" + i));
        proxy.runUntil(() -> proxy.receipts.size() == 24);
        assertThat(depth("b", "spread")).isBetween(6L, 18L);
        proxy.consume("spread");
        proxy.runUntil(() -> proxy.received.size() == 24);

        for (int i = 1; i <= 6; i++) {
            long dueMillis = shards.clock.currentTimeMillis() + 1000;
            proxy.runUntil(() -> shards.clock.currentTimeMillis() >= dueMillis);
            assertThat(proxy.isClosed()).isFalse();
            proxy.session.acknowledge(0, new Deliveries().of(1, 0).add(i, 1));
        }

        proxy.expectedClose = ErrorCode.CONSUMER_TIMEOUT;
        proxy.runUntil(proxy::isClosed);
        assertThat(drain("spread")).hasSize(18);
    }

    private void failEachStepOfACommit(Fault fault, String victim) {
        // main coordinates in both cases, so the second proxy can lose the decision
        for (String home : List.of("main", "c")) {
            Set<List<Long>> outcomes = new HashSet<>();
            boolean isAfterLastStep = false;
            for (int steps = 0; !isAfterLastStep; steps++) {
                String name = "via-" + home + "-step-" + steps;
                SimulatedProxy proxy = new SimulatedProxy(shards, home);
                CompletableFuture<Answer> commit = relay(proxy, name);
                for (int i = 0; i < steps; i++) proxy.step();
                isAfterLastStep = commit.isDone();

                inject(proxy, fault, victim);
                proxy.runUntil(() -> {
                    assertSendsComeFirst(name);
                    return (commit.isDone() || proxy.isClosed()) && isResolved();
                });

                assertThat(depths(name)).as(name).isIn(COMMITTED, ROLLED_BACK);
                if (commit.isDone())
                    assertThat(depths(name))
                            .as(name)
                            .isEqualTo(commit.join() instanceof Answer.Refused ? ROLLED_BACK : COMMITTED);
                outcomes.add(depths(name));
                proxy.disconnect();
                if (depths(name).equals(ROLLED_BACK))
                    assertThat(drain("c." + name)).containsExactly(1L);
            }
            assertThat(outcomes).hasSize(2);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"main", "b", "c"})
    void reroutedSendsAreStoredOnceAndInOrderWhenAStreamIsLost(String victim) {
        failEachStepOfARerouting(Fault.CUT, victim);
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"main", "b", "c"})
    void reroutedSendsAreStoredOnceAndInOrderWhenAShardCrashes(String victim) {
        failEachStepOfARerouting(Fault.CRASH, victim);
    }

    private void failEachStepOfARerouting(Fault fault, String victim) {
        boolean isAfterLastStep = false;
        for (int steps = 0; !isAfterLastStep; steps++) {
            String queue = "b.step-" + steps;
            SimulatedProxy proxy = new SimulatedProxy(shards, "main");
            int handle = sendAcrossASwitch(proxy, queue);
            for (int i = 0; i < steps; i++) proxy.step();
            isAfterLastStep = proxy.receipts.size() == 3;
            if (isAfterLastStep) assertThat(proxy.trace).containsSubsequence("STALE_ROUTE b", "SEND c");

            proxy.send(4, 0, handle, grouped());
            inject(proxy, fault, victim);
            proxy.runUntil(() -> proxy.receipts.size() == 4 || proxy.isClosed());
            proxy.disconnect();

            List<Long> stored = drain(queue);
            assertThat(proxy.receipts.values()).as(queue).containsOnly(ErrorCode.OK);
            assertThat(stored)
                    .as(queue)
                    .containsAll(proxy.receipts.keySet())
                    .isEqualTo(LongStream.rangeClosed(1, stored.size()).boxed().toList());
        }
    }

    @Test
    void aNonDurableMqttSubscriptionDoesNotOpenWithoutOneOfItsShards() {
        SimulatedProxy proxy = new SimulatedProxy(shards, "main");
        proxy.session.client().protocol(MqttTerms.PROTOCOL);
        proxy.crash("b");
        var source = new ConsumerRequest.Source(DestinationKind.TOPIC, "*.state", "", true);
        var request = new ConsumerRequest(
                1,
                source,
                ConsumerRequest.Terms.PLAIN,
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(0, 0),
                false,
                false);

        assertThat(proxy.await(proxy.request(id -> proxy.session.consume(id, request))))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.SHARD_UNAVAILABLE));
    }

    @Test
    void losingAShardBeforeAnythingIsSentToItKeepsTheConnection() {
        SimulatedProxy proxy = new SimulatedProxy(shards, "main");
        sendAcrossASwitch(proxy, "b.q");
        proxy.runUntil(() -> proxy.trace.contains("OPEN_ROUTED c"));

        inject(proxy, Fault.CRASH, "c");

        assertThat(proxy.awaitReceipt(3)).isEqualTo(ErrorCode.OK);
        assertThat(drain("b.q")).containsExactly(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CUT", "CRASH"})
    void aConsumerSurvivesAShardOfWhichItHoldsNothing(Fault fault) {
        SimulatedProxy reader = new SimulatedProxy(shards, "main");
        reader.consume("b.q");
        inject(reader, fault, "b");
        store(new SimulatedProxy(shards, "main"), 1, 0, "b.q");
        reader.runUntil(() -> reader.isClosed() || !reader.received.isEmpty());
        assertThat(reader.received).containsExactly(1L);
        inject(reader, fault, "b");
        reader.runUntil(reader::isClosed); // its acknowledgement could no longer take effect
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavingIsRefusedIfALostShardHadNotConfirmedAnAcknowledgement(boolean syncsFirst) {
        SimulatedProxy reader = receiveAndAcknowledge();
        inject(reader, Fault.CRASH, "b");
        reader.runUntil(reader.steps::isEmpty);
        assertThat(depth("b", "b.q")).isOne();
        if (syncsFirst) reader.await(reader.request(id -> reader.session.acknowledge(id, new Deliveries())));

        assertThat(reader.await(reader.request(reader.session::leave))).isInstanceOf(Answer.Refused.class);
    }

    @Test
    void leavingSucceedsIfAShardIsLostLongAfterAnAcknowledgement() {
        SimulatedProxy reader = receiveAndAcknowledge();
        long dueMillis = shards.clock.currentTimeMillis() + 2000;
        reader.runUntil(() -> shards.clock.currentTimeMillis() >= dueMillis);
        inject(reader, Fault.CRASH, "b");
        reader.runUntil(reader.steps::isEmpty);

        assertThat(reader.await(reader.request(id -> reader.session.closeConsumer(id, 1, 1))))
                .isEqualTo(Answer.DONE);
        assertThat(reader.await(reader.request(reader.session::leave))).isEqualTo(Answer.DONE);
        assertThat(depth("b", "b.q")).isZero();
    }

    @Test
    void closingAConsumerIsRefusedIfALostShardHadNotConfirmedItsAcknowledgement() {
        SimulatedProxy reader = receiveAndAcknowledge();
        inject(reader, Fault.CRASH, "b");
        reader.runUntil(reader.steps::isEmpty);
        assertThat(depth("b", "b.q")).isOne();

        assertThat(reader.await(reader.request(id -> reader.session.closeConsumer(id, 1, 1))))
                .isInstanceOf(Answer.Refused.class);
    }

    private SimulatedProxy receiveAndAcknowledge() {
        SimulatedProxy reader = new SimulatedProxy(shards, "main");
        store(reader, 1, 0, "b.q");
        reader.consume("b.q");
        reader.runUntil(() -> !reader.received.isEmpty());
        reader.session.acknowledge(0, new Deliveries().of(1, 0).add(1, 1));
        return reader;
    }

    @Test
    void aSendToAShardThatStaysDownIsRefusedWithoutDelayingOthers() {
        SimulatedProxy proxy = new SimulatedProxy(shards, "main");
        int handle = proxy.openQueue("b.q");
        proxy.crash("b");
        proxy.runUntil(proxy.steps::isEmpty);

        proxy.send(1, 0, handle, grouped());
        store(proxy, 2, 0, "c.q");
        assertThat(proxy.receipts).containsOnlyKeys(2L);
        assertThat(proxy.awaitReceipt(1)).isEqualTo(ErrorCode.SHARD_UNAVAILABLE);

        shards.start("b");
        store(proxy, 3, 0, "b.q");
        assertThat(drain("b.q")).containsExactly(3L);
    }

    @Test
    void ungroupedMessagesStartOnAReachableShardOfEachDestination() {
        place("first", "main", "b");
        place("second", "b", "c");
        shards.crash("c");
        for (int session = 0; session < 4; session++) {
            SimulatedProxy proxy = new SimulatedProxy(shards, "main");
            proxy.send(1, 0, proxy.openQueue("first"), new Draft());
            proxy.send(2, 0, proxy.openQueue("second"), new Draft());
            assertThat(List.of(proxy.awaitReceipt(1), proxy.awaitReceipt(2))).containsOnly(ErrorCode.OK);
        }
        assertThat(depth("main", "first")).isEqualTo(2);
    }

    @Test
    void aRefusedDecisionRollsBackAllAndKeepsTheConnection() {
        SimulatedProxy proxy = new SimulatedProxy(shards, "c");
        CompletableFuture<Answer> commit = relay(proxy, "q");
        proxy.runUntil(() -> proxy.trace.contains("CROSS_SHARD b"));
        shards.advance(20_000); // the prepared shards stop waiting for the decision

        assertThat(proxy.await(commit)).isInstanceOf(Answer.Refused.class);
        assertThat(isResolved()).isTrue();
        assertThat(depths("q")).isEqualTo(ROLLED_BACK);
        proxy.runUntil(() -> proxy.received.equals(List.of(1L, 1L)));
    }

    /** Starts to commit a transaction that has received on c, and sent on main and b. */
    private CompletableFuture<Answer> relay(SimulatedProxy proxy, String name) {
        store(proxy, 1, 0, "c." + name);
        proxy.consume("c." + name);
        proxy.runUntil(() -> !proxy.received.isEmpty());
        store(proxy, 2, 1, "main." + name);
        store(proxy, 3, 1, "b." + name);
        return proxy.request(id ->
                proxy.session.commit(id, 1, null, new Deliveries().of(1, 0).add(1, 1), MessageList.EMPTY));
    }

    /** Stores message 1 on b, and gives the queue to c while 2 and 3 are on their way to b. Returns the handle. */
    private int sendAcrossASwitch(SimulatedProxy proxy, String queue) {
        SimulatedProxy slowSender = new SimulatedProxy(shards, "b");
        slowSender.openQueue(queue); // delays the seal until it disconnects
        shards.submit(admin -> admin.set(queue, List.of("c"), SlotTable.By.KEY, false, false));
        shards.advance(100);
        int handle = store(proxy, 1, 0, queue);
        slowSender.disconnect();
        proxy.send(2, 0, handle, grouped());
        proxy.send(3, 0, handle, grouped());
        shards.advance(500);
        assertThat(shards.routes().route(queue).owners()).containsExactly("c");
        return handle;
    }

    private void inject(SimulatedProxy proxy, Fault fault, String victim) {
        if (fault == Fault.CUT) proxy.cut(victim);
        else proxy.crash(victim);
        shards.start(victim);
    }

    private static int store(SimulatedProxy proxy, long number, long transactionId, String queue) {
        int handle = proxy.openQueue(queue);
        proxy.send(number, transactionId, handle, grouped());
        assertThat(proxy.awaitReceipt(number)).isEqualTo(ErrorCode.OK);
        return handle;
    }

    private static Draft grouped() {
        return new Draft().key("k");
    }

    /** Consumes a queue on all shards, and returns the numbers of its messages. */
    private List<Long> drain(String queue) {
        SimulatedProxy reader = new SimulatedProxy(shards, "main");
        reader.consume(queue);
        for (int next = 1; SHARDS.stream().anyMatch(shard -> depth(shard, queue) > 0); next++) {
            int sequence = next;
            reader.runUntil(() -> reader.received.size() >= sequence);
            reader.await(reader.request(id ->
                    reader.session.acknowledge(id, new Deliveries().of(1, 0).add(sequence, 1))));
        }
        reader.disconnect();
        return reader.received;
    }

    private void place(String pattern, String... owners) {
        shards.await(shards.submit(admin -> admin.set(pattern, List.of(owners), SlotTable.By.KEY, false, false)));
        shards.advance(500);
    }

    private void assertSendsComeFirst(String name) {
        if (depth("c", "c." + name) == 0) assertThat(depths(name)).as(name).isEqualTo(COMMITTED);
    }

    private boolean isResolved() {
        return SHARDS.stream()
                .allMatch(shard -> shards.broker(shard).shard.state().branches().size() == 0);
    }

    private List<Long> depths(String name) {
        return SHARDS.stream().map(shard -> depth(shard, shard + "." + name)).toList();
    }

    private long depth(String shard, String queue) {
        var found = shards.broker(shard).shard.state().find(false, queue);
        return found == null ? 0 : found.unsettledMessages();
    }
}

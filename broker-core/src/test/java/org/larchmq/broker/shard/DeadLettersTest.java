package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Trail;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A message that is given up or expires says in its new queue what became of it, also after a loss of power. */
class DeadLettersTest {
    private static final BrokerSettings SETTINGS = SimulatedBroker.SETTINGS.with(new BrokerSettings.Destinations(
            true,
            SimulatedBroker.SETTINGS.destinations().ofAll(),
            DestinationRules.NONE.with("queue://kept.>", DestinationSettings.EXPIRY_QUEUE, "expired")));
    private static final int SHARED = SimulatedClient.DURABLE | SimulatedClient.SHARED;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SETTINGS);
    private SimulatedClient client = broker.connect("shop");

    private void restartAfterPowerLoss() {
        disk = disk.afterPowerLoss();
        broker = new SimulatedBroker(disk, clock, false, SETTINGS);
        client = broker.connect("shop");
    }

    private void send(DestinationKind kind, String name, boolean persistent, long expiration) {
        byte[] message = SimulatedClient.message(7, 1, new byte[10], persistent, 4, expiration);
        client.send(client.handle(kind, name), message, code -> {});
        broker.run();
    }

    private List<SimulatedClient.Delivery> consume(int consumer, String queue) {
        client.deliveries.clear();
        client.consume(consumer, DestinationKind.QUEUE, queue, "", 100, reply -> {});
        broker.run();
        return List.copyOf(client.deliveries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeadLetterSaysWhyAndByWhomItWasGivenUp(boolean persistent) {
        send(DestinationKind.QUEUE, "orders", persistent, 0);
        consume(1, "orders");
        for (int attempt = 1; attempt <= SimulatedBroker.MAX_DELIVERIES; attempt++) {
            client.session.giveBack(1, attempt, OnReturn.causedBy("no stock " + attempt));
            broker.run();
        }
        long givenUpAt = clock.currentTimeMillis();
        broker.advance(1000);
        for (boolean hasRestarted : new boolean[] {false, true}) {
            if (hasRestarted) restartAfterPowerLoss();
            List<SimulatedClient.Delivery> dead = consume(2, "DLQ");
            assertThat(dead).hasSize(1);
            assertThat(dead.get(0).trail())
                    .isEqualTo(new Trail(
                            DestinationKind.QUEUE,
                            "orders",
                            "",
                            "not consumed after the last attempt",
                            "no stock 4",
                            4,
                            givenUpAt,
                            "shop (simulated)",
                            0));
            assertThat(consume(3, "orders")).isEmpty();
        }
    }

    @Test
    void anApplicationHasAMessageGivenUpAtOnceOrTriedLater() {
        send(DestinationKind.QUEUE, "orders", true, 0);
        consume(1, "orders");
        client.session.giveBack(1, 1, new OnReturn(7_000, "", ""));
        broker.advance(6_999);
        assertThat(client.deliveries).hasSize(1);
        broker.advance(1);
        assertThat(client.deliveries).hasSize(2);
        client.session.giveBack(1, 2, new OnReturn(OnReturn.AS_SET, "malformed order", "line 7"));
        broker.run();
        Trail trail = consume(2, "DLQ").get(0).trail();
        assertThat(trail.reason()).isEqualTo("malformed order");
        assertThat(trail.cause()).isEqualTo("line 7");
        assertThat(trail.attempts()).isEqualTo(2);
        client.session.giveBack(2, 1, new OnReturn(OnReturn.AS_SET, "again", ""));
        broker.run();
        assertThat(client.deliveries).as("nothing gives up a dead letter").hasSize(2);
        client.session.giveBack(2, 99, new OnReturn(0, "never delivered", ""));
        client.session.giveBack(99, 1, new OnReturn(0, "no such consumer", ""));
        broker.run();
        assertThat(client.deliveries).hasSize(2);
    }

    @Test
    void aWaitThatAnApplicationAsksForIsWaitedOutAfterALossOfPower() {
        send(DestinationKind.QUEUE, "orders", true, 0);
        consume(1, "orders");
        client.session.giveBack(1, 1, new OnReturn(30_000, "", ""));
        broker.advance(10_000);
        restartAfterPowerLoss();
        assertThat(consume(1, "orders")).isEmpty();
        broker.advance(19_999);
        assertThat(client.deliveries).isEmpty();
        broker.advance(1);
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    void ofATopicTheSubscriptionThatGaveUpIsNamedAndTheOthersKeepTheirs() {
        for (int i = 1; i <= 2; i++) client.subscribe(i, "prices", "sub" + i, SHARED, "", 10, reply -> {});
        broker.run();
        send(DestinationKind.TOPIC, "prices", true, 0);
        client.session.giveBack(1, 1, new OnReturn(0, "unwanted", ""));
        broker.run();
        Trail trail = consume(3, "DLQ").get(0).trail();
        assertThat(trail.originKind()).isEqualTo(DestinationKind.TOPIC);
        assertThat(trail.subscription()).isEqualTo("sub1");
        restartAfterPowerLoss();
        for (int i = 1; i <= 2; i++) client.subscribe(i, "prices", "sub" + i, SHARED, "", 10, reply -> {});
        broker.run();
        assertThat(client.deliveries)
                .extracting(SimulatedClient.Delivery::consumerId)
                .containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anExpiredMessageGoesToTheQueueForSuchWhoeverFindsIt(boolean persistent) {
        for (boolean byConsumer : new boolean[] {true, false}) {
            send(DestinationKind.QUEUE, "kept.orders", persistent, clock.currentTimeMillis() + 50);
            broker.advance(100);
            if (byConsumer) assertThat(consume(1, "kept.orders")).isEmpty();
            else broker.advance(30_000); // the sweep comes by
            List<SimulatedClient.Delivery> expired = consume(2, "expired");
            assertThat(expired).hasSize(1);
            assertThat(expired.get(0).trail().reason()).isEqualTo("expired");
            assertThat(expired.get(0).trail().originName()).isEqualTo("kept.orders");
            client.acknowledge(true, reply -> {}, new long[] {2, 1, 1});
            client.closeConsumer(1, 0, reply -> {});
            client.closeConsumer(2, 1, reply -> {});
            broker.run();
        }
    }

    @Test
    void anExpiredMessageIsKeptInItsQueueUntilSomebodyLooksAtIt() {
        send(DestinationKind.QUEUE, "kept.orders", true, clock.currentTimeMillis() + 50);
        broker.advance(60_000);
        restartAfterPowerLoss();
        broker.advance(60_000);
        send(DestinationKind.QUEUE, "expired", true, clock.currentTimeMillis() + 50);
        broker.advance(60_000);
        assertThat(consume(2, "expired")).as("what is sent there expires there").hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyMessagesAreGivenUpInTurnsAndInOrderThoughTheirConsumerIsGone(boolean byBranch) {
        int messages = 300;
        for (int i = 1; i <= messages; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[50_000], true, 4, 0);
            client.send(client.queue("orders"), SimulatedClient.keyed("key" + i % 7, message), code -> {});
            broker.run();
        }
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10 * messages, reply -> {});
        long[] all = {1, 1, messages};
        for (int attempt = 1; attempt < SimulatedBroker.MAX_DELIVERIES; attempt++, all[1] += messages) {
            broker.run();
            client.giveBack(true, reply -> {}, all.clone());
        }
        broker.run();
        BranchId branch = new BranchId(1, new byte[] {1}, new byte[0]);
        if (byBranch) {
            client.startBranch(branch, false, 1, 0, reply -> {});
            client.endBranch(branch, false, List.of(), List.of(), reply -> {}, all);
            broker.answer(then -> client.prepareBranch(branch, then));
            client.closeConsumer(1, all[1] + messages, reply -> {});
        }
        long before = broker.shard.log().endOffset();
        if (byBranch) client.rollbackBranch(branch, reply -> {});
        else client.giveBack(true, reply -> {}, all);
        client.closeConsumer(1, all[1] + messages, reply -> {});
        do {
            assertThat(broker.shard.log().endOffset() - before)
                    .as("bytes of a step")
                    .isLessThan(3 << 20);
            before = broker.shard.log().endOffset();
        } while (broker.loop.runOne());
        client.deliveries.clear();
        client.consume(2, DestinationKind.QUEUE, "DLQ", "", 10 * messages, reply -> {});
        broker.run();
        assertThat(client.deliveries.stream().map(SimulatedClient.Delivery::messageSequence))
                .hasSize(messages)
                .isSorted();
        send(DestinationKind.QUEUE, "orders", true, 0);
        client.send(
                client.queue("orders"),
                SimulatedClient.keyed("key1", SimulatedClient.message(7, 999, new byte[1], true, 4, 0)),
                code -> {});
        assertThat(consume(3, "orders")).as("the keys go on").hasSize(2);
    }

    @Test
    void whatASubscriberGivesUpJustBeforeItsSubscriptionEndsIsKept() {
        int messages = 100;
        client.subscribe(1, "prices", "", 0, "", 10 * messages, reply -> {});
        for (int i = 1; i <= messages; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[50_000], true, 4, 0);
            client.send(client.handle(DestinationKind.TOPIC, "prices"), message, code -> {});
            broker.run();
        }
        for (int attempt = 0; attempt < SimulatedBroker.MAX_DELIVERIES; attempt++) {
            broker.run();
            client.giveBack(true, reply -> {}, new long[] {1, 1L + attempt * messages, messages});
        }
        client.closeConsumer(1, Integer.MAX_VALUE, reply -> {});
        broker.run();
        assertThat(consume(2, "DLQ")).hasSize(messages);
    }
}

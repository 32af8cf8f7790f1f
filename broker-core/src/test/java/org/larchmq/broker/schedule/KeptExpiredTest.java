package org.larchmq.broker.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Expired messages of destinations that keep them (expiry.queue) come to that queue once, whoever finds them, and stay. */
class KeptExpiredTest {
    private static final BrokerSettings SETTINGS =
            SimulatedBroker.SETTINGS.with(DestinationSettings.EXPIRY_QUEUE, "expired");
    private static final int DURABLE = SimulatedClient.DURABLE | SimulatedClient.SHARED;
    private static final int MESSAGES = 3;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SETTINGS);
    private SimulatedClient client = broker.connect();

    private void sendExpiring(DestinationKind kind, String name, boolean persistent) {
        for (int i = 1; i <= MESSAGES; i++) {
            byte[] message =
                    SimulatedClient.message(7, i, new byte[10], persistent, 4, clock.currentTimeMillis() + 1_000);
            client.send(client.handle(kind, name), message, code -> {});
        }
        broker.run();
    }

    private List<Delivery> receive(String queue) {
        SimulatedClient consumer = broker.connect();
        consumer.consume(1, DestinationKind.QUEUE, queue, "", 100, reply -> {});
        broker.run();
        List<Delivery> all = List.copyOf(consumer.deliveries);
        consumer.disconnect();
        broker.run();
        return all;
    }

    private void seconds(int count) {
        for (int i = 0; i < count; i++) broker.advance(1_000);
    }

    private void assertKept() {
        List<Delivery> kept = receive("expired");
        assertThat(kept).extracting(Delivery::messageSequence).containsExactly(1L, 2L, 3L);
        assertThat(kept).allSatisfy(each -> assertThat(each.trail().reason()).isEqualTo("expired"));
    }

    /** A consumer comes upon them, or nobody does and the broker looks itself. */
    @ParameterizedTest(name = "persistent {0}, found by a consumer {1}")
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theyAreKeptWhoeverFindsThem(boolean persistent, boolean byConsumer) {
        sendExpiring(DestinationKind.QUEUE, "orders", persistent);
        seconds(byConsumer ? 2 : 60);
        assertThat(receive("orders")).isEmpty();
        assertKept();
        seconds(60);
        assertThat(receive("expired")).as("they do not expire again").hasSize(MESSAGES);
    }

    @Test
    void thoseOfATemporaryQueueAreDropped() {
        var made = broker.answer(then -> client.open(DestinationKind.TEMPORARY_QUEUE, "", then));
        byte[] message = SimulatedClient.message(7, 1, new byte[10], true, 4, clock.currentTimeMillis() + 1_000);
        client.send((int) made.value(), message, code -> {});
        broker.run();
        seconds(60);
        assertThat(receive("expired")).isEmpty();
        assertThat(broker.shard.state().find(false, made.name()).unsettledMessages())
                .isZero();
    }

    @Test
    void eachSubscriptionOfATopicGivesUpItsOwn() {
        for (int i = 1; i <= 2; i++) {
            client.subscribe(i, "prices", "sub" + i, DURABLE, "", 0, reply -> {});
            broker.run();
            client.closeConsumer(i, 0, reply -> {});
        }
        sendExpiring(DestinationKind.TOPIC, "prices", true);
        seconds(60);
        assertThat(receive("expired"))
                .hasSize(2 * MESSAGES)
                .extracting(each -> each.trail().subscription())
                .containsOnly("sub1", "sub2");
    }

    /** They can neither be kept nor be dropped then, and are handed to nobody. */
    @ParameterizedTest(name = "found by a consumer {0}")
    @CsvSource({"true", "false"})
    void withoutRoomInTheLogTheyWaitUntilThereIsSome(boolean byConsumer) {
        sendExpiring(DestinationKind.QUEUE, "orders", true);
        client.queue("expired");
        broker.run();
        broker.fillTheLog(disk, Integer.MAX_VALUE);
        seconds(byConsumer ? 2 : 30);
        assertThat(receive("orders")).isEmpty();
        disk.capacity(1L << 40);
        seconds(60);
        assertKept();
        assertThat(receive("orders")).isEmpty();
    }

    @Test
    void aLossOfPowerNeitherLosesNorDoublesThem() {
        sendExpiring(DestinationKind.QUEUE, "orders", true);
        seconds(60);
        disk = disk.afterPowerLoss();
        broker = new SimulatedBroker(disk, clock, false, SETTINGS);
        client = broker.connect();
        seconds(60);
        assertKept();
        assertThat(receive("orders")).isEmpty();
    }

    @Test
    void aStepCopiesLittleHoweverManySubscriptionsThereAre() {
        for (int i = 1; i <= 40; i++) {
            client.subscribe(i, "prices", "sub" + i, DURABLE, "", 0, reply -> {});
            broker.run();
            client.closeConsumer(i, 0, reply -> {});
        }
        for (int i = 1; i <= 5; i++) {
            byte[] message =
                    SimulatedClient.message(7, i, new byte[50_000], true, 4, clock.currentTimeMillis() + 1_000);
            client.send(client.handle(DestinationKind.TOPIC, "prices"), message, code -> {});
        }
        broker.run();
        broker.loop.advance(11_000);
        for (long before = broker.shard.log().endOffset();
                broker.loop.runOne();
                before = broker.shard.log().endOffset()) {
            assertThat(broker.shard.log().endOffset() - before)
                    .as("bytes of a step")
                    .isLessThan(1 << 20);
        }
        assertThat(broker.shard.state().find(false, "expired").unsettledMessages())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void whatASubscriptionDoesNotWantIsNotKeptForIt(boolean byConsumer) {
        client.subscribe(1, "prices", "eu", DURABLE, "region = 'eu'", 0, reply -> {});
        broker.run();
        client.closeConsumer(1, 0, reply -> {});
        SimulatedClient other = broker.storeAllOf("prices");
        sendExpiring(DestinationKind.TOPIC, "prices", true);
        other.disconnect();
        seconds(2);
        if (byConsumer) client.subscribe(2, "prices", "eu", DURABLE, "region = 'eu'", 9, reply -> {});
        seconds(60);
        assertThat(receive("expired")).isEmpty();
    }

    @Test
    void aStepAsksFewSelectors() {
        for (int i = 1; i <= 40; i++) {
            client.subscribe(i, "prices", "sub" + i, DURABLE, "region = 'eu'", 0, reply -> {});
            broker.run();
            client.closeConsumer(i, 0, reply -> {});
        }
        broker.storeAllOf("prices");
        for (int i = 1; i <= 1000; i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[10], true, 4, clock.currentTimeMillis() + 1_000);
            client.send(client.handle(DestinationKind.TOPIC, "prices"), message, code -> {});
            broker.run();
        }
        var all = broker.shard.state().find(true, "prices").subscriptions().subList(0, 40);
        LongSupplier waiting =
                () -> all.stream().mapToLong(each -> each.unsettled()).sum();
        broker.loop.advance(11_000);
        for (long before = waiting.getAsLong(); broker.loop.runOne(); before = waiting.getAsLong()) {
            assertThat(before - waiting.getAsLong()).isLessThan(10_000);
        }
        assertThat(waiting.getAsLong()).isZero();
    }
}

package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Subscriptions whose selector asks for tags: they pass over other messages by their rows, without reading the log. */
class TaggedTopicTest {
    private static final int MANY = 5_000;
    private static final int DURABLE = SimulatedClient.DURABLE | SimulatedClient.SHARED;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client = broker.connect();
    private long sent;

    private void send(int count, String tag) {
        int news = client.handle(DestinationKind.TOPIC, "news");
        for (int i = 0; i < count; i++) {
            byte[] message = SimulatedClient.tagged(7, ++sent, new byte[4_000], tag);
            client.send(news, message, code -> {});
        }
        broker.run();
    }

    private void subscribe(int flags, String selector, int credit) {
        client.subscribe(1, "news", (flags & DURABLE) != 0 ? "s" : "", flags, selector, credit, reply -> {});
        broker.run();
    }

    private void powerLoss() {
        disk = disk.afterPowerLoss();
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
    }

    private List<Long> delivered() {
        return client.deliveries.stream().map(Delivery::messageSequence).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JMS_LARCH_TAG = 'blue'",
                "JMS_LARCH_TAG IN ('green', 'blue')",
                "JMS_LARCH_TAG = 'green' OR JMS_LARCH_TAG = 'blue'",
                "JMS_LARCH_TAG = 'blue' AND number > 0",
            })
    void messagesWithOtherTagsAreNotRead(String selector) {
        subscribe(DURABLE, selector, 1);
        client.closeConsumer(1, Long.MAX_VALUE, reply -> {});
        broker.storeAllOf("news");
        send(MANY, "red");
        send(1, "blue");
        powerLoss();
        long before = disk.reads();
        subscribe(DURABLE, selector, 10);
        assertThat(delivered()).containsExactly(MANY + 1L);
        assertThat(disk.reads() - before).as("reads of the disk").isLessThan(50); // pages of rows
    }

    @Test
    void whatWasPassedOverIsSettled() {
        subscribe(DURABLE, "JMS_LARCH_TAG = 'blue'", 10);
        broker.storeAllOf("news");
        send(100, "red");
        send(1, "blue");
        send(100, "red");
        client.acknowledge(true, reply -> {}, new long[] {1, 1, 1});
        broker.run();
        powerLoss();
        subscribe(DURABLE, "JMS_LARCH_TAG = 'blue'", 10);
        assertThat(delivered()).isEmpty();
        assertThat(broker.shard.state().find(true, "news").unsettledMessages()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, DURABLE})
    void tagsWhoseHashesAreEqualAreToldApart(int flags) {
        assertThat("Aa").hasSameHashCodeAs("BB");
        subscribe(flags, "JMS_LARCH_TAG = 'Aa'", 10);
        broker.storeAllOf("news");
        send(1, "BB");
        send(1, "Aa");
        assertThat(delivered()).containsExactly(2L);
    }
}

package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Neither a stuck message nor the selectors of another destination keep messages from a consumer. */
class StarvationTest {
    private static final String COSTLY = "tag LIKE '%" + "a".repeat(400) + "b%'";
    /** Work of one evaluation that runs into its limit, with a margin. */
    private static final long EVALUATION = 510_000;

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect("app");
    private long sequence;

    private byte[] message(boolean persistent, String tag) {
        return SimulatedClient.message(7, ++sequence, new byte[0], persistent, 4, 0, tag);
    }

    @ParameterizedTest
    @CsvSource({"false, ''", "true, ''", "false, tag = 'x'", "true, tag = 'x'"})
    void costlyTopicSelectorsDoNotDelayOtherDestinations(boolean durable, String ownSelector) {
        for (int i = 1; i <= 450; i++) {
            int flags = durable ? SimulatedClient.DURABLE : 0;
            client.subscribe(i, "prices", durable ? "s" + i : "", flags, COSTLY + " OR n = " + i, 10, reply -> {});
        }
        SimulatedClient unrelated = broker.connect();
        unrelated.consume(1, DestinationKind.QUEUE, "orders", ownSelector, 10, reply -> {});
        broker.run();
        int prices = client.handle(DestinationKind.TOPIC, "prices");
        for (int i = 0; i < 3; i++) client.send(prices, message(durable, "a".repeat(180_000)), code -> {});

        for (int round = 1; round <= 5; round++) {
            long before = Selector.workSoFar();
            unrelated.send(unrelated.queue("orders"), message(true, "x"), code -> {});
            while (unrelated.deliveries.size() < round) {
                assertThat(broker.loop.runOne()).isTrue();
                broker.loop.clock().advanceMillis(1); // about one evaluation; ends the batch delay
            }
            assertThat(Selector.workSoFar() - before).isLessThan(8 * EVALUATION);
        }
    }

    @Test
    void costlySelectorThatMatchesIsEvaluatedInSlices() {
        client.subscribe(1, "prices", "s", SimulatedClient.DURABLE, COSTLY, 0, reply -> {});
        int prices = client.handle(DestinationKind.TOPIC, "prices");
        for (int i = 0; i < 30; i++) client.send(prices, message(true, "a".repeat(1_000) + "b"), code -> {});
        broker.run();
        client.credit(1, 100);
        for (long before = Selector.workSoFar(); broker.loop.runOne(); before = Selector.workSoFar()) {
            assertThat(Selector.workSoFar() - before).isLessThan(EVALUATION);
        }
        assertThat(client.deliveries).hasSize(30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void stuckMessageDoesNotStopItsPool(boolean isAcknowledgedInTheEnd) {
        int others = isAcknowledgedInTheEnd ? 5_000 : 810_000;
        int orders = client.queue("orders");
        client.consume(1, DestinationKind.QUEUE, "orders", "", others + 1, SimulatedClient.LENT, reply -> {});
        client.send(orders, message(true, null), code -> {});
        broker.run();
        for (int sent = 0; sent < others; sent += 100) {
            client.deliveries.clear();
            for (int i = 0; i < 100; i++) client.send(orders, message(false, null), code -> {});
            broker.run();
            assertThat(client.deliveries).hasSize(100);
            client.acknowledge(false, null, new long[] {1, sent + 2, 100});
        }
        if (isAcknowledgedInTheEnd) client.acknowledge(false, null, new long[] {1, 1, 1});
        client.disconnect();

        SimulatedClient next = broker.connect();
        next.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        broker.run();
        assertThat(next.deliveries)
                .extracting(Delivery::messageSequence)
                .isEqualTo(isAcknowledgedInTheEnd ? List.of() : List.of(1L));
    }

    @Test
    void idleConsumersTakeTurnsOnSlowTraffic() {
        for (int id = 1; id <= 3; id++) client.consume(id, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        for (int i = 0; i < 6; i++) {
            for (int id = 1; id <= 3; id++) client.ask(id);
            client.send(client.queue("orders"), message(false, null), code -> {});
            broker.run();
            Delivery delivery = client.deliveries.get(i);
            client.acknowledge(false, null, new long[] {delivery.consumerId(), delivery.sequence(), 1});
            client.answerRecall(delivery.consumerId(), 0, 0);
            client.credit(delivery.consumerId(), 10);
        }
        assertThat(client.deliveries).extracting(Delivery::consumerId).containsExactly(1, 2, 3, 1, 2, 3);
    }
}

package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.Row;

/** One message of a queue is damaged in the log: it costs no other message, whoever comes across it. */
class DamagedEntryTest {
    private static final int MESSAGES = 10;
    private static final int DAMAGED = 4;
    private static final long TIME_TO_LIVE_MILLIS = 60_000;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client = broker.connect();

    @BeforeEach
    void damageOne() {
        int orders = client.queue("orders");
        long expiration = clock.currentTimeMillis() + TIME_TO_LIVE_MILLIS;
        for (int i = 0; i < MESSAGES; i++) {
            client.send(orders, SimulatedClient.message(7, i, new byte[100], true, 4, expiration, "red"), code -> {});
        }
        broker.run();
        Row row = new Row();
        broker.shard.state().destination(orders).lane(4).logged().read(DAMAGED, row);
        client.disconnect();
        assertThat(broker.stop()).isTrue();
        disk.flipBit("commitlog/00000000000000000000.log", (row.physicalOffset() + 80) * 8);
        broker = SimulatedBroker.on(disk, clock);
        client = broker.connect();
    }

    private void assertAllOthers(List<Delivery> deliveries) {
        assertThat(deliveries)
                .extracting(Delivery::messageSequence)
                .containsExactly(0L, 1L, 2L, 3L, 5L, 6L, 7L, 8L, 9L);
    }

    private long unsettled() {
        return broker.shard.state().find(false, "orders").unsettledMessages();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tag = 'red'"})
    void aConsumerGetsAllOthersAndTheDamagedOneStays(String selector) {
        client.consume(1, DestinationKind.QUEUE, "orders", selector, 100, reply -> {});
        broker.run();
        assertAllOthers(client.deliveries);
        client.acknowledge(true, reply -> {}, new long[] {1, 1, MESSAGES});
        broker.run();
        assertThat(unsettled()).isEqualTo(1);
    }

    @Test
    void aBrowserAndAnOperatorSeeAllOthers() {
        client.consume(1, DestinationKind.QUEUE, "orders", "tag = 'red'", 0, SimulatedClient.BROWSER, reply -> {});
        assertThat(broker.answer(then -> client.browse(1, 100, then)).code()).isEqualTo(ErrorCode.OK);
        assertAllOthers(client.deliveries);
        SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
        Reply listed = broker.answer(then -> operator.admin("messages begin\torders", then));
        assertThat(listed.name().lines()).hasSize(MESSAGES - 1);
    }

    /** Whether the damaged one has expired cannot be told. */
    @Test
    void theOthersExpireWithoutAConsumer() {
        for (int seconds = 0; seconds < 120; seconds += 10) broker.advance(10_000);
        assertThat(unsettled()).isEqualTo(1);
        assertThat(broker.failure).isNull();
    }

    @Test
    void theQueueCanBeDeletedWithIt() {
        SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
        assertThat(broker.answer(then -> operator.admin("destination delete queue orders", then))
                        .code())
                .isEqualTo(ErrorCode.OK);
        assertThat(broker.shard.state().find(false, "orders")).isNull();
    }
}

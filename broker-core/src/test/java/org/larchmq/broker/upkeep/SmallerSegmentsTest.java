package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.session.HalfRequest.Decide;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A broker that starts with a lower store.segmentSize goes on with messages that are larger than its segments. */
class SmallerSegmentsTest {
    private static final int LARGE_SEGMENT_BYTES = 8 << 20, SMALL_SEGMENT_BYTES = 1 << 20;
    private static final int HOUR_MILLIS = 3_600_000;
    private static final BranchId BRANCH = new BranchId(1, new byte[] {1}, new byte[0]);

    private final SimulatedClock clock = new SimulatedClock();
    private final byte[] body = new byte[1_200_000];
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker;
    private SimulatedClient client;

    enum Waiting {
        IN_A_QUEUE,
        IN_PARTS,
        DELAYED,
        IN_A_HALF,
        IN_A_BRANCH
    }

    SmallerSegmentsTest() {
        new Random(1).nextBytes(body);
        start(LARGE_SEGMENT_BYTES);
    }

    private void start(int segmentBytes) {
        var store = new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 100, segmentBytes, 1 << 20, 1, 300, 1 << 20, 0);
        BrokerSettings settings =
                SimulatedBroker.SETTINGS.with(store).with(DestinationSettings.EXPIRY_QUEUE, "expired");
        broker = new SimulatedBroker(disk, clock, false, settings);
        client = broker.connect();
    }

    private void restartWithSmallSegments() {
        broker.run();
        disk = disk.afterPowerLoss();
        start(SMALL_SEGMENT_BYTES);
        broker.run();
    }

    private byte[] message(long expirationMillis, long deliveryTimeMillis) {
        return SimulatedClient.message(7, 1, body, true, 4, expirationMillis, null, deliveryTimeMillis);
    }

    private void leave(Waiting how) {
        int orders = client.queue("orders");
        byte[] message = message(0, how == Waiting.DELAYED ? clock.currentTimeMillis() + HOUR_MILLIS : 0);
        switch (how) {
            case IN_A_QUEUE, DELAYED -> client.send(orders, message, code -> {});
            case IN_PARTS -> client.sendLarge(0, orders, message, 600_000, code -> {});
            case IN_A_HALF -> client.prepareHalf("shop", orders, List.of(message), reply -> {});
            case IN_A_BRANCH -> {
                client.startBranch(BRANCH, false, 1, 0, reply -> {});
                client.endBranch(BRANCH, false, List.of(orders), List.of(message), reply -> {});
                client.prepareBranch(BRANCH, reply -> {});
            }
        }
    }

    private void assertItIsIn(String queue) {
        SimulatedClient consumer = broker.connect();
        consumer.consume(1, DestinationKind.QUEUE, queue, "", 10, reply -> {});
        broker.run();
        assertThat(consumer.deliveries).extracting(Delivery::messageSequence).containsExactly(1L);
        assertThat(consumer.deliveries.get(0).body()).isEqualTo(body);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aMessageIsMovedSoThatItsSegmentCanGo(Waiting how) {
        leave(how);
        restartWithSmallSegments();
        Filling.fill(broker, client, 3L * LARGE_SEGMENT_BYTES, 60_000);
        assertThat(broker.shard.log().startOffset()).isGreaterThan(LARGE_SEGMENT_BYTES);

        disk = disk.afterPowerLoss();
        new Catalog(disk, "catalog").discard();
        start(SMALL_SEGMENT_BYTES);
        client.half(new Decide("shop", new MessageId(7, 1), Knowledge.COMMITTED, false), reply -> {});
        client.commitBranch(BRANCH, false, reply -> {});
        broker.advance(HOUR_MILLIS);
        assertItIsIn("orders");
    }

    @Test
    void aMessageIsGivenUp() {
        leave(Waiting.IN_A_QUEUE);
        restartWithSmallSegments();
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1, reply -> {});
        broker.run();
        client.session().giveBack(1, 1, new OnReturn(0, "no stock", ""));
        assertItIsIn("DLQ");
    }

    @Test
    void anExpiredMessageIsKept() {
        client.send(client.queue("orders"), message(clock.currentTimeMillis() + 5_000, 0), code -> {});
        restartWithSmallSegments();
        broker.advance(60_000);
        assertItIsIn("expired");
    }

    @Test
    void aNewMessageOfThatSizeIsRefused() {
        leave(Waiting.IN_A_QUEUE);
        restartWithSmallSegments();
        assertThat(broker.receipt(then -> client.send(client.queue("orders"), message(0, 0), then)))
                .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }
}

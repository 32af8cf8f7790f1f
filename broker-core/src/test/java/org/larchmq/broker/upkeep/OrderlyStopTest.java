package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.DiskWrapper;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;

/** An orderly stop keeps non-persistent messages (specification 7.7), and says when it could not. */
class OrderlyStopTest {
    private static final int MESSAGES = 3_000;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);

    @Test
    void allNonPersistentMessagesAreThereAfterAnOrderlyStop() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        sendNonPersistent(broker);
        assertThat(broker.stop()).isTrue();
        SimulatedBroker again = SimulatedBroker.on(disk.afterPowerLoss(), clock);
        SimulatedClient consumer = again.connect();
        consumer.consume(1, DestinationKind.QUEUE, "orders", "", MESSAGES, reply -> {});
        again.run();
        assertThat(consumer.deliveries).hasSize(MESSAGES);
    }

    @Test
    void aStopThatHasNoRoomForAllMessagesSaysSo() {
        disk.capacity(8 << 20);
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        sendNonPersistent(broker);
        disk.capacity(disk.totalBytes() - disk.usableBytes());
        assertThat(broker.stop()).isFalse();
    }

    @Test
    void aStopUsesTheSpaceOfDeletedSegmentsThatAreStillOpen() {
        long segmentBytes = 8 << 20;
        var store = new BrokerSettings.Store(
                BrokerSettings.Flush.SYNC, 100, segmentBytes, 1 << 20, 1 << 20, 10_000, 1 << 30, 0);
        SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SimulatedBroker.SETTINGS.with(store));
        CommitLog log = broker.shard.log();
        sendAndConsumeUpTo(broker, segmentBytes);
        sendNonPersistent(broker);
        disk.capacity(disk.heldBytes() + (2 << 20));
        log.deleteSegmentsBefore(segmentBytes);
        assertThat(log.deletedSegments().size()).isOne();

        assertThat(broker.stop()).isTrue();

        assertThat(receivedAfterTheStop(disk)).hasSize(MESSAGES);
    }

    private static void sendAndConsumeUpTo(SimulatedBroker broker, long physicalOffset) {
        SimulatedClient client = broker.connect();
        int bulk = client.queue("bulk");
        client.onDelivery = delivery -> client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
        client.consume(1, DestinationKind.QUEUE, "bulk", "", MESSAGES, reply -> {});
        for (int i = 0; i <= physicalOffset / 60_000; i++) {
            client.send(bulk, SimulatedClient.message(8, i, new byte[60_000], true, 4, 0), code -> {});
            broker.run();
        }
    }

    /** The older messages are in memory, the younger ones in the log; the stop has room for only some of the older ones. */
    @Test
    void aStopThatReachesTheHighWaterMarkKeepsTheOrder_6_2_9() {
        SimulatedBroker broker = withLittleMemory(disk);
        CommitLog log = broker.shard.log();
        long markOffset = log.endOffset() + 100_000;
        log.heedPressure(() -> log.endOffset() > markOffset ? CommitLog.REFUSING : 0);
        assertThat(broker.stop()).isFalse();
        assertThat(receivedAfterTheStop(disk)).isSorted().contains(0L, MESSAGES - 1L);
    }

    @Test
    void aStopOnAFullDiskNeverChangesTheOrder_6_2_9() {
        for (long roomBytes = 0; roomBytes <= 3 << 20; roomBytes += Boolean.getBoolean("soak") ? 64 << 10 : 192 << 10) {
            SimulatedDisk small = new SimulatedDisk(1);
            SimulatedBroker broker = withLittleMemory(small);
            small.capacity(small.totalBytes() - small.usableBytes() + roomBytes);
            boolean isKept = broker.stop();
            List<Long> received = receivedAfterTheStop(small.capacity(1L << 30));
            assertThat(received).as("%d bytes free", roomBytes).isSorted();
            if (isKept) assertThat(received).hasSize(MESSAGES);
        }
    }

    private SimulatedBroker withLittleMemory(SimulatedDisk on) {
        var limits = SimulatedBroker.SETTINGS.limits().withMemoryBudget(4 << 20);
        SimulatedBroker broker = new SimulatedBroker(on, clock, false, SimulatedBroker.SETTINGS.with(limits));
        sendNonPersistent(broker);
        return broker;
    }

    private List<Long> receivedAfterTheStop(SimulatedDisk on) {
        SimulatedBroker again = SimulatedBroker.on(on.afterProcessDeath(), clock);
        SimulatedClient consumer = again.connect();
        consumer.consume(1, DestinationKind.QUEUE, "orders", "", MESSAGES, reply -> {});
        again.run();
        return consumer.deliveries.stream()
                .map(SimulatedClient.Delivery::messageSequence)
                .toList();
    }

    @Test
    void anErrorOfTheThreadThatFlushesEndsTheBroker() {
        boolean[] armed = new boolean[1];
        DiskWrapper failing = new DiskWrapper(disk, file -> new DiskWrapper.File(file) {
            @Override
            public void force(boolean metadata) {
                if (armed[0]) throw new LinkageError("planted");
                super.force(metadata);
            }
        });
        SimulatedBroker broker = new SimulatedBroker(failing, clock, true, SimulatedBroker.SETTINGS);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        broker.run();
        for (int i = 0; i < 3; i++) { // so much is flushed beside the loop
            client.send(orders, SimulatedClient.message(7, i, new byte[60_000], true, 4, 0), code -> {});
        }
        armed[0] = true;
        assertThatThrownBy(broker::run).hasMessageContaining("planted");
        assertThat(broker.shard.isDown()).isTrue();
    }

    private static void sendNonPersistent(SimulatedBroker broker) {
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        for (int i = 0; i < MESSAGES; i++) {
            client.send(orders, SimulatedClient.message(7, i, new byte[1000], false, 4, 0), code -> {});
        }
        broker.run();
    }
}

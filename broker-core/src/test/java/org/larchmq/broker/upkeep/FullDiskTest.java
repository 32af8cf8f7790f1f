package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/** A disk that somebody else fills to the last byte: what was prepared in the log is left for consumers and a restart. */
class FullDiskTest {
    private static final int RESERVED_BYTES = 2 << 20;
    private static final BrokerSettings.Store SMALL_STORE = new BrokerSettings.Store(
            BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, RESERVED_BYTES, 300, 1 << 20, 1 << 20);

    /** Its nanoTime is negative, as that of a JVM may be. */
    private final SimulatedClock clock = new SimulatedClock().advanceMillis(-1_000_000_000);

    private final SimulatedDisk disk = new SimulatedDisk(1).capacity(16 << 20);

    @Test
    void aBrokerStartsOnADiskWithoutASingleFreeByteAndItsConsumersDrain() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        List<ErrorCode> receipts = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            client.send(orders, SimulatedClient.message(7, i, new byte[8000], true, 4, 0), receipts::add);
            broker.run();
        }
        assertThat(receipts).hasSize(200).containsOnly(ErrorCode.OK);
        SimulatedDisk full = disk.afterProcessDeath();
        full.capacity(16L << 20);
        full.capacity((16L << 20) - full.usableBytes());
        assertThat(full.usableBytes()).isZero();

        SimulatedBroker again = SimulatedBroker.on(full, clock);
        SimulatedClient consumer = again.connect();
        consumer.consume(1, DestinationKind.QUEUE, "orders", "", 1000, reply -> {});
        again.run();
        List<Object> confirmed = new ArrayList<>();
        int delivered = consumer.deliveries.size();
        assertThat(delivered).isEqualTo(200);
        for (int i = 0; i < delivered; i++) {
            long sequence = consumer.deliveries.get(i).sequence();
            consumer.acknowledge(true, confirmed::add, new long[] {1, sequence, 1});
            again.run();
        }
        assertThat(confirmed).hasSize(200);
    }

    /** Acknowledgements have used up all that was prepared: not even the entry that begins an epoch has room. */
    @Test
    void aBrokerStartsWithoutRoomForASingleEntryAndServesWhenThereIsRoomAgain() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        List<ErrorCode> receipts = new ArrayList<>();
        client.send(orders, SimulatedClient.message(7, 0, new byte[10], true, 4, 0), receipts::add);
        broker.run();
        disk.capacity(disk.heldBytes());
        assertThatThrownBy(() -> {
                    for (int i = 0; ; i++) {
                        client.queue("q" + i);
                        broker.run();
                    }
                })
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.error()).isEqualTo(StoreError.DISK_FULL));
        broker.run();

        SimulatedDisk full = disk.afterProcessDeath();
        SimulatedBroker again = SimulatedBroker.on(full, clock);
        again.run();
        int epoch = again.shard.state().epoch();
        full.capacity(1L << 40);
        again.advance(1_000);
        SimulatedClient consumer = again.connect();
        consumer.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        again.run();
        assertThat(consumer.deliveries).hasSize(1);
        consumer.acknowledge(
                true, reply -> {}, new long[] {1, consumer.deliveries.get(0).sequence(), 1});
        again.run();
        SimulatedBroker last = SimulatedBroker.on(full.afterProcessDeath(), clock);
        assertThat(last.shard.state().epoch()).isEqualTo(epoch + 1);
        assertThat(last.shard.state().find(false, "orders").onlySubscription().unsettled())
                .isZero();
    }

    /** A stop on such a disk ends, and says that it could not keep what a stop keeps. */
    @Test
    void aStopWithoutRoomForASingleEntrySaysSo() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        disk.capacity(disk.heldBytes());
        assertThatThrownBy(() -> {
                    for (int i = 0; ; i++) {
                        client.queue("q" + i);
                        broker.run();
                    }
                })
                .isInstanceOf(StoreException.class);
        assertThat(broker.stop()).isFalse();
    }

    /** One message waits in front of all that was consumed when the log had no room left, and is moved as soon as there is some. */
    @Test
    void sendingResumesWhenThereIsRoomToMoveWhatWaitsThoughNobodyWritesAnything() {
        SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SimulatedBroker.SETTINGS.with(SMALL_STORE));
        SimulatedClient client = broker.connect();
        client.send(client.queue("unread"), SimulatedClient.message(5, 0, new byte[9], true, 4, 0), code -> {});
        List<ErrorCode> answers = new ArrayList<>();
        for (int i = 1; !answers.contains(ErrorCode.DISK_FULL); i++) {
            byte[] message = SimulatedClient.message(7, i, new byte[60_000], true, 4, 0);
            client.send(client.queue("orders"), message, answers::add);
            broker.advance(20);
        }
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1_000_000, reply -> {});
        broker.run();
        client.acknowledge(false, reply -> {}, new long[] {1, 1, client.deliveries.size()});
        broker.fillTheLog(disk, 10_000_000);
        disk.capacity(disk.heldBytes() + (64 << 10)); // for a checkpoint, and nothing else
        broker.advance(10_000);
        assertThat(broker.shard.log().startOffset())
                .as("nothing could be moved")
                .isZero();
        disk.capacity(disk.heldBytes() + RESERVED_BYTES - 1);
        for (int second = 0; second < 60; second++) broker.advance(1_000);
        assertThat(broker.shard.log().startOffset()).isPositive();
        answers.clear();
        client.send(
                client.queue("orders"), SimulatedClient.message(7, 1_000, new byte[60_000], true, 4, 0), answers::add);
        broker.advance(1_000);
        assertThat(answers).containsExactly(ErrorCode.OK);
    }

    private static void fillTheDiskWithWhatIsConsumed(SimulatedBroker broker, SimulatedClient client) {
        int orders = client.queue("orders");
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1_000_000, reply -> {});
        List<ErrorCode> answers = new ArrayList<>();
        for (int i = 1; !answers.contains(ErrorCode.DISK_FULL); i++) {
            assertThat(i).as("messages that fit on the disk").isLessThan(400);
            client.send(orders, SimulatedClient.message(7, i, new byte[60_000], true, 4, 0), answers::add);
            broker.run();
            client.acknowledge(false, reply -> {}, new long[] {1, i, 1});
            broker.advance(20);
        }
    }

    /** The body of a large message kept the log; when its client goes, nothing is written that would ask for a checkpoint. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendingResumesWhenWhatKeptTheLogIsGoneThoughNobodyWritesAnything(boolean isBehindOneThatWaits) {
        SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SimulatedBroker.SETTINGS.with(SMALL_STORE));
        SimulatedClient uploading = broker.connect();
        if (isBehindOneThatWaits) {
            byte[] old = SimulatedClient.message(5, 0, new byte[9], true, 4, 0);
            uploading.send(uploading.queue("unread"), old, code -> {});
        }
        byte[] large = SimulatedClient.message(5, 1, new byte[1 << 20], true, 4, 0);
        uploading.part(0, large, large.length - (1 << 20), 1 << 16);
        SimulatedClient client = broker.connect();
        fillTheDiskWithWhatIsConsumed(broker, client);
        broker.advance(1_000);
        List<ErrorCode> answers = new ArrayList<>();
        uploading.disconnect();
        for (int second = 0; second < 60; second++) broker.advance(1_000);
        client.send(
                client.queue("orders"), SimulatedClient.message(7, 1_000, new byte[60_000], true, 4, 0), answers::add);
        broker.advance(1_000);
        assertThat(answers).containsExactly(ErrorCode.OK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendingResumesThoughALargeDeadLetterHasItsBodyInTheOldestSegment(boolean isConsumed) {
        SimulatedBroker broker = new SimulatedBroker(disk, clock, false, SimulatedBroker.SETTINGS.with(SMALL_STORE));
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        client.sendLarge(0, orders, SimulatedClient.message(5, 0, new byte[100_000], true, 4, 0), code -> {});
        List<ErrorCode> answers = new ArrayList<>();
        for (int i = 1; !answers.contains(ErrorCode.DISK_FULL); i++) {
            client.send(orders, SimulatedClient.message(7, i, new byte[60_000], true, 4, 0), answers::add);
            broker.advance(20);
        }
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1_000_000, reply -> {});
        broker.run();
        client.session().giveBack(1, 1, new OnReturn(0, "malformed", ""));
        broker.run();
        if (isConsumed) { // and the last order waits before it
            broker.answer(then -> client.admin("change purge\t9\tbegin\tDLQ\t", then));
        }
        client.acknowledge(false, reply -> {}, new long[] {1, 2, client.deliveries.size() - 2});
        for (int second = 0; second < 60; second++) broker.advance(1_000);
        assertThat(broker.shard.state().find(false, "DLQ").unsettledMessages()).isEqualTo(isConsumed ? 0 : 1);
        answers.clear();
        client.send(orders, SimulatedClient.message(7, 1_000, new byte[60_000], true, 4, 0), answers::add);
        broker.advance(1_000);
        assertThat(answers).containsExactly(ErrorCode.OK);
    }
}

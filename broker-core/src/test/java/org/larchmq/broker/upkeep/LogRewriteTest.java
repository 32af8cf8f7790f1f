package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.BranchEntry;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.ShardEntry;
import org.larchmq.broker.journal.TopologyEntry;
import org.larchmq.broker.journal.TransactionEntry;
import org.larchmq.broker.session.HalfRequest.Decide;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.RecoveredTwice;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LogBackup;
import org.larchmq.store.log.LogRepair;

/** After a repair, the log alone has every message that the repaired broker has, whichever entries were discarded. */
class LogRewriteTest {
    private static final int SEGMENT_BYTES = 256 << 10;
    private static final long PRODUCER = 7, DELAY_MILLIS = 600_000, RETRY_MILLIS = 5_000;
    private static final BrokerSettings SETTINGS =
            SimulatedBroker.SETTINGS.with(DestinationSettings.REDELIVERY_DELAYS, "5min");
    private static final BranchId BRANCH = new BranchId(1, new byte[] {1}, new byte[0]);

    private record Logged(long physicalOffset, int sizeBytes, byte type) {}

    private SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk intact = new SimulatedDisk(1);
    private final LogOpening logs = new SimulatedBroker.SmallLog(SEGMENT_BYTES, new Random(1));
    private final List<Logged> entries = new ArrayList<>();
    private final Set<Long> pending = new HashSet<>();
    private SimulatedDisk disk = intact;
    private SimulatedBroker broker;
    private long sequence;
    private long half;
    private long checkpoint;
    private long preparedMessageAt;

    @BeforeEach
    void storeOneOfEverything() {
        start();
        SimulatedClient client = broker.connect();
        SimulatedClient subscriber = subscribe("prices.>");
        int orders = client.queue("orders");
        int prices = client.handle(DestinationKind.TOPIC, "prices.eur");
        for (int transaction = 1; transaction <= 2; transaction++) {
            long id = transaction;
            List<byte[]> messages = List.of(message(3_000, 0), message(9, 0), message(9, DELAY_MILLIS), message(9, 0));
            broker.answer(then -> client.commit(id, List.of(orders, prices, orders, prices), messages, then));
        }
        SimulatedClient.Delivery first = subscriber.deliveries.getFirst();
        broker.answer(then -> subscriber.acknowledge(true, then, new long[] {1, first.sequence(), 1}));
        pending.remove(first.messageSequence());
        broker.receipt(then -> client.sendLarge(0, orders, message(100_000, 0), 40_000, then));
        half = sequence;
        broker.answer(then -> client.prepareHalf("shop", orders, List.of(message(9, 0), message(9, 0)), then));
        for (int i = 0; i < 4; i++) broker.receipt(then -> client.send(orders, message(50_000, 0), then));
        List<byte[]> prepared = List.of(message(9, 0), message(9, 0));
        broker.answer(then -> client.startBranch(BRANCH, false, 3, 0, then));
        broker.answer(then -> client.endBranch(BRANCH, false, List.of(orders, orders), prepared, then));
        broker.answer(then -> client.prepareBranch(BRANCH, then));
        var staged = broker.shard.state().openTransactions().before(Long.MAX_VALUE, 1);
        preparedMessageAt = staged.getFirst().physicalOffset();
        int payments = client.queue("payments");
        broker.receipt(then -> client.send(payments, message(9, 0), then));
        broker.answer(then -> client.consume(1, DestinationKind.QUEUE, "payments", "", 1, then));
        long failed = client.deliveries.getFirst().sequence();
        broker.answer(then -> client.giveBack(true, then, new long[] {1, failed, 1}));

        listEntries();
        assertThat(checkpoint).isGreaterThan(SEGMENT_BYTES);
        client.disconnect();
        subscriber.disconnect();
        broker.stop();
    }

    private void listEntries() {
        CommitLog log = broker.shard.log();
        checkpoint = log.endOffset();
        entries.clear();
        for (long at = log.startOffset(); at < checkpoint; )
            at = log.visit(
                    at,
                    1,
                    (offset, bytes, type, epoch, millis, payload) -> entries.add(new Logged(offset, bytes, type)));
    }

    @Test
    void withoutACheckpointADiscardedNameCostsNoMessage() {
        List<Logged> names = ofType(TopologyEntry.DESTINATION_CREATED.number());
        assertThat(names).hasSizeGreaterThanOrEqualTo(2);
        for (Logged name : names) assertNothingIsLostWithout(name);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDiscardedSnapshotCostsNoRelocatedMessage(boolean hasRestarted) {
        repair(List.of(commit()));
        startAndScrub();
        if (hasRestarted) { // then no later snapshot is read
            broker.stop();
            start();
        }
        commitBranchAndWait();
        listEntries();
        assertThat(ofType(MessageEntry.MESSAGE_MOVED.number())).hasSizeGreaterThan(5);
        broker.stop();
        intact = disk;
        assertNothingIsLostWithout(ofType(ShardEntry.SNAPSHOT_PART.number()).getFirst());
    }

    @Test
    void aCommittedBranchOutlivesItsDiscardedPrepare() {
        start();
        SimulatedClient client = broker.connect();
        BranchId branch = new BranchId(2, new byte[] {2}, new byte[0]);
        int orders = client.queue("orders");
        broker.answer(then -> client.startBranch(branch, false, 9, 0, then));
        broker.answer(then -> client.endBranch(branch, false, List.of(orders), List.of(message(9, 0)), then));
        broker.answer(then -> client.prepareBranch(branch, then));
        broker.answer(then -> client.commitBranch(branch, false, then));
        listEntries();
        client.disconnect();
        broker.stop();
        assertNothingIsLostWithout(ofType(BranchEntry.BRANCH_PREPARED.number()).getLast());
    }

    @Test
    void onlyARangeThatNoCheckpointCoversIsReportedAsUncounted() {
        for (boolean hasCheckpoint : List.of(true, false)) {
            repair(List.of(commit()));
            if (!hasCheckpoint) deleteCatalog();
            try (CapturedLog log = new CapturedLog(FollowerStore.class)) {
                start();
                assertThat(log.lines())
                        .filteredOn(line -> line.startsWith("LMQ135"))
                        .hasSize(hasCheckpoint ? 0 : 1);
            }
        }
    }

    private void assertNothingIsLostWithout(Logged entry) {
        repair(List.of(entry));
        deleteCatalog();
        startAndScrub();
        commitBranchAndWait();
        assertThat(broker.shard.log().needsRewrite()).as("%s", entry).isFalse();
        disk = disk.afterProcessDeath();
        RecoveredTwice.check(disk, clock, SETTINGS, logs);
        start();
        assertThat(receiveAll()).as("%s", entry).containsAll(pending);
    }

    @Test
    void anyDiscardedEntryCostsAtMostItsOwnMessage() {
        for (Logged entry : entries) {
            repair(List.of(entry));
            startAndScrub();
            assertReplayLacksAtMost(holdsNoMessage(entry) ? 0 : 1, entry);
        }
    }

    @Test
    void severalDiscardedEntriesCostAtMostTheirOwnMessages() {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            List<Logged> lost =
                    entries.stream().filter(_ -> random.nextInt(5) == 0).toList();
            repair(lost);
            startAndScrub();
            assertReplayLacksAtMost(
                    lost.stream().filter(entry -> !holdsNoMessage(entry)).count(), lost);
        }
    }

    @Test
    void withoutACheckpointANewMessageInheritsNothingFromADiscardedOne() {
        for (Logged entry : entries) {
            repair(List.of(entry));
            deleteCatalog();
            startAndScrub();
            assertThat(broker.shard.log().needsRewrite()).as("%s", entry).isFalse();
            RecoveredTwice.check(disk.afterProcessDeath(), clock, SETTINGS, logs);
            SimulatedClient client = broker.connect();
            byte[] message = SimulatedClient.message(PRODUCER + 1, 0, new byte[9], true, 4, 0);
            int payments = client.queue("payments");
            broker.receipt(then -> client.send(payments, message, then));
            broker.answer(then -> client.consume(1, DestinationKind.QUEUE, "payments", "", 10, then));
            assertThat(client.deliveries)
                    .as("%s", entry)
                    .filteredOn(delivery -> delivery.producerId() == PRODUCER + 1)
                    .extracting(SimulatedClient.Delivery::count)
                    .containsExactly(1);
        }
    }

    @Test
    void aPowerLossOnlyPostponesTheRewrite() {
        for (int write = 1; ; write++) {
            repair(List.of(commit()));
            disk.losePowerAtWrite(write);
            try {
                startAndScrub();
            } catch (RuntimeException e) {
                if (!disk.hasLostPower()) throw e;
            }
            if (!disk.hasLostPower()) break;
            disk = disk.afterPowerLoss();
            startAndScrub();
            assertReplayLacksAtMost(0, write);
        }
        assertThat(broker.shard.log().needsRewrite()).isFalse();
    }

    @Test
    void aFullDiskOnlyPostponesTheRewrite() {
        repair(List.of(commit()));
        disk.capacity(0);
        startAndScrub();
        broker.advance(RETRY_MILLIS);
        assertThat(broker.shard.log().needsRewrite()).isTrue();
        disk.capacity(1L << 40);
        assertReplayLacksAtMost(0, "full");
    }

    @Test
    void backupsAreRefusedWhileABranchNeedsADiscardedMessage() {
        repair(entries.stream()
                .filter(entry -> entry.physicalOffset() == preparedMessageAt)
                .toList());
        try (CapturedLog log = new CapturedLog(LogRewrite.class)) {
            startAndScrub();
            broker.advance(3 * RETRY_MILLIS);
            assertThat(log.lines()).singleElement().asString().contains("LMQ133", "XA branches");
            assertThatThrownBy(() -> new LogBackup(disk, "commitlog"))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("LMQ134");
            commitBranchAndWait();
            assertThat(log.lines()).hasSize(2).last().asString().startsWith("LMQ134");
        }
        try (LogBackup backup = new LogBackup(disk, "commitlog")) {
            assertThat(backup.startOffset()).isGreaterThan(checkpoint);
        }
    }

    @Test
    void aLogThatAnEarlierReleaseRepairedIsRewrittenToo() {
        repair(List.of(commit()));
        disk.delete("commitlog/repaired");
        startAndScrub();
        assertReplayLacksAtMost(0, "no marker");
    }

    private Logged commit() {
        return ofType(TransactionEntry.TRANSACTION_COMMITTED.number()).getFirst();
    }

    private List<Logged> ofType(byte type) {
        return entries.stream().filter(entry -> entry.type() == type).toList();
    }

    private static boolean holdsNoMessage(Logged entry) {
        return !Set.of(
                        MessageEntry.MESSAGE_STORED.number(),
                        MessageEntry.LARGE_PART.number(),
                        HalfEntry.HALF_STORED.number())
                .contains(entry.type());
    }

    private byte[] message(int bodyBytes, long delayMillis) {
        pending.add(sequence);
        long deliveryTime = delayMillis == 0 ? 0 : clock.currentTimeMillis() + delayMillis;
        return SimulatedClient.message(PRODUCER, sequence++, new byte[bodyBytes], true, 4, 0, null, deliveryTime);
    }

    private SimulatedClient subscribe(String topic) {
        SimulatedClient client = broker.connect("auditor");
        broker.answer(then -> client.subscribe(1, topic, "audit", SimulatedClient.DURABLE, "", 100, then));
        return client;
    }

    private void start() {
        broker = new SimulatedBroker(disk, clock, false, false, SETTINGS, logs);
        broker.run();
    }

    private void startAndScrub() {
        start();
        broker.runtime.scrub().run(ReadPace.NONE);
        broker.run();
        broker.advance(RETRY_MILLIS / 5);
    }

    private void repair(List<Logged> corrupt) {
        disk = intact.copy();
        clock = new SimulatedClock();
        for (Logged entry : corrupt) {
            long position = entry.physicalOffset() % SEGMENT_BYTES;
            String segment = "commitlog/%020d.log".formatted(entry.physicalOffset() - position);
            disk.flipBit(segment, (position + entry.sizeBytes() - 1) * Byte.SIZE);
        }
        var sizes = CommitLogSettings.withSegmentSize(SEGMENT_BYTES, 1L << 30);
        LogRepair.repair(disk, "commitlog", sizes, checkpoint, range -> {});
    }

    private void deleteCatalog() {
        for (String name : disk.list("catalog")) disk.delete("catalog/" + name);
    }

    private void commitBranchAndWait() {
        SimulatedClient client = broker.connect();
        broker.answer(then -> client.commitBranch(BRANCH, false, then));
        IntStream.range(0, 4).forEach(_ -> broker.advance(RETRY_MILLIS));
    }

    private void assertReplayLacksAtMost(long messages, Object scenario) {
        commitBranchAndWait();
        assertThat(broker.shard.log().needsRewrite()).as("%s", scenario).isFalse();
        assertThat(broker.shard.log().startOffset()).as("%s", scenario).isGreaterThan(checkpoint);
        disk = disk.afterProcessDeath();
        RecoveredTwice.check(disk, clock, SETTINGS, logs);
        deleteCatalog();
        start();
        Set<Long> missing = new HashSet<>(pending);
        Set<Long> received = receiveAll();
        missing.removeAll(received);
        assertThat(missing).as("%s", scenario).hasSizeLessThanOrEqualTo((int) messages);
        assertThat(pending).as("%s", scenario).containsAll(received);
    }

    private Set<Long> receiveAll() {
        SimulatedClient client = subscribe("prices.>");
        broker.answer(then ->
                client.half(new Decide("shop", new MessageId(PRODUCER, half), Knowledge.COMMITTED, false), then));
        client.consume(2, DestinationKind.QUEUE, "orders", "", 100, reply -> {});
        client.consume(4, DestinationKind.QUEUE, "payments", "", 100, reply -> {});
        client.consume(3, DestinationKind.QUEUE, "DLQ", "", 100, reply -> {});
        for (Destination each : List.copyOf(broker.shard.state().destinations())) {
            if (each.isStandIn())
                client.consume(10 + each.id(), DestinationKind.QUEUE, each.name(), "", 100, reply -> {});
        }
        broker.advance(DELAY_MILLIS);
        Set<Long> received = new HashSet<>();
        client.deliveries.forEach(delivery -> received.add(delivery.messageSequence()));
        return received;
    }
}

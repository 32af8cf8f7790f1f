package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.commit.RepairLosses;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.HalfMessages;
import org.larchmq.message.BranchId;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LogRepair;
import org.larchmq.store.queue.Row;
import org.slf4j.LoggerFactory;

/** Damage that a start does not read is found beside the running broker, and said with what it costs. */
class ScrubTest {
    private static final String FIRST_SEGMENT = "commitlog/00000000000000000000.log";

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedClock clock = new SimulatedClock();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Scrub.class);
    private final ListAppender<ILoggingEvent> seen = new ListAppender<>();
    private final long[] places = new long[10];

    @BeforeEach
    void listen() {
        seen.start();
        logger.addAppender(seen);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void listenNoMore() {
        logger.detachAppender(seen);
    }

    @Test
    void anUndamagedStoreIsReadAndTheEndIsSaid() {
        storeAndSettleHalf();
        scrub(SimulatedBroker.on(disk, clock));
        assertThat(said())
                .singleElement()
                .asString()
                .contains("Scrubbed the data directory")
                .contains("0 corrupt");
    }

    @Test
    void damageOfAWaitingMessageNamesDestinationAndQueueOffset() {
        storeAndSettleHalf();
        disk.flipBit(FIRST_SEGMENT, (places[7] + 70) * 8);
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        assertThat(said()).hasSize(2);
        assertThat(said().get(0))
                .contains("file=/sim/" + FIRST_SEGMENT)
                .contains("offset=" + places[7])
                .contains("queue 'orders' queueOffset 7")
                .contains("Remedy");
        assertThat(broker.runtime.scrub().toText()).contains("done").contains("1 damaged");
    }

    @Test
    void corruptionThatIsNotRepairedIsReportedOnce() {
        storeAndSettleHalf();
        disk.flipBit(FIRST_SEGMENT, (places[7] + 70) * 8);
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        disk.flipBit(FIRST_SEGMENT, (places[5] + 70) * 8);
        scrub(broker);

        assertThat(said()).filteredOn(line -> line.startsWith("LMQ114")).hasSize(2);
        assertThat(broker.runtime.scrub().damagedPlaces()).isEqualTo(2);
    }

    @Test
    void damageOfASettledMessageCostsNothingAndIsSaidSo() {
        storeAndSettleHalf();
        disk.flipBit(FIRST_SEGMENT, (places[1] + 70) * 8);
        scrub(SimulatedBroker.on(disk, clock));
        assertThat(said().get(0)).contains("offset=" + places[1]).contains("nothing is lost");
    }

    @Test
    void aScrubThatEndsWithAnErrorKeepsItsFailure() {
        storeAndSettleHalf();
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        Scrub scrub = broker.runtime.scrub();
        assertThat(scrub.failure()).isEmpty();
        scrub.run(bytes -> {
            throw new StoreException(StoreError.IO_ERROR, "queues/000000.pages", 0, "simulated", null);
        });
        assertThat(scrub.failure()).isNotEmpty();
        assertThat(said()).singleElement().asString().startsWith("LMQ112").endsWith(scrub.failure());
    }

    @Test
    void aStoppedScrubSaysNothing() {
        storeAndSettleHalf();
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        broker.runtime.scrub().stop();
        broker.runtime.scrub().run();
        broker.run();
        assertThat(said()).isEmpty();
        assertThat(broker.runtime.scrub().toText()).contains("stopped");
    }

    private void storeAndSettleHalf() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        for (int i = 0; i < places.length; i++) {
            client.send(orders, SimulatedClient.message(7, i, new byte[100], true, 4, 0), code -> {});
        }
        broker.run();
        Row row = new Row();
        for (int i = 0; i < places.length; i++) {
            broker.shard.state().destination(orders).lane(4).logged().read(i, row);
            places[i] = row.physicalOffset();
        }
        client.consume(1, DestinationKind.QUEUE, "orders", "", 5, reply -> {});
        broker.run();
        client.acknowledge(
                true, reply -> {}, new long[] {1, client.deliveries.get(0).sequence(), 5});
        broker.run();
        client.disconnect();
        broker.stop();
    }

    private void scrub(SimulatedBroker broker) {
        broker.runtime.scrub().run(ReadPace.NONE);
        broker.run();
    }

    private List<String> said() {
        return seen.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aMessageSentAfterARepairDoesNotGetASettledPlace() {
        storeAndSettleHalf();
        for (int i = 4; i < places.length; i++) disk.flipBit(FIRST_SEGMENT, (places[i] + 70) * 8);
        new Catalog(disk, "catalog").discard();
        repair();
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        client.send(client.queue("orders"), SimulatedClient.message(8, 1, new byte[100], true, 4, 0), code -> {});
        client.consume(1, DestinationKind.QUEUE, "orders", "", 5, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    void wholeMessagesOutliveTheEntryThatMadeTheirQueue() {
        storeAndSettleHalf();
        for (long at = 64; at < places[0]; at += 8) disk.flipBit(FIRST_SEGMENT, at * 8);
        new Catalog(disk, "catalog").discard();
        repair();
        try (CapturedLog log = new CapturedLog(FollowerStore.class)) {
            assertThat(SimulatedBroker.on(disk, clock).shard.state().find(false, "lost-1"))
                    .extracting(Destination::unsettledMessages)
                    .isEqualTo(5L);
            assertThat(log.lines()).anyMatch(line -> line.contains("LMQ127") && line.contains("delayed messages"));
        }
    }

    @Test
    void aMessageThatRepairGaveUpWaitsNoMore() {
        storeAndSettleHalf();
        disk.flipBit(FIRST_SEGMENT, (places[7] + 70) * 8);
        repair();
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        assertThat(broker.shard.state().find(false, "orders").unsettledMessages())
                .isEqualTo(4);
        SimulatedClient client = broker.connect();
        client.consume(1, DestinationKind.QUEUE, "orders", "", 5, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(4);
    }

    @Test
    void aRepairThatNoCheckpointCoversForgetsDeduplicationIds() {
        storeAndSettleHalf();
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        Draft draft = new Draft().property(DeduplicationId.PROPERTY, "payment-17");
        client.send(client.queue("orders"), draft.encode(1, clock.currentTimeMillis()), code -> {});
        broker.run();
        assertThat(broker.shard.state().deduplicationWindows().size()).isOne();
        client.disconnect();
        broker.stop();
        disk.flipBit(FIRST_SEGMENT, (places[7] + 70) * 8);
        new Catalog(disk, "catalog").discard();
        repair();
        try (CapturedLog log = new CapturedLog(RepairLosses.class)) {
            assertThat(SimulatedBroker.on(disk, clock)
                            .shard
                            .state()
                            .deduplicationWindows()
                            .size())
                    .isZero();
            assertThat(log.lines()).anyMatch(line -> line.startsWith("LMQ131"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostMessageCanBeResentWithItsDeduplicationId(boolean isDelayed) {
        Draft draft = new Draft().bodyBytes(100).property(DeduplicationId.PROPERTY, "payment-17");
        if (isDelayed) draft.dueAfter(3_600_000);
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        broker.run();
        long place = broker.shard.log().endOffset();
        client.send(orders, draft.encode(1, clock.currentTimeMillis()), code -> {});
        broker.run();
        client.disconnect();
        broker.stop();
        disk.flipBit(FIRST_SEGMENT, (place + 120) * 8);
        repair();
        broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        assertThat(waitingIn(broker)).isZero();

        client = broker.connect();
        for (int number = 2; number <= 3; number++)
            client.send(client.queue("orders"), draft.encode(number, clock.currentTimeMillis()), code -> {});
        broker.run();

        assertThat(waitingIn(broker)).isEqualTo(1);
    }

    private static long waitingIn(SimulatedBroker broker) {
        return broker.shard.state().find(false, "orders").unsettledMessages()
                + broker.shard.state().schedule().size();
    }

    @Test
    void aDelayedMessageThatRepairGaveUpWaitsNoMore() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        long due = clock.currentTimeMillis() + 3_600_000;
        client.send(
                client.queue("orders"),
                SimulatedClient.message(7, 1, new byte[100], true, 4, 0, null, due),
                code -> {});
        broker.run();
        long place = broker.shard.state().schedule().find(7, 1).physicalOffset();
        client.disconnect();
        broker.stop();
        disk.flipBit(FIRST_SEGMENT, (place + 70) * 8);
        repair();
        broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        assertThat(broker.shard.state().schedule().size()).isZero();
    }

    @Test
    void aLargeMessageWithALostPartWaitsNoMore() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        long before = broker.shard.log().endOffset();
        for (int i = 1; i <= 2; i++) {
            client.sendLarge(0, orders, SimulatedClient.message(7, i, new byte[300_000], true, 4, 0), code -> {});
            broker.run();
        }
        client.disconnect();
        broker.stop();
        disk.flipBit(FIRST_SEGMENT, (before + 150_000) * 8);
        repair();
        broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        assertThat(broker.shard.state().find(false, "orders").unsettledMessages())
                .isEqualTo(1);
    }

    @Test
    void aHalfThatRepairGaveUpWaitsNoMore() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        List<byte[]> messages = List.of(
                SimulatedClient.message(7, 1, new byte[100], true, 4, 0),
                SimulatedClient.message(7, 2, new byte[100], true, 4, 0));
        client.prepareHalf("shop", client.queue("orders"), messages, reply -> {});
        broker.run();
        HalfMessages halves = broker.shard.state().halves();
        long place = halves.messagesOf(halves.find(7, 1)).get(0).physicalOffset();
        client.disconnect();
        broker.stop();
        disk.flipBit(FIRST_SEGMENT, (place + 70) * 8);
        repair();
        broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        assertThat(broker.shard.state().halves().size()).isZero();
        assertThat(broker.shard.state().destinations().stream()
                        .mapToLong(Destination::unsettledMessages)
                        .sum())
                .as("the whole message, as a dead letter")
                .isEqualTo(1);
    }

    @Test
    void aLostMessageOfABranchIsSettledAfterItsCommit() {
        BranchId branch = new BranchId(1, new byte[] {1}, new byte[] {1});
        long place = prepareTwoMessagesAndStop(branch);
        disk.flipBit(FIRST_SEGMENT, (place + 70) * 8);
        repair();
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        scrub(broker);
        broker.advance(5_000);
        assertThat(broker.shard.state().branches().size()).as("undecided").isOne();
        SimulatedClient client = broker.connect();
        broker.answer(then -> client.commitBranch(branch, false, then));
        broker.advance(1_000);
        assertThat(broker.shard.state().find(false, "orders").unsettledMessages())
                .isEqualTo(1);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 5, reply -> {});
        broker.run();
        assertThat(client.deliveries).extracting(each -> each.messageSequence()).containsExactly(2L);
    }

    /** Returns the physicalOffset of the first message. */
    private long prepareTwoMessagesAndStop(BranchId branch) {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        List<byte[]> messages = List.of(
                SimulatedClient.message(7, 1, new byte[100], true, 4, 0),
                SimulatedClient.message(7, 2, new byte[100], true, 4, 0));
        broker.answer(then -> client.startBranch(branch, false, 1, 0, then));
        broker.answer(then -> client.endBranch(branch, false, List.of(orders, orders), messages, then));
        broker.answer(then -> client.prepareBranch(branch, then));
        var staged = broker.shard.state().openTransactions().before(Long.MAX_VALUE, 1);
        client.disconnect();
        broker.stop();
        return staged.get(0).physicalOffset();
    }

    private void repair() {
        LogRepair.repair(disk, "commitlog", CommitLogSettings.withSegmentSize(1 << 20, 1L << 30), 0, lost -> {});
    }

    @Test
    void theMenderIsToldEachDamagedRangeOnTheLoop() {
        storeAndSettleHalf();
        for (int message : new int[] {1, 6, 7}) disk.flipBit(FIRST_SEGMENT, (places[message] + 70) * 8);
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        List<List<Long>> ranges = new ArrayList<>();
        broker.runtime.scrub().mendedBy((from, to) -> ranges.add(List.of(from, to)));
        broker.runtime.scrub().run(ReadPace.NONE);
        assertThat(ranges).isEmpty();
        broker.run();
        assertThat(ranges).containsExactly(List.of(places[1], places[2]), List.of(places[6], places[8]));
        assertThat(said().get(0)).startsWith("LMQ113").doesNotContain("larchmq repair");
    }

    @Test
    void aLaterPassIsSilentUntilNewDamageAppears() {
        storeAndSettleHalf();
        RecoveredStore store = OpenStore.on(disk, clock);
        SimulatedLoop loop = new SimulatedLoop(clock);
        Scrub scrub = new Scrub(store, loop, clock, Long.MAX_VALUE);
        scrub.runAgain(store.log().scrub());
        loop.runAll();
        assertThat(said()).isEmpty();
        assertThat(scrub.readBytes()).isPositive();
        disk.flipBit(FIRST_SEGMENT, (places[7] + 70) * 8);
        scrub.runAgain(store.log().scrub());
        scrub.stop();
        scrub.runAgain(store.log().scrub());
        loop.runAll();
        assertThat(scrub.damagedPlaces()).as("a stopped pass finds nothing").isOne();
        assertThat(scrub.isStopped()).isTrue();
    }

    @Test
    void aQueuePageIsReportedOnlyIfASecondLookConfirmsIt() {
        SimulatedBroker broker = SimulatedBroker.on(disk, clock);
        SimulatedClient client = broker.connect();
        for (int i = 1; i <= 1_000; i++) {
            client.send(client.queue("orders"), SimulatedClient.message(7, i, new byte[1], true, 4, 0), code -> {});
        }
        broker.stop();
        broker = SimulatedBroker.on(disk, clock);
        broker.run();
        String pages = "queues/000000.pages";
        for (int page = 1; page <= 2; page++) disk.flipBit(pages, (page * 4096 + 1_000) * 8);
        broker.runtime.scrub().run(ReadPace.NONE);
        disk.flipBit(pages, (4096 + 1_000) * 8); // as if it had been read during a write
        broker.run();
        assertThat(broker.runtime.scrub().damagedPlaces()).isOne();
        assertThat(said().get(0)).contains("LMQ115", "page 2");
    }
}

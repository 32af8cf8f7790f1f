package org.larchmq.broker.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.records.RecordTransfer.ImportedRecords;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.broker.session.Retainer;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.RetainRequest;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LogRepair;

class RecordStoreTest {

    private static final byte[] ONE = {1}, TWO = {2};

    private final SimulatedClock clock = new SimulatedClock();
    private final Map<String, byte[]> found = new TreeMap<>();
    private BrokerSettings settings = SimulatedBroker.SETTINGS;
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker;
    private RecordStore store;

    @BeforeEach
    void restart() {
        if (broker != null) {
            store.whenDurable(() -> {});
            broker.run();
            disk = disk.afterPowerLoss();
        }
        broker = new SimulatedBroker(disk, clock, false, settings);
        store = broker.shard.door().mqttRecords();
        found.clear();
        store.watch("", (key, value) -> {
            if (key.equals("future")) throw new IllegalArgumentException("version 9 is unknown");
            found.put(key, value);
        });
        store.load(() -> {});
        broker.run();
    }

    @Test
    void onlyAWriteAtLevel3CreatesTheQueue() {
        store.delete("a");
        broker.limitFeatureLevel(FeatureLevel.V2);

        assertThatThrownBy(() -> store.put("a", ONE)).hasMessageContaining("larchmq cluster upgrade");
        assertThat(queue()).isNull();
    }

    @Test
    void aLargeSessionIsWrittenWholeBelowLevel4() {
        broker.limitFeatureLevel(FeatureLevel.V3);
        store.put("session/hub", new byte[4000]);
        store.put("session/hub", new byte[4001]);

        assertThat(store.get("patch/session/hub")).isNull();
        assertThat(store.get("session/hub")).hasSize(4001);
    }

    @Test
    void aPatchThatACrashLeftBehindNeverAppliesAgain() {
        store.put("session/hub", new byte[4000]);
        store.put("session/hub", new byte[4001]);
        assertThat(store.get("patch/session/hub")).hasSize(12).endsWith(0, 0, 15, -95, 0, 0, 15, -96);
        MessageRef newer = StoredRecord.encode("session/hub", TWO, 2, 0);
        broker.journal().append(new MessageStored().set(queue().id(), 0, 2, false, null, newer));
        restart();
        assertThat(found).containsOnlyKeys("session/hub").containsEntry("session/hub", TWO);

        store.put("session/hub", new byte[4000]);

        assertThat(store.get("session/hub")).hasSize(4000);
    }

    @Test
    void aValueThatACrashLeftBehindIsDeletedWithItsSuccessor() {
        store.put("a", ONE);
        MessageRef newer = StoredRecord.encode("a", TWO, 1, 0);
        broker.journal().append(new MessageStored().set(queue().id(), 0, 1, false, null, newer));
        restart();
        assertThat(found.get("a")).isEqualTo(TWO);

        store.delete("a");
        restart();

        assertThat(found).isEmpty();
    }

    @Test
    void settingsTotalsAndSearchesIgnoreTheQueue() {
        settings = settings.with(DestinationSettings.TIME_TO_LIVE, "1s")
                .with(DestinationSettings.EXPIRY_QUEUE, "expired")
                .with(DestinationSettings.DELETE_UNUSED_AFTER, "1min")
                .with(DestinationSettings.RETENTION_TIME, "1d")
                .with(DestinationSettings.find("limit.messages"), "1")
                .with(DestinationSettings.LAST_VALUE_KEY, "key")
                .with(DestinationSettings.TRACE, "on");
        restart();
        var empty = broker.administer(Administrator::figures);
        for (String key : List.of("a", "b", "c")) store.put(key, ONE);
        store.delete("c");
        clock.setForwardMillis(1L << 36);
        broker.advance(600_000);

        var figures = broker.administer(Administrator::figures);
        assertThat(figures)
                .usingRecursiveComparison()
                .ignoringFields("store", "latencies")
                .isEqualTo(empty);
        var byId = new FindQuery("ID:4c4d514d51545431-0", (kind, name) -> true, "", 10);
        assertThat(broker.administer(shard -> shard.find(byId, 100)).items()).isEmpty();
        restart();
        broker.advance(600_000);
        assertThat(found).containsOnlyKeys("a", "b");
        assertThat(queue().unsettledMessages()).isEqualTo(2);
        assertThat(queue().retention()).isNull();
        assertThat(broker.shard.state().destinations()).isEmpty();
    }

    @Test
    void noClientReachesTheQueueByNameOrNumber() {
        store.put("a", ONE);
        SimulatedClient client = broker.connect().opensItself();

        String name = Destination.STORED_RECORD_QUEUE;
        for (DestinationKind kind : List.of(DestinationKind.QUEUE, DestinationKind.TEMPORARY_QUEUE)) {
            assertThat(broker.answer(then -> client.consume(1, kind, name, "", 1, then))
                            .code())
                    .isEqualTo(ErrorCode.INVALID_DESTINATION);
            assertThat(broker.answer(then -> client.restore(kind, name, then)).code())
                    .isEqualTo(ErrorCode.INVALID_DESTINATION);
        }
        byte[] message = SimulatedClient.message(7, 0, ONE, true, 4, 0);
        assertThat(broker.receipt(then -> client.send(queue().id(), message, then)))
                .isEqualTo(ErrorCode.INVALID_DESTINATION);
        broker.answer(then -> client.delete(queue().id(), then));
        restart();
        assertThat(found).containsOnlyKeys("a");
    }

    @Test
    void aClientsQueueOfThatNameIsAnOrdinaryOne() {
        SimulatedClient sender = broker.connect();
        MessageRef lookalike = StoredRecord.encode("will/x", ONE, 0, 0);
        byte[] bytes = new byte[lookalike.size()];
        lookalike.buffer().get(0, bytes);
        sender.send(sender.queue(Destination.RECORD_QUEUE), bytes, code -> {});
        store.put("a", ONE);
        restart();

        SimulatedClient receiver = broker.connect();
        broker.answer(then -> receiver.consume(1, DestinationKind.QUEUE, Destination.RECORD_QUEUE, "", 10, then));

        assertThat(found).containsOnlyKeys("a");
        assertThat(receiver.deliveries).hasSize(1);
    }

    @Test
    void aFullDiskRefusesMessagesFirstThenRecordsAndDeletionsLast() {
        settings = settings.with(new BrokerSettings.Store(
                BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, 8 << 20, 300, 1 << 20, 1 << 20));
        restart();
        disk.capacity(disk.heldBytes() + (7 << 20));
        restart();
        assertThatThrownBy(() -> store.checkPut("a", 1)).hasMessageContaining("high-water mark");
        store.put("a", ONE);
        store.put("b", ONE);
        disk.capacity(disk.heldBytes() + (3 << 20));
        restart();

        assertThatThrownBy(() -> store.put("b", TWO)).hasMessageContaining("high-water mark");
        store.delete("a");
        broker.fillTheLog(disk, 1_000_000);
        assertThatThrownBy(() -> store.delete("b")).isInstanceOf(ProtocolException.class);

        assertThat(store.get("b")).isEqualTo(ONE);
        restart();
        assertThat(found).containsOnlyKeys("b");
    }

    @Test
    void shortLivedRecordsLeaveNothingBehindAnOldOne() {
        store.put("old", ONE);
        for (int i = 0; i < 70_000; i++) {
            store.put("step/" + i, ONE);
            store.delete("step/" + i);
            if (i % 500 == 0) broker.advance(300);
        }
        restart();

        assertThat(found).containsOnlyKeys("old");
        assertThat(queue().unsettledMessages()).isOne();
        assertThat(queue().lane(StoredRecord.PRIORITY).nextPending(0)).isGreaterThan(60_000);
        assertThat(broker.shard.log().endOffset() - broker.shard.log().startOffset())
                .isLessThan(4 << 20);
    }

    @Test
    void unreadableRecordsAreReportedAndStayUntilTheirKeyChanges() {
        store.put("future", ONE);
        long corruptAt = broker.shard.log().endOffset();
        store.put("corrupt", ONE);
        store.put("good", ONE);
        broker.damage(disk, corruptAt);
        broker.advance(1000);

        try (CapturedLog log = new CapturedLog(QueueRecordStore.class)) {
            restart();
            assertThat(String.join("\n", log.lines())).contains("LMQ910", "'future'", "log offset " + corruptAt);
        }

        assertThat(found).containsOnlyKeys("good");
        assertThat(broker.administer(shard -> shard.mqttRecords().read("", "", 0))
                        .hasUnreadable())
                .isTrue();
        assertThat(queue().unsettledMessages()).isEqualTo(3);
        store.delete("corrupt");
        assertThat(queue().unsettledMessages()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15})
    void recordsOutliveTheEntryThatCreatedTheirQueue(int laterMessages) {
        SimulatedClient sender = broker.connect();
        int orders = sender.queue("orders");
        store.put("discarded", ONE);
        long intactFrom = broker.shard.log().endOffset();
        MessageRef lookalike = StoredRecord.encode("will/x", ONE, 0, 0);
        broker.journal().append(new MessageStored().set(orders, 0, 0, false, null, lookalike));
        for (String key : List.of("a", "deleted")) store.put(key, ONE);
        store.delete("deleted");
        for (int i = 0; i < laterMessages; i++) {
            sender.send(orders, SimulatedClient.message(7, i, new byte[100_000], true, 4, 0), code -> {});
            broker.run();
        }
        sender.disconnect();
        broker.stop();
        broker = null;
        for (long at = 64; at < intactFrom; at += 8) disk.flipBit("commitlog/00000000000000000000.log", at * 8);
        new Catalog(disk, "catalog").discard();
        LogRepair.repair(disk, "commitlog", CommitLogSettings.withSegmentSize(1 << 20, 1L << 30), 0, lost -> {});

        restart();
        assertThat(found).containsOnlyKeys("a");
        assertThat(broker.shard.state().destinations())
                .extracting(Destination::name)
                .containsExactly(laterMessages == 0 ? "lost-1" : "orders");
        store.put("b", TWO);
        restart();
        assertThat(found).containsOnlyKeys("a", "b");
    }

    @Test
    void keysAndValuesAreBounded() {
        assertThatThrownBy(() -> store.put("k".repeat(5000), ONE)).hasMessageContaining("shorter name");
        assertThatThrownBy(() -> store.put("k", new byte[1 << 18])).hasMessageContaining("store.segmentSize");
        RecordIndex index = new RecordIndex(200);
        index.put("retained/a", 0);

        assertThatThrownBy(() -> index.checkRoomFor("retained/b")).hasMessageContaining("-Xmx");
        index.checkRoomFor("retained/a");
        index.checkRoomFor("session/a");
        index.remove("retained/a");
        index.checkRoomFor("retained/b");
    }

    @Test
    void aLoadYieldsAndASecondOneReplacesIt() {
        for (int i = 0; i < 3000; i++) store.put("k" + i, ONE);
        List<String> done = new ArrayList<>();
        store.load(() -> done.add("first"));
        while (found.isEmpty()) broker.runOne();
        assertThat(found).hasSizeLessThan(3000);

        found.clear();
        store.load(() -> done.add("second"));
        broker.run();

        assertThat(found).hasSize(3000);
        assertThat(done).containsExactly("second");
    }

    @Test
    void anImportAddsWholeSessionsAndKeepsExistingOnes() {
        for (String key : List.of("retained/a", "session/a", "will/a")) store.put(key, ONE);

        assertThat(importKeys("retained/a", "retained/b", "session/a", "step/a\0in", "session/ab", "step/ab\0in"))
                .isEqualTo(new ImportedRecords(2, 1, 1));

        assertThat(found).containsOnlyKeys("retained/b", "session/ab", "step/ab\0in");
        assertThat(store.get("retained/a")).isEqualTo(ONE);
        byte[] exported =
                broker.administer(shard -> shard.mqttRecords().read("", "", 0)).base64();
        assertThat(RecordBatch.decode(exported).records())
                .containsOnlyKeys("retained/a", "retained/b", "session/a", "session/ab", "step/ab\0in");
    }

    @Test
    void anImportRefusesWillsAndStepsWithoutTheirSession() {
        for (String key : List.of("will/a", "step/b\0in", "session/a\0x", "other"))
            assertThatThrownBy(() -> importKeys("session/a", key)).hasMessageContaining("neither a retained message");

        assertThat(queue()).isNull();
    }

    @Test
    void anAbandonedImportEnds() {
        broker.administer(shard -> shard.mqttRecords().write("id", 2, 0, ONE));
        broker.advance(300_000);

        assertThatThrownBy(() -> broker.administer(shard -> shard.mqttRecords().write("id", 2, 1, ONE)))
                .hasMessageContaining("repeat the command");
    }

    private ImportedRecords importKeys(String... keys) {
        TreeMap<String, byte[]> records = new TreeMap<>();
        for (String key : keys) records.put(key, TWO);
        byte[] batch = new RecordBatch(records).encode();
        return broker.administer(shard -> shard.mqttRecords().write("", batch.length, 0, batch));
    }

    private Destination queue() {
        return broker.shard.state().recordQueue();
    }

    @Test
    void aSendThatAsksToBeRetainedNeedsARetainerAndCompletesTheLoad() {
        store.put("a", ONE);
        restart();
        SimulatedClient sender = broker.connect();
        int topic = (int) broker.answer(then -> sender.open(DestinationKind.TOPIC, "state", then))
                .value();
        byte[] plain = SimulatedClient.message(7, 0, ONE, true, 4, 0);
        byte[] retained = SimulatedClient.with(RetainRequest.PROPERTY, true, plain);
        byte[] classic = SimulatedClient.with(RetainRequest.CLASSIC_PROPERTY, true, plain);
        assertThat(broker.receipt(then -> sender.send(topic, retained, then))).isEqualTo(ErrorCode.UNSUPPORTED);
        assertThat(broker.receipt(then -> sender.send(topic, classic, then))).isEqualTo(ErrorCode.OK);

        found.clear();
        store.retainWith((name, message) -> new Retainer.Value("b", found.get("a"), () -> {}));
        store.load(() -> {});
        assertThat(broker.receipt(then -> sender.send(topic, classic, then))).isEqualTo(ErrorCode.OK);
        assertThat(found).containsOnlyKeys("a", "b");
    }
}

package org.larchmq.broker.lastvalue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.find.Searches;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.PricesQueue;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Traffic;
import org.larchmq.message.BranchId;
import org.larchmq.message.MessageLayout;

class LastValuesTest extends PricesQueue {

    @BeforeEach
    void keepLastValues() {
        set("lastValue.key", KEY);
    }

    @Test
    void supersededMessagesAreCountedAndTraced() {
        set("trace", "on");
        send(price("a"), price("b"), new Draft(), new Draft(), price("a"));
        broker.advance(2_000);
        assertThat(prices().counted(Traffic.Event.SUPERSEDED)).isOne();
        assertThat(Searches.trace(broker, "ID:1-1"))
                .extracting(TraceEvent::detail)
                .contains("superseded by a newer value");
        assertThat(received(consume(10))).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void keysAreComparedAsWholeTexts() {
        String start = "x".repeat(2_000);
        send(price(start + 1), price(start + 2), price(start + 1), price("7"));
        send(SimulatedClient.with(KEY, 7L, encode(new Draft())));
        assertThat(waiting()).containsExactly(2L, 3L, 5L);
    }

    @Test
    void leaderWithANewKeyInItsFileDeletesNothingUntilItsClusterAgrees() {
        broker.administer(admin -> admin.changes().unset("queue://prices", ""));
        send(price("a"), price("b"), price("a"));
        clusterHas(SimulatedBroker.OTHER_CONFIGURATION);
        settings = settings.with(DestinationSettings.LAST_VALUE_KEY, KEY);

        crash();
        send(price("b"));
        broker.advance(10_000);
        assertThat(waiting()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(broker.administer(Administrator::figures).missingSettings()).contains("lastValue.key=none");

        clusterHas("");
        for (int second = 0; second < 10; second++) broker.advance(1_000);
        assertThat(waiting()).containsExactly(3L, 4L);
    }

    private void clusterHas(String clusterSettings) {
        broker.journal().append(new ClusterChanged(7, FeatureLevel.V2, List.of(), List.of(), clusterSettings));
        set("paused", "false"); // commits the entry
    }

    @Test
    void aLongBacklogIsReducedBeforeAnythingIsDelivered() {
        broker.administer(admin -> admin.changes().unset("queue://prices", ""));
        for (int i = 0; i < 5_000; i++) producer.send(producer.queue("prices"), encode(price("k" + i % 2)), code -> {});
        broker.run();
        settings = settings.with(DestinationSettings.LAST_VALUE_KEY, KEY);
        crash();
        assertThat(received(consume(10))).containsExactly(4_999L, 5_000L);
    }

    @Test
    void aNonPersistentBacklogDoesNotReplaceStoredValues() {
        set("lastValue.key", "none");
        send(
                price("a"),
                price("a").persistent(false),
                price("a").persistent(false),
                price("b").persistent(false),
                price("b"));
        set("lastValue.key", KEY);
        assertThat(waiting()).containsExactly(1L, 3L, 4L, 5L);
    }

    @Test
    void theLatestSendWinsAfterTheClockWasSetBack() {
        send(price("a"));
        consume(1);
        clock.setForwardMillis(-60_000);
        send(price("a"));
        crash();
        assertThat(waiting()).endsWith(2L);
        send(price("a"));
        assertThat(waiting()).containsExactly(3L);
    }

    @Test
    void anOldValueIsDroppedWhenRedrivenAndKeptWhenImported() {
        set("redelivery.maxDeliveries", "1");
        long storedAt = clock.currentTimeMillis();
        byte[] old = encode(price("a"));
        send(old);
        fail(consume(1), 1);
        send(price("a"));
        redrive();
        assertThat(waiting()).containsExactly(2L);
        importCopy(old, storedAt);
        assertThat(waiting()).containsExactly(2L, 1L);
    }

    @Test
    void aRedrivenValueWithAWrongTimestampIsDroppedAfterACrash() {
        set("redelivery.maxDeliveries", "1");
        send(price("a").stampedAhead(60_000));
        fail(consume(1), 1);
        broker.advance(10);
        send(price("a"));
        crash();

        redrive();

        assertThat(waiting()).containsExactly(2L);
    }

    @Test
    void aRedrivenValueThatIsNewerThanTheBacklogIsDeliveredLast() {
        set("lastValue.key", "none");
        set("redelivery.maxDeliveries", "1");
        send(price("a"), price("a"));
        fail(consume(2), 2);
        set("lastValue.key", KEY);
        crash();

        redrive();

        assertThat(received(consume(10))).containsExactly(1L, 2L);
    }

    private void deadLetterNext() {
        set("redelivery.maxDeliveries", "1");
        fail(consume(1), 1);
        broker.advance(10);
    }

    /** The sessions of an AMQP connection share a producer ID. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void redrivenValuesAreDeliveredInTheOrderOfTheirFailures(long secondProducer) {
        BranchId branch = prepare(producer, List.of(encode(price("a"))));
        broker.advance(10);
        byte[] committedFirst = encode(price("a"));
        ByteBuffer.wrap(committedFirst).putLong(MessageLayout.PRODUCER_ID, secondProducer);
        send(committedFirst);
        deadLetterNext();
        succeed(then -> producer.commitBranch(branch, false, then));
        deadLetterNext();
        redrive();
        crash();
        assertThat(received(consume(10))).containsExactly(2L, 1L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 9})
    void aMovedValueThatWasSentFirstAndCommittedLastStays(int priority) {
        moveInCommittedOutOfOrder(encode(price("a").priority(priority)), encode(price("a")));
        assertThat(waiting()).contains(1L);
    }

    @Test
    void aMovedValueThatIsRedrivenOutlivesAnEarlierTransactedOne() {
        BranchId branch = prepare(producer, List.of(encode(price("a"))));
        succeed(then -> producer.commitBranch(branch, false, then));
        broker.advance(10);
        moveInCommittedOutOfOrder(encode(price("a").priority(9)), encode(price("b")));
        deadLetterNext();
        redrive();
        assertThat(waiting()).containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    @Test
    void aBacklogValueThatWasSentFirstAndCommittedLastStays() {
        set("lastValue.key", "none");
        BranchId branch = prepare(producer, List.of(encode(price("a").priority(9))));
        byte[] committedFirst = encode(price("a"));
        ByteBuffer.wrap(committedFirst).putLong(MessageLayout.PRODUCER_ID, 1);
        send(committedFirst);
        succeed(then -> producer.commitBranch(branch, false, then));
        set("lastValue.key", KEY);
        assertThat(waiting()).contains(1L);
    }

    @Test
    void anOldValueThatWasImportedAndFailedLastDoesNotDeleteTheNewest() {
        long storedAt = clock.currentTimeMillis();
        byte[] old = encode(price("a"));
        broker.advance(10);
        send(price("a"));
        deadLetterNext();
        importCopy(old, storedAt);
        deadLetterNext();
        redrive();
        assertThat(waiting()).containsExactly(2L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"-60000,4", "60000,4", "60000,9"})
    void aTimestampAloneDeletesNothing(long aheadMillis, int priority) {
        send(price("a"));
        try (CapturedLog log = new CapturedLog(LastValues.class)) {
            importCopy(encode(price("a").stampedAhead(aheadMillis).priority(priority)), 0);
            assertThat(waiting()).containsExactlyInAnyOrder(1L, 2L);
            assertThat(log.lines()).singleElement().asString().contains("LMQ259");
        }
    }

    @Test
    void aNonPersistentBacklogIsNotDeletedForItsTimestamps() {
        set("lastValue.key", "none");
        send(price("a"), price("a").persistent(false).stampedAhead(-60_000));
        set("lastValue.key", KEY);
        assertThat(waiting()).containsExactly(1L, 2L);
    }

    @Test
    void aSeekDoesNotDuplicateAScheduledValueThatWasRedriven() {
        set("retention.time", "1d");
        send(price("a").dueAfter(1_000));
        broker.advance(2_000);
        deadLetterNext();
        redrive();
        crash();
        seekToBeginning();
        assertThat(received(consume(10))).containsExactly(1L);
    }

    @Test
    void aSentValueReplacesManyWhoseOrderIsUnknown() {
        for (int i = 0; i < 20; i++) importCopy(encode(price("a")), 0);
        assertThat(waiting()).hasSize(20);
        send(price("a"));
        assertThat(waiting()).containsExactly(21L);
    }

    @Test
    void aScheduledValueCountsFromItsDeliveryTime() {
        send(price("a").dueAfter(1_000), price("a"));
        assertThat(waiting()).containsExactly(2L);
        broker.advance(2_000);
        assertThat(waiting()).containsExactly(1L);
    }

    @Test
    void aGroupStopsWaitingForTheRedeliveryOfASupersededMessage() {
        set("redelivery.delays", "1h");
        send(price("a").key("g"));
        SimulatedClient consumer = consume(10);
        fail(consumer, 1);
        broker.advance(100);
        send(price("a").key("g"));
        broker.advance(100);
        assertThat(received(consumer)).containsExactly(1L, 2L);
    }

    @Test
    void aSupersededMessageDoesNotReturnFromAPreparedBranch() {
        send(price("a"));
        BranchId branch = prepare(consume(1), List.of(), new long[] {1, 1, 1});
        send(price("a"));
        crash();
        assertThat(waiting()).containsExactly(2L);

        succeed(then -> producer.rollbackBranch(branch, then));
        assertThat(prices().unsettledMessages()).isOne();
        assertThat(waiting()).containsExactly(2L);
    }

    @Test
    void keysBeyondTheLimitKeepAllMessagesUntilOthersAreConsumed() {
        set("lastValue.maxKeys", "1");
        try (CapturedLog log = new CapturedLog(LastValues.class)) {
            send(price("a"), price("a"), price("b"), price("b"));
            assertThat(log.lines()).singleElement().asString().contains("LMQ255", "lastValue.maxKeys");
        }
        acknowledge(consume(1), 1);
        send(price("c"), price("c"));
        assertThat(waiting()).containsExactly(3L, 4L, 6L);
        set("lastValue.maxKeys", "2");
        assertThat(waiting()).containsExactly(4L, 6L);
    }

    @Test
    void aListingEndsAndMissesNoKeyWhileAllAreUpdated() {
        Runnable update = () -> send(price("a"), price("b"), price("c").priority(lastNumber == 0 ? 4 : 9));
        update.run();
        assertThat(list(1, update)).map(number -> number % 3).containsOnly(0L, 1L, 2L);
    }

    @Test
    void aSupersededMessageDoesNotReturnWhileTheLogIsFull() {
        send(price("a"));
        SimulatedClient consumer = consume(1);
        send(price("a"));
        broker.fillTheLog(disk, 1_000_000);

        consumer.giveBack(false, reply -> {}, new long[] {1, 1, 1});
        consumer.credit(1, 10);
        broker.run();
        disk.capacity(1L << 40);
        for (int i = 0; i < 5; i++) broker.advance(1_000);

        assertThat(received(consumer)).containsExactly(1L, 2L);
        assertThat(prices().counted(Traffic.Event.SUPERSEDED)).isOne();
    }

    @Test
    void aRareKeyDoesNotKeepTheLogOfAFrequentOne() {
        send(price("rare"));
        for (int i = 0; i < 500; i++) {
            send(price("frequent").bodyBytes(10_000));
            broker.advance(1_000);
        }
        assertThat(broker.shard.log().endOffset() - broker.shard.log().startOffset())
                .isLessThan(1 << 20);
        assertThat(waiting()).containsExactly(1L, 501L);
        send(price("rare"));
        assertThat(waiting()).containsExactly(501L, 502L);
    }

    @Test
    void settingsThatCannotHoldAreRefused() {
        assertThatThrownBy(() -> set("persistence", "as-sent")).hasMessageContaining("implied by lastValue.key");
        assertThatThrownBy(() -> set("ordering", "none")).hasMessageContaining("implied by lastValue.key");
        assertThatThrownBy(() -> set("lastValue.key", "JMSCorrelationID")).hasMessageContaining("not a header");
        assertThatThrownBy(() -> set("lastValue.key", "true")).hasMessageContaining("one message property");
        assertThatThrownBy(() -> broker.administer(admin -> admin.changes().set("topic://a.>", "lastValue.key", KEY)))
                .hasMessageContaining("only to queues");
        assertThatThrownBy(() -> set("lastValue.key", "JMSXDeliveryCount")).hasMessageContaining("on delivery");
        broker.limitFeatureLevel(FeatureLevel.V2);
        assertThatThrownBy(() -> set("lastValue.key", "isin")).hasMessageContaining("feature level 3");
    }

    @Test
    void importedValuesOfTwoPrioritiesMayHaveBeenCommittedInEitherOrder() {
        long start = clock.currentTimeMillis();
        byte[] committedLast = encode(price("a").priority(9));
        broker.advance(10);

        importCopy(committedLast, start);
        try (CapturedLog log = new CapturedLog(LastValues.class)) {
            importCopy(encode(price("a")), start + 10);
            assertThat(log.lines()).singleElement().asString().contains("LMQ259");
        }
        crash();
        broker.run();

        assertThat(waiting()).containsExactly(1L, 2L);
    }

    @Test
    void anOlderExportDoesNotDeleteAValueThatWasStoredFirstAndCommittedLast() {
        set("retention.time", "1d");
        long start = clock.currentTimeMillis();
        byte[] committedLast = encode(price("a"));
        broker.advance(10);
        importCopy(committedLast, start);
        importCopy(encode(price("a")), start + 10);
        crash();
        broker.run();
        seekToBeginning();
        assertThat(received(consume(10))).containsExactly(1L, 2L);
    }

    /** After a restore, the commit repeats one that preceded the imported value. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBranchDoesNotReplaceAValueThatWasImportedWhileItWasPrepared(boolean keepsStoreTime) {
        BranchId branch = prepare(producer, List.of(encode(price("a"))));
        broker.advance(10);
        importCopy(encode(price("a")), keepsStoreTime ? clock.currentTimeMillis() : 0);
        succeed(then -> producer.commitBranch(branch, false, then));
        crash();
        broker.run();
        assertThat(waiting()).containsExactly(2L, 1L);
    }

    @Test
    void aBranchDoesNotReplaceAValueThatFailedWhileItWasPrepared() {
        BranchId branch = prepare(producer, List.of(encode(price("a"))));
        broker.advance(10);
        send(price("a"));
        deadLetterNext();
        broker.advance(10);
        succeed(then -> producer.commitBranch(branch, false, then));
        redrive();
        assertThat(waiting()).containsExactly(1L, 2L);
    }

    /** As after a restore from a backup that was taken before a late commit. */
    @ParameterizedTest
    @CsvSource({"-10,4", "-10,9", "-10,0", "10,4", "10,9", "10,0"})
    void storeTimesDoNotDecideBetweenAnImportAndAWaitingValue(long laterMillis, int priority) {
        long storedAt = clock.currentTimeMillis() + laterMillis;
        send(price("a"));
        broker.advance(20);
        importCopy(encode(price("a").priority(priority)), storedAt);
        assertThat(waiting()).containsExactlyInAnyOrder(1L, 2L);

        crash();
        broker.run();
        assertThat(waiting()).containsExactlyInAnyOrder(1L, 2L);

        send(price("a"));
        assertThat(waiting()).containsExactly(3L);
    }

    @Test
    void importedValuesWhoseTimesContradictTheirOrderBothStay() {
        long start = clock.currentTimeMillis();
        byte[] committedLast = encode(price("a"));
        broker.advance(10);
        importCopy(encode(price("a")), start + 10);
        importCopy(committedLast, start);
        crash();

        assertThat(received(consume(10))).containsExactly(2L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"0,9", "9,0", "4,9", "9,4"})
    void aSeekReplaysTheLastCommitWhateverThePriorities(int ofNewer, int ofOlder) {
        set("retention.time", "1d");
        BranchId newer = prepare(producer, List.of(encode(price("a").priority(ofNewer))));
        broker.advance(10);
        send(price("a").priority(ofOlder));
        succeed(then -> producer.commitBranch(newer, false, then));
        crash();

        seekToBeginning();

        assertThat(received(consume(10))).containsExactly(1L);
    }

    @ParameterizedTest
    @CsvSource({"0,9", "9,0"})
    void aBacklogFromBeforeTheSettingIsOrderedByStoreTime(int ofNewer, int ofOlder) {
        set("lastValue.key", "none");
        send(price("a").priority(ofOlder));
        send(price("a").priority(ofNewer));

        set("lastValue.key", KEY);

        assertThat(received(consume(10))).containsExactly(2L);
    }

    @Test
    void onlyMessagesWithoutAKeyAreOrderedByPriority() {
        send(price("a").priority(0), price("b").priority(9), new Draft().priority(5));

        assertThat(received(consume(10))).containsExactly(3L, 1L, 2L);
    }

    @Test
    void valuesStayInOrderBelowFeatureLevel4() {
        broker.limitFeatureLevel(FeatureLevel.V3);
        try (CapturedLog log = new CapturedLog(PriorityRule.class)) {
            send(price("a").priority(0), price("b").priority(9), new Draft().priority(5));

            assertThat(log.lines()).singleElement().asString().contains("LMQ258", "prices");
        }
        assertThat(received(consume(10))).containsExactly(3L, 1L, 2L);
    }

    @Test
    void aHeldValueStaysSupersededAfterACrash() {
        send(price("a"));
        consume(1);
        send(price("a"));
        acknowledge(consume(1), 1);

        crash();

        assertThat(received(consume(10))).isEmpty();
    }

    @Test
    void aPreparedBranchWithASupersededValueHoldsBackAnExclusiveQueueAfterACrash() {
        set("consumers.exclusive", "true");
        send(price("a"));
        BranchId branch = prepare(consume(1), List.of(), new long[] {1, 1, 1});
        send(price("a"), price("b"));
        crash();
        SimulatedClient next = consume(10);
        assertThat(received(next)).isEmpty();

        succeed(then -> producer.rollbackBranch(branch, then));

        assertThat(received(next)).containsExactly(2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 9})
    void aTransactionThatBeganEarlierStillWinsAfterACrash(int priority) {
        byte[] transacted = encode(price("a").priority(priority));
        broker.advance(10);
        send(price("a"));
        consume(1);
        BranchId branch = prepare(producer, List.of(transacted));
        succeed(then -> producer.commitBranch(branch, false, then));
        crash();
        broker.run();
        assertThat(waiting()).containsExactly(1L);
    }

    @Test
    void aListingLeavesOutASupersededValueThatAConsumerHolds() {
        send(price("a"));
        consume(1);
        send(price("a").priority(9));
        assertThat(waiting()).containsExactly(2L);
    }

    @Test
    void changingTheKeyLimitDoesNotReviveAHeldValue() {
        send(price("a"));
        SimulatedClient holder = consume(1);
        send(price("a"));
        acknowledge(consume(1), 1);
        set("lastValue.maxKeys", "7");
        fail(holder, 1);
        assertThat(waiting()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "expired"})
    void aSeekDoesNotReviveWhatAnExpiredValueHasReplaced(String expiryQueue) {
        set("retention.time", "1d");
        set("expiry.queue", expiryQueue);
        send(price("a"), price("b"), price("a").expiresAfter(1_000));
        for (int i = 0; i < 40; i++) broker.advance(1_000);
        SeekRequest.Result result = seekToBeginning();

        assertThat(received(consume(10))).containsExactly(2L);
        assertThat(result.warnings()).singleElement().asString().contains("superseded");
    }

    @Test
    void aNewKeyWarnsOfWhatItDeletes() {
        assertThat(lossWithKey("isin")).isEmpty();
        send(price("a"), price("b"));
        assertThat(lossWithKey("isin")).contains("deletes", "queue://prices, with 2 messages");
        assertThat(lossWithKey(KEY)).isEmpty();
        assertThat(lossWithKey("none")).isEmpty();
        broker.administer(admin -> admin.changes().set("queue://#", "lastValue.key", "isin"));
        String loss = broker.administer(admin -> admin.changes().checkUnset("queue://prices", ""));
        assertThat(loss).contains("deletes");
    }

    private String lossWithKey(String key) {
        return broker.administer(admin -> admin.changes().checkSetting("queue://prices", "lastValue.key", key));
    }
}

package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.journal.MoveEntry.IdsMerged;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.journal.TopologyEntry.DefaultRetentionEnabled;
import org.larchmq.broker.session.Views.SettingView;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.settings.RetentionLimits;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.DeduplicationWindows;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;

/** A setting that disappears from the configuration deletes nothing; one that is stated does. */
class MissingSettingsTest extends RetainedOrders {
    private static final String A_WEEK = "queue://orders retention.time 7d";
    private static final String AN_HOUR_FOR_ALL = "queue://> retention.time 1h";
    private static final long HOUR = 3_600_000;

    /** Each rule is a pattern, a setting and a value, with spaces between them. */
    private void restartWithRules(String... rules) {
        Map<String, Map<String, String>> texts = new TreeMap<>();
        for (String rule : rules) {
            String[] words = rule.split(" ");
            texts.computeIfAbsent(words[0], pattern -> new TreeMap<>()).put(words[1], words[2]);
        }
        BrokerSettings settings = SimulatedBroker.SETTINGS;
        restartWith(settings.with(
                new BrokerSettings.Destinations(true, settings.destinations().ofAll(), DestinationRules.parse(texts))));
    }

    private void retainThree(String... rules) {
        restartWithRules(rules);
        send(3, message());
        drain();
    }

    private String warning() {
        return broker.administer(Administrator::figures).missingSettings();
    }

    static Stream<List<String>> mistakes() {
        return Stream.of(
                List.of(),
                List.of("queue://odrers retention.time 7d"),
                List.of("topic://orders retention.time 7d"),
                List.of("queue://odrers retention.time 7d", AN_HOUR_FOR_ALL));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void historyOutlivesAMistakeInTheConfiguration(List<String> mistake) {
        retainThree(A_WEEK);

        for (int start = 0; start < 2; start++) {
            restartWithRules(mistake.toArray(String[]::new));
            pass(2 * HOUR);
            send(message());
            assertThat(warning()).contains("retention.time=7d", "queue://orders");
        }

        restartWithRules(A_WEEK);
        assertThat(retained()).isEqualTo(numbers(1, 5));
        assertThat(warning()).isEmpty();
    }

    @Test
    void missingRuleStillTrimsAndIsRecoveredFromTheLogAlone() {
        retainThree(A_WEEK);
        relocateAll();
        crashAndLoseCatalog();

        assertThat(broker.shard.administrator().settings(false, "orders"))
                .contains(new SettingView("retention.time", "7d", "rule queue://orders (former configuration)"));
        pass(6 * 24 * HOUR);
        assertThat(retained()).hasSize(3);
        pass(2 * 24 * HOUR);
        assertThat(retained()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statedValueReleasesTheHistoryForGood(boolean atRunTime) {
        retainThree(A_WEEK);
        restartWithRules();

        if (atRunTime) {
            set("retention.time", "none");
            admin("destination unset queue://orders\tretention.time");
        } else {
            restartWithRules("queue://orders retention.time none");
        }

        assertThat(retention()).isNull();
        assertThat(warning()).isEmpty();
        restartWithRules();
        assertThat(retention()).isNull();
        assertThat(warning()).isEmpty();
    }

    @Test
    void shorterValueInTheSameRuleApplies() {
        retainThree(A_WEEK);
        restartWithRules("queue://orders retention.time 1h");
        pass(2 * HOUR);

        assertThat(retained()).isEmpty();
        assertThat(warning()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue://> retention.time 1h", "queue://orders retention.time none"})
    void leaderWithAnotherFileDeletesNothingUntilItsClusterAgrees(String rule) {
        retainThree("queue://> retention.time 7d");
        clusterHas(SimulatedBroker.OTHER_CONFIGURATION);

        for (int election = 0; election < 2; election++) {
            restartWithRules(rule);
            pass(2 * HOUR);
            assertThat(retained()).hasSize(3);
            assertThat(warning()).contains("differs from its cluster", "retention.time=7d");
        }

        clusterHas("");
        pass(10_000);
        assertThat(retention() == null ? List.of() : retained()).isEmpty();
        assertThat(warning()).isEmpty();
    }

    private void clusterHas(String settings) {
        broker.journal().append(new ClusterChanged(7, FeatureLevel.V2, List.of(), List.of(), settings));
        set("paused", false); // commits the entry
    }

    @Test
    void removalThatDeletesNothingAppliesAtOnce() {
        retainThree("queue://orders retention.time 1h", "queue://other retention.time none");
        producer.queue("other");
        restartWithRules("queue://> retention.time 7d");
        pass(2 * HOUR);

        assertThat(retained()).hasSize(3);
        assertThat(broker.shard.state().find(false, "other").retention()).isNotNull();
        assertThat(warning()).isEmpty();
    }

    @Test
    void missingRuleEndsWithItsLastDestination() {
        retainThree(A_WEEK);
        restartWithRules();
        broker.administer(admin -> admin.changes().delete(false, "orders", false));

        assertThat(warning()).isEmpty();
        producer = broker.connect();
        assertThat(retention()).isNull();
    }

    @Test
    void retentionOfAReleaseThatRecordedNoRulesIsKeptUntilItIsTurnedOff() {
        retainThree(A_WEEK);
        for (String key :
                List.copyOf(broker.shard.state().settings().access().under("").keySet())) {
            broker.journal().append(new AccessChanged(key, ""));
        }
        restartWithRules();
        admin("destination set queue://unrelated\tretention.time\t1h");
        pass(30 * 24 * HOUR);

        assertThat(retained()).hasSize(3);
        assertThat(warning()).contains("the retention of queue://orders");
        set("retention.time", "none");
        assertThat(retention()).isNull();
        assertThat(warning()).isEmpty();
    }

    @Test
    void recordOfALaterReleaseDoesNotPreventAStart() {
        retainThree(A_WEEK);
        broker.journal().append(new AccessChanged("configured/future.setting/queue://orders", "on"));
        broker.journal().append(new AccessChanged("configured/retention.size/queue://orders", "a lot"));
        restartWithRules();

        assertThat(retained()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"queue://orders, a fortnight", "queue://orders.>.later, 7d", "a pattern of a later release, 7d"})
    void unreadableRecordDoesNotLetAShorterRuleApply(String pattern, String value) {
        retainThree(A_WEEK);
        broker.journal().append(new AccessChanged("configured/retention.time/queue://orders", ""));
        broker.journal().append(new AccessChanged("configured/retention.time/" + pattern, value));
        broker.journal().append(new AccessChanged("configured/store.retentionMax/", "a lot"));
        broker.journal().append(new AccessChanged("configured/no pattern", "on"));

        restartWithRules(AN_HOUR_FOR_ALL);
        pass(2 * HOUR);

        assertThat(retained()).hasSize(3);
        assertThat(warning()).contains("retention.time=", "queue://orders");
        set("retention.time", "1h");
        pass(2_000);
        assertThat(retained()).isEmpty();
    }

    @Test
    void smallerAutomaticBoundKeepsWhatIsRetainedUntilOneIsStated() {
        BrokerSettings retaining = SimulatedBroker.SETTINGS.with(DestinationSettings.RETENTION_TIME, "7d");
        disk.capacity(400 << 20);
        restartWith(retaining);
        for (int i = 0; i < 12; i++) sendMebibyte("orders");
        pass(20_000);

        disk.capacity(40 << 20);
        for (int start = 0; start < 2; start++) {
            restartWith(retaining);
            pass(20_000);
            assertThat(retention().messages()).isEqualTo(12 * 16);
            assertThat(warning()).contains("store.retentionMax=", "smaller heap or disk");
        }

        restartWith(retaining.with(retaining.store().with(new RetentionLimits(1 << 20, 1_000))));
        pass(2_000);
        assertThat(retention().messages()).isLessThanOrEqualTo(16);
        assertThat(warning()).isEmpty();
    }

    /** Retains 12 MiB, which is more than a quarter of 40 MiB. */
    private BrokerSettings retainOnADiskThatShrinks(long bytesAtStart) {
        BrokerSettings retaining = SimulatedBroker.SETTINGS.with(DestinationSettings.RETENTION_TIME, "7d");
        disk.capacity(bytesAtStart);
        restartWith(retaining);
        disk.capacity(400 << 20);
        for (int i = 0; i < 12; i++) sendMebibyte("orders");
        pass(20_000);
        disk.capacity(40 << 20);
        pass(2_000);
        return retaining;
    }

    @ParameterizedTest
    @ValueSource(longs = {400 << 20, 20 << 20})
    void diskThatShrinksWhileTheBrokerRunsKeepsWhatIsRetained(long bytesAtStart) {
        BrokerSettings retaining = retainOnADiskThatShrinks(bytesAtStart);
        assertThat(retention().messages()).isEqualTo(12 * 16);
        assertThat(warning()).contains("store.retentionMax=", "smaller heap or disk");

        restartWith(retaining);
        pass(2_000);
        assertThat(retention().messages()).isEqualTo(12 * 16);
    }

    @Test
    void keptBoundOfRetentionTrimsOnlyTheExcessAndGrowsWithTheDisk() {
        retainOnADiskThatShrinks(400 << 20);
        sendMebibyte("orders");
        pass(2_000);
        assertThat(retention().messages()).isEqualTo(12 * 16);

        disk.capacity(400 << 20);
        sendMebibyte("orders");
        pass(2_000);
        assertThat(retention().messages()).isEqualTo(13 * 16);
        assertThat(warning()).isEmpty();
    }

    @Test
    void keptBoundOfRetentionYieldsToADiskThatFillsUp() {
        retainOnADiskThatShrinks(400 << 20);
        disk.capacity(disk.totalBytes() - disk.usableBytes() + (4 << 20)); // three segments are headroom
        pass(2_000);

        assertThat(retention().bytes()).isBetween(1L << 20, 3L << 20);
    }

    @Test
    @Tag("slow")
    void smallerHeapKeepsAsManyDeduplicationIdsAsWereStored() {
        long automatic = BrokerSettings.Store.DEFAULT.deduplicationMaxIds();
        long stored = automatic + 1_000;
        set("deduplication.window", 10_000_000);
        storeIdsUpTo(stored);
        broker.journal().append(new AccessChanged("configured/store.deduplicationMaxIds/auto", "" + 4 * automatic));
        restartWithRules();
        assertThat(warning()).contains("store.deduplicationMaxIds=", "smaller heap or disk");

        send(message().property("JMS_LARCH_DEDUP_ID", "first"));
        assertThat(windows().size()).isEqualTo(stored + 1);

        storeIdsUpTo(stored + stored / 15 + 10);
        restartWithRules(); // must not raise the bound again
        send(message().property("JMS_LARCH_DEDUP_ID", "second"));
        assertThat(windows().size()).isBetween(stored, stored + 10);
    }

    private DeduplicationWindows windows() {
        return broker.shard.state().deduplicationWindows();
    }

    /** Writes the ids in blocks, since the automatic bound is too high to reach with messages. */
    private void storeIdsUpTo(long total) {
        int destinationId = orders().id();
        while (windows().size() < total) {
            long from = windows().nextNumber(destinationId);
            long count =
                    Math.min(DeduplicationWindows.BLOCK_IDS, total - windows().size());
            List<Fingerprint> ids = LongStream.range(from, from + count)
                    .mapToObj(number -> new Fingerprint(number + 1, number * 0x9E3779B97F4A7C15L))
                    .toList();
            broker.journal().append(new IdsMerged(destinationId, ids));
        }
    }

    @Test
    void rocketMqTopicDoesNotFallBackToItsShorterDefault() {
        useTopic();
        restartWithRules("topic://orders retention.time 30d");
        broker.journal().append(new DefaultRetentionEnabled(orders().id()));
        send(message());
        restartWithRules();
        pass(5 * 24 * HOUR);

        assertThat(retained()).containsExactly(1);
    }

    @Test
    void deduplicationWindowKeepsItsSize() {
        restartWithRules("queue://> deduplication.window 1", "queue://orders deduplication.window 1000");
        for (int id = 0; id < 300; id++) send(message().property("JMS_LARCH_DEDUP_ID", "id" + id));
        restartWithRules("queue://> deduplication.window 1");
        send(message().property("JMS_LARCH_DEDUP_ID", "new"), message().property("JMS_LARCH_DEDUP_ID", "id0"));

        assertThat(drain()).isEqualTo(numbers(1, 301));
        assertThat(warning()).contains("deduplication.window=1000");
    }

    @Test
    void expiredMessagesStillReachTheirExpiryQueue() {
        restartWith(SimulatedBroker.SETTINGS.with(DestinationSettings.EXPIRY_QUEUE, "archive"));
        send(message().expiresAfter(5_000));
        restartWithRules();
        pass(60_000);

        assertThat(numbersIn("archive")).containsExactly(1);
        assertThat(warning()).contains("expiry.queue=archive");
    }

    @Test
    void deadLettersDoNotFallBackToAShorterTimeToLive() {
        restartWithRules("queue://> expiry.timeToLive 1h", "queue://DLQ expiry.timeToLive none");
        set("redelivery.maxDeliveries", 1);
        send(message());
        worker(1).fail(1);
        restartWithRules("queue://> expiry.timeToLive 1h");
        pass(2 * HOUR);

        assertThat(numbersIn("DLQ")).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic://orders limit.messages 100", "topic://orders limit.whenFull refuse"})
    void backlogIsNotDroppedByAWiderRule(String exception) {
        String limit = "topic://> limit.messages 2";
        String drop = "topic://> limit.whenFull drop-oldest";
        restartWithRules();
        subscriber("audit", true, 0).disconnect();
        send(5, message());
        restartWithRules(limit, drop, exception);
        restartWithRules(limit, drop);
        send(message());
        pass(60_000);

        assertThat(subscriber("audit", true, PLENTY).got()).startsWith(1, 2, 3, 4, 5);
    }

    @Test
    void raisedBoundsOfTheStoreStayUntilOthersAreStated() {
        BrokerSettings retaining = SimulatedBroker.SETTINGS.with(DestinationSettings.RETENTION_TIME, "7d");
        disk.capacity(40 << 20);
        restartWith(retaining.with(retaining
                .store()
                .with(new RetentionLimits(30 << 20, 900_000_000))
                .withDeduplicationMaxIds(90_000_000)));
        send(message().property("JMS_LARCH_DEDUP_ID", "id"));
        for (int i = 0; i < 12; i++) sendMebibyte("orders");

        for (int start = 0; start < 2; start++) {
            restartWith(retaining);
            pass(2_000);
            assertThat(retention().messages()).isEqualTo(1 + 12 * 16);
            assertThat(warning())
                    .contains("store.retentionMax=", "store.retentionMaxMessages=", "store.deduplicationMaxIds=");
        }

        restartWith(retaining.with(
                retaining.store().with(new RetentionLimits(30 << 20, 10)).withDeduplicationMaxIds(1_000)));
        pass(2_000);
        assertThat(retention().messages()).isEqualTo(10);
        assertThat(warning()).isEmpty();
    }

    @Test
    void patternKeepsItsHistoryWithoutASubscriptionUntilItIsDeleted() {
        admin("destination set topic://prices.>\tretention.time\t7d");
        Worker audit = new Worker(broker);
        int durable = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        succeed(then -> audit.client.subscribe(1, "prices.>", "audit", durable, "", 0, then));
        succeed(then -> audit.client.closeConsumer(1, 0, then));
        producer.send(
                producer.handle(DestinationKind.TOPIC, "prices.eur"), message().encode(1, 0), code -> {});
        succeed(then -> audit.client.unsubscribe("audit", then));

        admin("destination set queue://unrelated\tretention.time\t1h");
        restart();
        pass(HOUR);

        Destination pattern = broker.shard.state().patterns().find("prices.>");
        assertThat(pattern.retention().messages()).isEqualTo(1);
        assertThat(broker.<Long>administer(admin -> admin.changes().delete(true, "prices.>", false)))
                .isEqualTo(1);
        assertThat(broker.shard.state().patterns().all()).isEmpty();
    }
}

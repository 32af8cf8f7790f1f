package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.message.DestinationKind.QUEUE;
import static org.larchmq.message.DestinationKind.TOPIC;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.SelectorChange;
import org.larchmq.broker.session.Views.Unconsumed;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.subscription.SubscriptionCoordinator;
import org.larchmq.message.ErrorCode;

/** Each rule holds on one broker, and for a topic on another shard than main. Random deployments are in {@link DeploymentRun}. */
class SelectorChangeTest {
    private static final String PAID = "JMS_LARCH_TAG IN ('paid')";
    private static final String REFUNDED = "JMS_LARCH_TAG IN ('refunded')";
    private static final String BOTH = "JMS_LARCH_TAG IN ('paid', 'refunded')";

    @Nested
    class OnOneBroker extends Rules {
        @BeforeEach
        void start() {
            shards = new SimulatedShards(1, SimulatedBroker.SETTINGS, "main");
            home = "main";
        }

        @Test
        void aWildcardSubscriptionFollowsTheSameRules() {
            shards.set("topic://>", "replaceSubscriptions", "if-empty");
            Function<String, Reply> attaches = selector ->
                    ask(then -> connect(home).subscribe(1, "*", "audit", SHARED_DURABLE, selector, 9, then));
            SimulatedClient first = connect(home);
            ask(then -> first.subscribe(1, "*", "audit", SHARED_DURABLE, BOTH, 0, then));
            first.disconnect();
            publish("refunded");

            assertThat(attaches.apply(PAID).code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
            assertThat(attaches.apply("widen:" + PAID).code()).isEqualTo(ErrorCode.OK);
            assertThat(findings().remedy()).contains("--dry-run", "set '*' 'audit'");
            store(home, TOPIC, "orders", new Draft().dueAfter(60_000));
            store(home, TOPIC, "other.topic", new Draft().dueAfter(60_000));
            assertThat(administer(home, admin -> admin.changes().setSelector("", "*", "audit", PAID, true, true))
                            .scheduled())
                    .isOne();
            assertThat(administer(home, admin -> admin.changes().setSelector("", "*", "audit", PAID, true, false))
                            .droppedMessages())
                    .isOne();
            shards.advance(2_000);
            assertThat(subscription().unsettled()).isZero();
        }

        @Test
        void aScheduledMessageOfAMatchingTopicProtectsAWildcardSubscription() {
            shards.set("topic://>", "replaceSubscriptions", "if-empty");
            SimulatedClient first = connect(home);
            ask(then -> first.subscribe(1, "*", "audit", SHARED_DURABLE, PAID, 0, then));
            first.disconnect();
            store(home, TOPIC, "orders", new Draft().tag("paid").dueAfter(60_000));

            Reply refusal = ask(then -> connect(home).subscribe(1, "*", "audit", SHARED_DURABLE, BOTH, 9, then));

            assertThat(refusal.code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
            assertThat(refusal.text()).contains("scheduled messages");
        }

        @Test
        void aQueueThatHoldsWhatATopicsConsumersWaitForIsReportedOnce() throws ClassNotFoundException {
            try (var log = new CapturedLog(Class.forName("org.larchmq.broker.query.UnconsumedSearch"))) {
                store(home, QUEUE, "orders", new Draft());
                findings();
                assertThat(log.lines()).isEmpty();

                ask(then -> connect(home).subscribe(1, "orders", "audit", SHARED_DURABLE, "", 9, then));
                findings();
                findings();
                assertThat(log.lines()).singleElement().asString().contains("LMQ297", "queue 'orders'");
            }
        }

        @Test
        void aQueuesConsumersThatMissWhatATopicsSubscribersGetAreReportedOnce() throws ClassNotFoundException {
            try (var log = new CapturedLog(Class.forName("org.larchmq.broker.query.UnconsumedSearch"))) {
                create(PAID);
                consume(home, "orders");
                findings();
                assertThat(log.lines()).isEmpty();

                publish("paid");
                findings();
                findings();
                assertThat(log.lines()).singleElement().asString().contains("LMQ298", "queue 'orders'");
            }
        }

        @Test
        void aQueueAndATopicOfOneNameThatBothHaveMessagesAreNotReported() throws ClassNotFoundException {
            try (var log = new CapturedLog(Class.forName("org.larchmq.broker.query.UnconsumedSearch"))) {
                create(PAID);
                consume(home, "orders");
                store(home, QUEUE, "orders", new Draft());
                publish("paid");
                findings();
                assertThat(log.lines()).isEmpty();
            }
        }

        @Test
        void aTopicThatDiscardsWhatAQueuesConsumersWaitForIsReported() {
            publish("paid");
            assertThat(findings().discardingTopic()).isEmpty();

            consume(home, "orders");
            publish("paid");
            assertThat(findings().discardingTopic()).isEqualTo("orders");

            shards.advance(16 * 60_000);
            assertThat(findings().discardingTopic()).isEmpty();
            store(home, TOPIC, "orders", new Draft().persistent(false));
            assertThat(findings().discardingTopic()).isEqualTo("orders");

            create(PAID);
            assertThat(findings().discardingTopic()).isEmpty();
        }
    }

    @Nested
    @Tag("slow")
    class OnAnotherShard extends Rules {
        @BeforeEach
        void start() {
            home = "b";
            place("orders", home);
        }

        @Test
        void nothingChangesWhileAShardOfTheTopicIsDown() {
            create(PAID);
            shards.crash(home);
            assertThat(define("orders", "widen:" + BOTH).code()).isEqualTo(ErrorCode.SHARD_UNAVAILABLE);
            assertThatThrownBy(() -> set(BOTH, false)).hasMessageContaining("shard 'b' is unavailable");

            shards.start(home);
            shards.advance(3_000);
            assertThat(subscription().terms().selector()).isEqualTo(PAID);
        }

        @Test
        void aNewPartitionKnowsTheEarlierSelectors() {
            create(PAID);
            set(BOTH, false);
            place("orders", "c");
            shards.advance(10_000);
            home = "c";

            assertThat(subscription().terms().earlierSelectors()).containsExactly(PAID);
            assertThat(attach(connect(home), PAID).code()).isEqualTo(ErrorCode.OK);
            assertThat(subscription().terms().selector()).isEqualTo(BOTH);
        }
    }

    abstract static class Rules extends ShardScenario {
        String home;

        Reply attach(SimulatedClient client, String selector) {
            Reply reply = ask(then -> client.subscribe(1, "orders", "audit", SHARED_DURABLE, selector, 100, then));
            if (reply.code() != ErrorCode.SUBSCRIPTION_UNKNOWN) return reply;
            reply = define("orders", selector);
            return reply.code() == ErrorCode.OK ? attach(client, selector) : reply;
        }

        SimulatedClient consumer(String selector) {
            SimulatedClient client = connect(home);
            Reply reply = attach(client, selector);
            assertThat(reply.code()).as(reply.text()).isEqualTo(ErrorCode.OK);
            return client;
        }

        void create(String selector) {
            consumer(selector).disconnect();
        }

        void publish(String... tags) {
            for (String tag : tags) store(home, TOPIC, "orders", new Draft().tag(tag));
        }

        List<Long> received(SimulatedClient client) {
            shards.advance(1_500);
            return client.deliveries.stream()
                    .map(SimulatedClient.Delivery::messageSequence)
                    .toList();
        }

        <T> T administer(String shard, Function<Administrator, CompletableFuture<T>> request) {
            return shards.await(shards.broker(shard).shard.administrator().submit(request));
        }

        SelectorChange set(String selector, boolean mayDrop) {
            return administer(
                    "main", admin -> admin.changes().setSelector("", "orders", "audit", selector, mayDrop, false));
        }

        Unconsumed findings() {
            return administer(home, Administrator::figures).backlog().unconsumed();
        }

        Subscription subscription() {
            return state(home).findSubscription(true, "", "audit");
        }

        @Test
        void anEarlierSelectorAttachesAfterARestartAndGetsOnlyWhatItAsksFor() {
            create(PAID);
            publish("paid", "refunded");
            set(BOTH, false);
            publish("refunded", "paid");
            shards.crash(home);
            shards.start(home);
            shards.advance(3_000);

            assertThat(received(consumer(PAID))).containsExactly(1L, 4L);
            assertThat(received(consumer(BOTH))).containsExactly(3L);
        }

        @Test
        void anotherSelectorStillReplacesTheSubscription() {
            create(PAID);
            set(BOTH, false);
            publish("paid");

            create("JMS_LARCH_TAG = 'shipped'");

            assertThat(subscription().unsettled()).isZero();
            assertThat(subscription().terms().earlierSelectors()).isEmpty();
        }

        @Test
        void theSettingRefusesAReplacementWhileThereIsABacklog() {
            shards.set("topic://orders", "replaceSubscriptions", "if-empty");
            create(REFUNDED);
            create(PAID);
            publish("paid");

            Reply refusal = attach(connect(home), BOTH);

            assertThat(refusal.code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
            assertThat(refusal.text())
                    .endsWith("larchmq subscription set 'orders' 'audit' --selector \"" + BOTH + "\"");
            set(BOTH, false);
            assertThat(received(consumer(BOTH))).containsExactly(1L);
        }

        @Test
        void aScheduledMessageCountsAsBacklog() {
            shards.set("topic://orders", "replaceSubscriptions", "if-empty");
            create(PAID);
            store(home, TOPIC, "orders", new Draft().tag("paid").dueAfter(60_000));

            assertThat(attach(connect(home), BOTH).code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aScheduledMessageOfAnUndecidedTransactionCountsAsBacklog(boolean isHalf) {
            shards.set("topic://orders", "replaceSubscriptions", "if-empty");
            create(PAID);
            SimulatedClient producer = connect(home);
            int handle = open(producer, TOPIC, "orders");
            byte[] message = encode(new Draft().tag("paid").dueAfter(60_000));
            ErrorCode sent = isHalf
                    ? ask(then -> producer.prepareHalf("shop", handle, List.of(message), then))
                            .code()
                    : await(then -> producer.send(1, handle, message, then));
            assertThat(sent).isEqualTo(ErrorCode.OK);

            assertThat(attach(connect(home), BOTH).code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
        }

        @Test
        void aWideningConsumerOfAnotherTopicNeverReplacesTheSubscription() {
            create(PAID);
            assertThat(define("returns", "widen:" + PAID).text()).contains("topic://orders", "choose another name");
            publish("paid");

            assertThat(define("returns", "widen:" + PAID).code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
            assertThat(subscription().unsettled()).isOne();
        }

        @Test
        void restartsAndRollbacksChangeNothing() {
            create("widen:" + PAID);
            create("widen:" + REFUNDED);
            var widened = subscription().terms();
            assertThat(widened.selector()).isEqualTo(BOTH);

            for (String selector : List.of("widen:" + PAID, "widen: " + REFUNDED, PAID, REFUNDED)) create(selector);

            assertThat(subscription().terms()).isEqualTo(widened);
        }

        @Test
        void aConsumerWithoutASelectorWidensToEverything() {
            SimulatedClient old = consumer(PAID);
            create("widen:");
            publish("shipped", "paid");

            assertThat(received(old)).containsExactly(2L);
            assertThat(received(consumer(""))).containsExactly(1L);
        }

        @Test
        void aUnionBeyondTheLimitsIsRefusedWithTheCommand() {
            Reply reply;
            int deployments = 0;
            do {
                SimulatedClient client = connect(home);
                reply = attach(client, "widen:n > " + deployments++);
                client.disconnect();
            } while (reply.code() == ErrorCode.OK && deployments < 1_000);

            assertThat(deployments).isBetween(50, 256);
            assertThat(reply.text()).contains("cannot be widened", "larchmq subscription set");
        }

        @Test
        void narrowingNeedsConsentAndLogsWhatItDrops() {
            create(BOTH);
            publish("refunded", "paid", "refunded");

            SelectorChange refused = set(PAID, false);
            assertThat(refused.result()).isEqualTo(SelectorChange.Result.NEEDS_CONSENT);
            assertThat(refused.dropped()).isEqualTo(Map.of("refunded", 2L));
            assertThat(subscription().terms().selector()).isEqualTo(BOTH);

            try (var log = new CapturedLog(SubscriptionCoordinator.class)) {
                set(PAID, true);
                assertThat(log.lines())
                        .singleElement()
                        .asString()
                        .contains("LMQ288", "2 waiting messages (2 tagged 'refunded')");
            }
            shards.advance(2_000);
            assertThat(subscription().unsettled()).isOne();
            assertThat(received(consumer(BOTH))).containsExactly(2L);
            assertThat(subscription().terms().selector()).isEqualTo(PAID);
        }

        @Test
        void takingATagFromAConnectedConsumerNeedsConsentWithoutABacklogToo() {
            SimulatedClient consumer = consumer(PAID);
            assertThat(set(REFUNDED, false).result()).isEqualTo(SelectorChange.Result.NEEDS_CONSENT);
            assertThat(attach(connect(home), BOTH).text()).contains("widen:", "larchmq subscription set");

            consumer.disconnect();
            assertThat(set(REFUNDED, false).mayNarrow()).isTrue();
            assertThat(set(BOTH, false).mayNarrow()).isFalse();
        }

        @Test
        void aDeadLetterWithARemovedTagStaysInItsQueueUntilTheTagIsAddedAgain() {
            shards.set("topic://orders", "redelivery.maxDeliveries", "1");
            SimulatedClient failing = consumer(BOTH);
            publish("refunded");
            received(failing);
            ask(then -> failing.giveBack(true, then, new long[] {1, 1, 1}));
            failing.disconnect();
            set(PAID, true);
            SimulatedClient paid = consumer(PAID);
            var redrive = new MessageChanges.Request(MessageChanges.Change.REDRIVE, "DLQ", MessageFilter.ALL, "");

            assertThat(administer(home, admin -> admin.changes().messages(redrive, "begin", 10))
                            .why())
                    .contains("no longer selects");

            SimulatedClient both = consumer("widen:" + BOTH);
            assertThat(administer(home, admin -> admin.changes().messages(redrive, "begin", 10))
                            .changed())
                    .isOne();
            assertThat(received(both)).containsExactly(1L);
            assertThat(received(paid)).isEmpty();
        }

        @Test
        void aScriptThatCreatesTheSubscriptionStillWorksAfterItWasWidened() {
            Function<String, Boolean> createsWith = selector -> administer(
                    "main",
                    admin -> admin.changes()
                            .subscribe(
                                    "",
                                    new ConsumerRequest.Source(TOPIC, "orders", selector),
                                    new ConsumerRequest.Terms("audit", true, true, false),
                                    false));
            assertThat(createsWith.apply(PAID)).isTrue();
            create("widen:" + BOTH);
            assertThat(createsWith.apply(PAID)).isFalse();

            set(PAID, true);
            assertThatThrownBy(() -> createsWith.apply(BOTH)).hasMessageContaining("larchmq subscription set");
        }

        @Test
        void scheduledAndUnacknowledgedMessagesNeedConsentToo() {
            SimulatedClient holder = consumer(BOTH);
            publish("refunded");
            assertThat(received(holder)).hasSize(1);
            ask(then -> holder.closeConsumer(1, 1, then));
            assertThat(set(PAID, false).describeDropped()).isEqualTo("1 unacknowledged message if returned");
            ask(then -> holder.acknowledge(true, then, new long[] {1, 1, 1}));

            store(home, TOPIC, "orders", new Draft().tag("refunded").dueAfter(60_000));
            assertThat(set(PAID, false).describeDropped()).isEqualTo("up to 1 scheduled message when due");
            assertThat(subscription().terms().selector()).isEqualTo(BOTH);
        }

        @Test
        void whatWasDroppedStaysDroppedWhenTheTagIsAddedAgainAtOnce() {
            SimulatedClient other = connect("main");
            ask(then -> other.session.defineSubscription(
                    other.request(then),
                    new ConsumerRequest.Source(TOPIC, "orders", ""),
                    new ConsumerRequest.Terms("all", true, true, false)));
            ask(then -> connect(home).subscribe(1, "orders", "all", SHARED_DURABLE, "", 0, then));
            SimulatedClient failing = consumer(BOTH);
            publish("refunded");
            received(failing);
            failing.seen(1, 1);
            failing.disconnect();
            publish("refunded", "paid");

            assertThat(set(PAID, true).droppedMessages()).isEqualTo(2);
            publish("refunded");

            assertThat(received(consumer("widen:" + BOTH))).containsExactly(3L);
        }

        @Test
        void aConsumerThatLeavesOutItsPrefixKeepsTheBacklog() {
            create(BOTH);
            create("widen:" + PAID);
            publish("paid", "refunded");

            assertThat(received(consumer(PAID))).containsExactly(1L);
            assertThat(subscription().unsettled()).isEqualTo(2);
        }

        @Test
        void whereGroupsAreParkedTheyWaitForAMessageThatNoConnectedInstanceWants() {
            shards.set("topic://orders", "ordering.exhausted", "park");
            create(BOTH);
            SimulatedClient old = consumer("widen:" + PAID);
            store(home, TOPIC, "orders", new Draft().tag("refunded").key("a"));
            for (String key : List.of("a", "b"))
                store(home, TOPIC, "orders", new Draft().tag("paid").key(key));
            assertThat(received(old)).containsExactly(3L);
            assertThat(findings().unselected()).contains("group 'a'");

            shards.set("topic://orders", "ordering.exhausted", "deadLetter");
            assertThat(received(old)).containsExactly(3L, 2L);
        }

        @Test
        void theCheckNamesAConsumerThatAsksForMoreAndItsRemedyTakesNothingAway() {
            create(REFUNDED);
            set(PAID, true);
            consumer(REFUNDED);

            assertThat(findings().unselected()).contains("subscription 'audit'", "discards");
            assertThat(findings().remedy()).endsWith("--selector \"" + BOTH + "\"");
            set(BOTH, false);
            assertThat(findings().unselected()).isEmpty();
        }

        @Test
        void theCheckNamesAMessageThatNoConsumerSelectsUntilItsCommandIsRun() {
            create(BOTH);
            consumer("widen:" + PAID);
            publish("paid");
            assertThat(findings().unselected()).isEmpty();

            publish("refunded");
            assertThat(findings().unselected()).contains("subscription 'audit'", "tag 'refunded'");
            assertThat(findings().remedy()).endsWith("--selector \"" + PAID + "\" --drop");

            set(PAID, true);
            assertThat(findings().unselected()).isEmpty();
        }

        @Test
        void aGroupWaitsForAnotherInstanceUntilThatLeavesOrItsMessageExpires() {
            create(BOTH);
            SimulatedClient old = consumer("widen:" + PAID);
            SimulatedClient busy = consumer(BOTH);
            busy.setStarted(1, false);
            store(home, TOPIC, "orders", new Draft().tag("refunded").key("a").expiresAfter(5_000));
            store(home, TOPIC, "orders", new Draft().tag("refunded").key("b"));
            for (String key : List.of("a", "b", "c"))
                store(home, TOPIC, "orders", new Draft().tag("paid").key(key));
            assertThat(received(old)).containsExactly(5L);

            shards.advance(60_000);
            assertThat(received(old)).containsExactly(5L, 3L);

            busy.disconnect();
            assertThat(received(old)).containsExactly(5L, 3L, 4L);
        }

        @Test
        void anExclusiveConsumerDoesNotWaitForOneThatStandsBy() {
            shards.set("topic://orders", "consumers.exclusive", "true");
            SimulatedClient active = consumer(PAID);
            SimulatedClient standby = consumer("widen:" + BOTH);
            publish("refunded", "paid");
            assertThat(received(active)).containsExactly(2L);

            active.disconnect();
            assertThat(received(standby)).containsExactly(1L, 2L);
        }

        @Test
        void aBacklogLimitCountsWhatTheNewSelectorKeeps() {
            shards.set("topic://orders", "limit.messages", "2");
            create(BOTH);
            publish("refunded", "refunded");
            shards.advance(3_000);
            SimulatedClient producer = connect(home);
            int handle = open(producer, TOPIC, "orders");
            assertThat(send(producer, handle, new Draft().tag("paid"))).isEqualTo(ErrorCode.LIMIT_REACHED);

            set(PAID, true);
            shards.advance(3_000);
            publish("paid", "paid");
        }

        @Test
        void belowFeatureLevel5AChangeIsRefusedAndNothingIsLost() {
            create(BOTH);
            publish("paid");
            shards.broker(home).limitFeatureLevel(FeatureLevel.V4);
            shards.advance(30_000);

            assertThat(attach(connect(home), "widen:n = 1").text())
                    .contains("feature level 5", "larchmq cluster upgrade");
            assertThatThrownBy(() -> set(PAID, true)).hasMessageContaining("feature level 5");
            assertThat(received(consumer("widen:" + BOTH))).containsExactly(1L);
        }

        @Test
        void onlyADurableSubscriptionCanBeWidened() {
            SimulatedClient client = connect(home);
            assertThat(List.of(
                            ask(then -> client.consume(1, QUEUE, "orders", "widen:" + PAID, 1, then)),
                            ask(then -> client.subscribe(
                                    1, "orders", "s", SimulatedClient.SHARED, "widen:" + PAID, 1, then))))
                    .allMatch(reply -> reply.code() == ErrorCode.INVALID_SELECTOR
                            && reply.text().contains("durable"));
        }

        @Test
        void aConsumerGroupKeepsTheFilterOfItsConsumers() {
            var group = ConsumerRequest.Terms.ofGroup("audit", ConsumerRequest.GroupStart.AUTO);
            administer(
                    "main",
                    admin -> admin.changes()
                            .subscribe("", new ConsumerRequest.Source(TOPIC, "orders", PAID), group, false));

            assertThatThrownBy(() -> set(BOTH, true)).hasMessageContaining("consumer group");
            assertThat(attach(connect(home), "widen:" + BOTH).text()).contains("consumer group");
        }

        @Test
        void aConsumerWithAnotherSelectorCannotDeleteTheBacklogOfAConsumerGroup() {
            createGroup();
            publish("paid");

            Reply refused = attach(connect(home), PAID);
            assertThat(refused.code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
            assertThat(refused.text()).contains("consumer group", "without a selector");
            assertThat(define("returns", "").code()).isEqualTo(ErrorCode.SUBSCRIPTION_CONFLICT);
            assertThat(received(consumer(""))).containsExactly(1L);
        }

        @Test
        void anEmptyConsumerGroupCanBeReplaced() {
            createGroup();

            create(PAID);

            assertThat(subscription().isGroup()).isFalse();
        }

        private void createGroup() {
            var group = ConsumerRequest.Terms.ofGroup("audit", ConsumerRequest.GroupStart.AUTO);
            administer(
                    "main",
                    admin -> admin.changes()
                            .subscribe("", new ConsumerRequest.Source(TOPIC, "orders", ""), group, false));
        }
    }
}

package org.larchmq.broker.position;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.pacing.Pacing;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.Found;
import org.larchmq.broker.session.Found.MessageState;
import org.larchmq.broker.session.GroupMember;
import org.larchmq.broker.session.GroupRequest;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.PositionAnswer.Batch;
import org.larchmq.broker.session.PositionAnswer.Message;
import org.larchmq.broker.session.PositionRequest.Commit;
import org.larchmq.broker.session.PositionRequest.CommitMode;
import org.larchmq.broker.session.PositionRequest.Fail;
import org.larchmq.broker.session.PositionRequest.Read;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.DestinationRules;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

class RetryTopicTest extends PositionedOrders {
    private static final String RETRIES = "%RETRY%billing", DEAD_LETTERS = "%DLQ%billing";

    @BeforeEach
    void useDefaultRedelivery() {
        restartWith(SimulatedBroker.SETTINGS.with(
                new BrokerSettings.Destinations(true, Map.of(), DestinationRules.parse(Map.of()))));
    }

    private List<Message> pull(String group, String topic) {
        var read = new Read(topic, group + "@" + topic, 0, 0, "", true, PLENTY, PLENTY, 0);
        return ask(read, Batch.class).messages();
    }

    private List<Integer> counts(String topic) {
        return pull("billing", topic).stream().map(Message::reconsumeTimes).toList();
    }

    private static Fail failure(String group, String topic, long offset, int maxDeliveries, long delayMillis) {
        return new Fail(
                topic, group + "@" + topic, 0, offset, "", 0, maxDeliveries, new OnReturn(delayMillis, "", "failed"));
    }

    private void fail(String topic, long offset, int maxDeliveries, long delayMillis) {
        assertThat(ask(failure("billing", topic, offset, maxDeliveries, delayMillis))
                        .text())
                .isEmpty();
    }

    private void failFirst() {
        open(GROUP);
        send(message().property("JMS_LARCH_DEDUP_ID", "once").property("JMS_LARCH_KEYS", "key"));
        fail("orders", 0, 0, OnReturn.AS_SET);
    }

    private void assertRetriedAfter(long millis, int count) {
        broker.advance(millis - 1);
        assertThat(counts(RETRIES)).isEmpty();
        broker.advance(1);
        assertThat(counts(RETRIES)).containsExactly(count);
    }

    @Test
    void retriesFollowTheDelayLevelsAndReachNoOtherSubscriber() {
        open("audit@orders");
        failFirst();
        assertThat(counts("orders")).isEmpty();
        assertRetriedAfter(10_000, 1);
        fail(RETRIES, 0, 0, OnReturn.AS_SET);
        assertRetriedAfter(30_000, 2);
        assertThat(pull("audit", "orders")).hasSize(1);
    }

    @Test
    void pausingATopicPausesItsRetries() {
        failFirst();
        set("paused", true);
        pass(20_000);
        assertThat(counts(RETRIES)).isEmpty();

        set("paused", false);
        assertThat(counts(RETRIES)).containsExactly(1);
    }

    @Test
    void aGroupHasItsOwnPauseRetriesAndDeadLetterQueue() {
        String own = "subscriptions.billing@orders.";
        set(own + "redelivery.delays", "2s");
        set(own + "redelivery.maxDeliveries", 2);
        set(own + "redelivery.deadLetterQueue", "own");
        open("audit@orders");
        failFirst();
        send(message());
        set(own + "paused", true);
        pass(3_000);
        assertThat(counts(RETRIES)).isEmpty();
        assertThat(counts("orders")).isEmpty();
        assertThat(pull("audit", "orders")).hasSize(2);

        set(own + "paused", false);
        assertThat(counts(RETRIES)).containsExactly(1);
        fail(RETRIES, 0, 0, OnReturn.AS_SET);

        assertThat(broker.shard.state().find(false, "own").unsettledMessages()).isOne();
    }

    @Test
    void aRateThatCannotApplyIsReported() {
        set("consumers.rate", "1/h");
        open(GROUP);
        try (var log = new CapturedLog(Pacing.class)) {
            counts("orders");
            counts("orders");

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("LMQ278")
                    .contains("billing@orders");
        }
    }

    @ParameterizedTest
    @CsvSource({"0,0,17", "0,21,21", "3,17,3", "30,2,2"})
    void lowerOfRuleAndClientLimitApplies(int rule, int clientLimit, int deliveries) {
        if (rule > 0) set("redelivery.maxDeliveries", rule);
        set("redelivery.delays", 0);
        failFirst();
        for (int offset = 0; offset < deliveries - 1; offset++) fail(RETRIES, offset, clientLimit, OnReturn.AS_SET);
        assertThat(counts(RETRIES)).isEmpty();
        assertThat(counts(DEAD_LETTERS)).containsExactly(deliveries);
    }

    @Test
    void deadLetterTopicRetainsTheCopyOfANonPersistentMessage() {
        open(GROUP);
        send(message().persistent(false));
        fail("orders", 0, 1, 0);
        pass(1_000);
        losePower();
        assertThat(counts(DEAD_LETTERS)).containsExactly(1);
    }

    @Test
    void redriveReachesOnlyTheGroupWithAFreshCount() {
        set("redelivery.delays", "2s");
        set("redelivery.deadLetterQueue", "own");
        open("audit@orders");
        failFirst();
        assertRetriedAfter(2_000, 1);
        fail(RETRIES, 0, 2, OnReturn.AS_SET);
        assertThat(counts(DEAD_LETTERS)).as("another queue has other readers").isEmpty();
        admin("change redrive 1\tbegin\town");
        assertThat(counts("orders")).containsExactly(0);
        assertThat(pull("billing", "orders").get(0).trail().subscription()).isEqualTo(GROUP);
        assertThat(pull("audit", "orders")).hasSize(1);
    }

    @Tag("slow")
    @Test
    void retriesOfSeveralGroupsAndPublishedDeadLettersSurviveRelocationAndALostCatalog() {
        open(GROUP);
        send(2, message());
        for (int group = 0; group < 6; group++) ask(failure("g" + group, "orders", 0, 0, 60_000));
        fail("orders", 1, 1, 0);
        losePower();
        relocateAll();
        crashAndLoseCatalog();
        pass(60_000);
        for (int group = 0; group < 6; group++)
            assertThat(pull("g" + group, "%RETRY%g" + group))
                    .extracting(Message::reconsumeTimes)
                    .containsExactly(1);
        assertThat(counts(DEAD_LETTERS)).containsExactly(1);
    }

    @Test
    void failureIsAnsweredOnlyWhenDurableAndRefusedOnAFullDisk() {
        open(GROUP);
        send(message());
        stallTheDisk();
        List<Answer> answers = new ArrayList<>();
        producer.session.positions(
                producer.request(reply -> answers.add(reply.answer())), failure("billing", "orders", 0, 0, 0));
        broker.run();
        assertThat(answers).isEmpty();
        losePower();
        fillTheLog();
        assertThat(ask(failure("billing", "orders", 0, 0, 0)).code()).isEqualTo(ErrorCode.DISK_FULL);
        makeRoom();
        assertThat(counts("orders")).containsExactly(0);
        fail("orders", 0, 0, 0);
        assertThat(counts(RETRIES)).containsExactly(1);
    }

    @Test
    void dueRetryFollowsItsGroupToAcknowledgingConsumers() {
        failFirst();
        var orders = List.of(new GroupMember.Subscription(DestinationKind.TOPIC, "orders", "TAG", "*", 1));
        var join = new GroupRequest.Join("billing", new GroupMember("id", "", "", 0, true, false, "", orders));
        succeed(then -> producer.session.groups(producer.request(then), join));
        pass(12_000);
        assertThat(broker.delivery().feeds().consumers(subscription())).isOne();
        assertThat(counts(RETRIES)).as("while its consumers pull").containsExactly(1);
        Worker member = acknowledgingMember("", PLENTY);
        pass(2_000);
        assertThat(member.client.deliveries).extracting(each -> each.count()).containsExactly(2);
        assertThat(counts(RETRIES)).isEmpty();
    }

    @Test
    void retriesOfADeletedGroupBecomeDeadLetters() {
        failFirst();
        succeed(then -> producer.unsubscribe(GROUP, then));
        pass(20_000);
        assertThat(numbersIn("DLQ")).containsExactly(1);
        assertThat(broker.shard.state().find(true, RETRIES)).isNull();
    }

    private Answer giveUpAsBroadcaster() {
        return ask(new Fail("orders", GROUP, 0, 0, "", 3, 3, OnReturn.causedBy("failed")))
                .answer();
    }

    @Test
    void broadcastingConsumerDeadLettersARetainedMessageWithoutASubscription() {
        set("trace", "on");
        open("");
        send(message().property("JMS_LARCH_KEYS", "key"));

        assertThat(giveUpAsBroadcaster()).isEqualTo(Answer.DONE);

        assertThat(broker.shard.state().findSubscription(true, "", GROUP)).isNull();
        pass(1_000);
        var query = new FindQuery("key", (kind, name) -> true, "", 100);
        assertThat(broker.administer(admin -> admin.trace(query)).items())
                .extracting(event -> event.type().name())
                .containsExactly("STORED", "DEAD_LETTERED");
        losePower();
        assertThat(numbersOf(read("", 0, 0))).as("still retained").containsExactly(1);
        assertThat(counts(DEAD_LETTERS)).containsExactly(3);
        assertThat(numbersIn("DLQ")).containsExactly(1);
    }

    @Test
    void broadcastingGroupHasItsOwnDeadLetterQueue() {
        set("subscriptions.billing@orders.redelivery.deadLetterQueue", "own");
        open("");
        send(message());

        assertThat(giveUpAsBroadcaster()).isEqualTo(Answer.DONE);

        assertThat(numbersIn("own")).containsExactly(1);
    }

    @Test
    void givingUpAMessageThatHasLeftTheRetentionCreatesNoSubscription() {
        set("retention.time", "1min");
        open("");
        send(message());
        pass(600_000);

        assertThat(giveUpAsBroadcaster())
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.CONSUMER_UNKNOWN));

        assertThat(broker.shard.state().findSubscription(true, "", GROUP)).isNull();
    }

    @Test
    void deadLettersFromBeforeTheUpgradeAreReadByEachGroupOnce() {
        broker.limitFeatureLevel(FeatureLevel.V2);
        set("redelivery.maxDeliveries", 1);
        Worker member = acknowledgingMember("", PLENTY);
        send(300, message());
        member.rollBack();
        pass(2_000);
        assertThat(broker.shard.state().find(true, DEAD_LETTERS)).isNull();
        restart();
        assertThat(pull("first", DEAD_LETTERS)).hasSize(300);
        ask(new Commit(DEAD_LETTERS, "first@" + DEAD_LETTERS, 0, 300, CommitMode.ADVANCE));
        restart();
        assertThat(pull("first", DEAD_LETTERS)).isEmpty();
        assertThat(pull("second", DEAD_LETTERS)).hasSize(300);
        assertThat(numbersIn("DLQ")).hasSize(300);
    }

    @Test
    void findAndTraceFollowTheMessage() {
        set("trace", "on");
        failFirst();
        var query = new FindQuery("key", (kind, name) -> true, "", 100);
        List<Found> found = broker.administer(admin -> admin.find(query, 0)).items();
        assertThat(found)
                .extracting(Found::state)
                .containsExactlyInAnyOrder(MessageState.RETAINED, MessageState.DELAYED);
        assertThat(found).extracting(Found::id).containsOnly(found.get(0).id());
        assertRetriedAfter(10_000, 1);
        fail(RETRIES, 0, 2, 0);
        pass(1_000);
        assertThat(broker.administer(admin -> admin.trace(query)).items())
                .extracting(event -> event.destination() + " " + event.type().name())
                .containsExactly(
                        "orders STORED",
                        "orders RETURNED",
                        "orders DELIVERED",
                        "orders RETURNED",
                        "orders DEAD_LETTERED");
    }

    @Test
    void importedRetryKeepsItsCountAndDueTime() {
        open(GROUP);
        byte[] encoded = message().dueAfter(5_000).encode(1, clock.currentTimeMillis());
        var trail = new Trail(DestinationKind.TOPIC, "orders", GROUP, "", "", 7, 0, "", 0);
        var content = new MessageRef(ByteBuffer.wrap(encoded), 0, encoded.length);
        var retry =
                new ImportedMessage(true, RETRIES, List.of(), false, true, trail, null, false, 0, 0, content, false);
        broker.administer(admin -> admin.changes().importMessages(List.of(retry), "", false));
        assertRetriedAfter(5_000, 7);
    }

    @Test
    void expiredRetryGoesToTheExpiryQueueOfItsOriginalTopic() {
        set("expiry.queue", "expired");
        open(GROUP);
        send(message().expiresAfter(5_000));
        fail("orders", 0, 0, OnReturn.AS_SET);
        pass(30_000);
        assertThat(numbersIn("expired")).containsExactly(1);
        admin("change redrive 1\tbegin\texpired");
        assertThat(counts("orders")).containsExactly(0);
    }
}

package org.larchmq.broker.combined;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.administration.KeyOwner;
import org.larchmq.broker.journal.MessagePreview;
import org.larchmq.broker.send.RoutedMessages;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.session.HalfCheck;
import org.larchmq.broker.session.HalfRequest;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.HalfSettings;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ExtensionRules;
import org.larchmq.wire.HalfFrames;

/** What operators and check-backs see of halves in prepare order. {@link CombinedFeaturesTest} checks the order itself. */
class PrepareOrderTest {
    private static final String QUEUE = "queue://events";
    private static final HalfSettings HALVES =
            new HalfSettings(1_000, 600_000, 2, HalfSettings.Undecided.DEAD_LETTER, 100);
    private final Driver driver = new Driver(1, SimulatedBroker.SETTINGS.with(HALVES));

    private static byte[] ordered(int number, String group) {
        return SimulatedClient.with(
                ExtensionRules.PREPARE_ORDER, true, new Draft().key(group).encode(number, 0));
    }

    private Reply tryToPrepare(byte[]... messages) {
        return driver.prepare(Collections.nCopies(messages.length, QUEUE), List.of(messages));
    }

    private void prepare(byte[]... messages) {
        assertThat(tryToPrepare(messages).text()).isEmpty();
    }

    private void answerChecks(Function<HalfCheck, HalfRequest.Knowledge> answer) {
        driver.client.disconnect();
        SimulatedClient client = driver.broker.connect();
        driver.client = client;
        client.onCheck = check ->
                client.half(new HalfRequest.Decide(Driver.GROUP, check.half(), answer.apply(check), true), reply -> {});
        client.half(new HalfRequest.Listen(Driver.GROUP, true), reply -> {});
        driver.pass(15);
    }

    private String warning() {
        return driver.broker.administer(Administrator::figures).deferredCommits();
    }

    @Test
    void aHalfOfTwoGroupsWaitsForBothAndBlocksBoth() {
        prepare(ordered(1, "a"));
        prepare(ordered(2, "b"));
        prepare(ordered(3, "a"), ordered(4, "b"));
        prepare(ordered(5, "a"));
        prepare(ordered(6, "c"));
        for (int first : List.of(6, 5, 3, 1))
            assertThat(driver.decide(first, true)).isEqualTo("committed");
        assertThat(driver.numbersIn(QUEUE)).containsExactly(6, 1);

        driver.decide(2, false);
        assertThat(driver.numbersIn(QUEUE)).containsExactlyInAnyOrder(3, 4, 5).containsSubsequence(3, 5);
    }

    @Test
    void allUnpublishedGroupsAreListedPageByPage() {
        List<String> groups = List.of("a", "b", "c", "d", "e");
        int number = 0;
        for (String group : groups) {
            prepare(ordered(++number, group));
            prepare(ordered(++number, group));
            driver.decide(number, true);
        }
        Administrator administrator = driver.broker.shard.administrator();

        List<String> listed = new ArrayList<>();
        String next = "0";
        while (!next.isEmpty()) {
            var page = administrator.keys(new KeyOwner(false, "events", ""), Integer.parseInt(next), 2);
            assertThat(page.items()).hasSizeLessThanOrEqualTo(2);
            page.items().forEach(row -> listed.add(row.name()));
            next = page.next();
        }

        assertThat(listed).isEqualTo(groups);
    }

    @Test
    void aWildcardSubscriptionListsTheUnpublishedGroupsOfItsTopics() {
        driver.broker
                .connect()
                .subscribe(1, "news.>", "audit", SimulatedClient.SHARED | SimulatedClient.DURABLE, "", 0, reply -> {});
        driver.pass(1);
        for (int number : List.of(1, 2))
            assertThat(driver.prepare(List.of("topic://news.eu"), List.of(ordered(number, "order-7")))
                            .text())
                    .isEmpty();
        driver.decide(2, true);

        assertThat(driver.broker
                        .shard
                        .administrator()
                        .keys(new KeyOwner(true, "audit", ""), 0, 10)
                        .items())
                .singleElement()
                .asString()
                .contains("order-7", "unpublished");
    }

    @Test
    void operatorsSeeWhatACommittedHalfWaitsFor() {
        prepare(ordered(1, "order-7"));
        prepare(ordered(2, "order-7"));
        driver.decide(2, true);
        Administrator administrator = driver.broker.shard.administrator();

        assertThat(administrator.transactions(0, 10).items())
                .extracting(view -> view.id() + " " + view.state() + " " + view.waitsFor())
                .containsExactlyInAnyOrder("ID:7-1 half ", "ID:7-2 committed ID:7-1");
        assertThat(administrator.keys(new KeyOwner(false, "events", ""), 0, 10).items())
                .singleElement()
                .asString()
                .contains("order-7", "unpublished", "ID:7-1");
        assertThat(warning()).isEmpty();
        driver.pass(61);
        assertThat(warning()).contains("events", "ID:7-1").doesNotContain("order-7");

        driver.decide(1, true);
        assertThat(warning()).isEmpty();
        assertThat(administrator.transactions(0, 10).items()).isEmpty();
    }

    private byte[] timer(int number, String key, long delayMillis) {
        return new Draft()
                .dueAfter(delayMillis)
                .property(ExtensionRules.TIMER, key)
                .encode(number, driver.clock.currentTimeMillis());
    }

    private static byte[] cancel(int number, String key) {
        return new Draft().property(ExtensionRules.CANCEL_TIMER, key).encode(number, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTimerThatIsDueWaitsForTheDecisionAboutItsCancel(boolean commits) {
        prepare(timer(1, "a", 1));
        prepare(cancel(2, "a"));
        driver.decide(1, true);
        driver.pass(5);
        assertThat(driver.numbersIn(QUEUE)).isEmpty();

        driver.decide(2, commits);
        driver.pass(1);
        assertThat(driver.numbersIn(QUEUE)).isEqualTo(commits ? List.of() : List.of(1));
    }

    @Test
    void aTimerDoesNotFireWhileItsCommittedCancelWaits() {
        driver.send(0, QUEUE, timer(1, "paid", 5_000));
        driver.send(0, QUEUE, timer(2, "unpaid", 6_000));
        prepare(ordered(3, "a"));
        prepare(ordered(4, "a"), cancel(5, "paid"));
        driver.decide(4, true);
        driver.restart(Driver.Restart.POWER_LOSS);
        driver.pass(8);
        assertThat(driver.numbersIn(QUEUE)).containsExactly(2);

        driver.decide(3, false);
        driver.pass(1);
        assertThat(driver.numbersIn(QUEUE)).containsExactly(4);
    }

    @ParameterizedTest
    @EnumSource
    void aRedriveReturnsAnUndecidedTimerToTheSchedule(Driver.Restart restart) {
        prepare(timer(1, "paid", 100_000), timer(2, "unpaid", 100_000));
        answerChecks(check -> HalfRequest.Knowledge.UNKNOWN);
        SimulatedClient operator = driver.broker.connectAs(Authenticator.OPERATOR);
        assertThat(driver.broker
                        .answer(then -> operator.admin("change redrive\t9\tbegin\tDLQ\t", then))
                        .name())
                .contains("changed=2");
        for (int i = 0; i < 3; i++) driver.fillSegment();
        driver.restart(restart);
        assertThat(driver.numbersIn(QUEUE)).isEmpty();

        driver.send(0, QUEUE, cancel(3, "paid"));
        driver.pass(100);
        assertThat(driver.numbersIn(QUEUE)).containsExactly(2);
        assertThat(driver.numbersIn("queue://DLQ")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRedrivenTimerReplacesNoOtherAndIsCancelledByItsKey(Driver.Restart restart) {
        prepare(timer(1, "paid", 100_000), timer(2, "unpaid", 100_000));
        answerChecks(check -> HalfRequest.Knowledge.UNKNOWN);
        driver.send(0, QUEUE, timer(3, "unpaid", 100_000));
        SimulatedClient operator = driver.broker.connectAs(Authenticator.OPERATOR);
        driver.broker.answer(then -> operator.admin("change redrive\t9\tbegin\tDLQ\t", then));
        driver.restart(restart);

        driver.send(0, QUEUE, cancel(4, "paid"));
        driver.pass(100);
        assertThat(driver.numbersIn(QUEUE)).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void aCommitIsFinalBeforeItIsPublished() {
        prepare(ordered(1, "a"));
        prepare(ordered(2, "a"));
        driver.decide(2, true);
        driver.restart(Driver.Restart.POWER_LOSS);

        assertThat(driver.decide(2, false)).isEqualTo("committed");
        List<Long> asked = new ArrayList<>();
        answerChecks(check -> {
            asked.add(check.half().sequence());
            return HalfRequest.Knowledge.ROLLED_BACK;
        });
        assertThat(asked).containsExactly(1L);
        assertThat(driver.numbersIn(QUEUE)).containsExactly(2);
    }

    @Test
    void aHalfThatNobodyDecidesFreesItsGroupWhenItIsDeadLettered() {
        prepare(ordered(1, "a"));
        prepare(ordered(2, "a"));
        driver.decide(2, true);
        answerChecks(check -> HalfRequest.Knowledge.UNKNOWN);

        assertThat(driver.numbersIn(QUEUE)).containsExactly(2);
        assertThat(driver.numbersIn("queue://DLQ")).containsExactly(1);
    }

    @Test
    void aCheckBackCarriesTheLargeBodiesThatFitAndTheCommitPublishesAll() {
        prepare(
                new Draft().bodyBytes(2 << 20).encode(1, 0),
                new Draft().bodyBytes(2 << 20).encode(2, 0));
        List<Integer> sizes = new ArrayList<>();
        answerChecks(check -> {
            check.messages().forEach(part -> sizes.add(MessagePreview.bodyBytes(part.message())));
            return HalfRequest.Knowledge.COMMITTED;
        });

        assertThat(sizes).containsExactly(2 << 20, 0);
        assertThat(driver.numbersIn(QUEUE)).containsExactly(1, 2);
    }

    @Test
    void aStandInWithoutItsBodyIsNeverStored() {
        byte[] message = new Draft().bodyBytes(300_000).encode(1, 0);
        assertThat(driver.send(BrokerSession.FOR_HALF, QUEUE, message)).isEqualTo(ErrorCode.OK);
        driver.restart(Driver.Restart.GRACEFUL);
        var standIn = new RoutedMessages.Item(
                driver.broker.shard.state().destination(driver.handle(QUEUE)),
                Driver.refTo(HalfFrames.standIn(Driver.refTo(message))));

        Reply reply = driver.broker.answer(then -> driver.client.half(
                new HalfRequest.Prepare(Driver.GROUP, new RoutedMessages(List.of(standIn)), 1), then));
        assertThat(reply.code()).isNotEqualTo(ErrorCode.OK);
        assertThat(driver.broker.shard.state().halves().size()).isZero();
    }

    @Test
    void prepareOrderWaitsForTheFeatureLevel() {
        driver.broker.limitFeatureLevel(4);
        assertThat(tryToPrepare(ordered(1, "a")).text())
                .contains(ExtensionRules.PREPARE_ORDER, "needs feature level 5");
    }
}

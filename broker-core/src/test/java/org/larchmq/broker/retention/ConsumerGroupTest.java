package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.session.BrokerSession.TopicUse;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.topology.BacklogDeletion;
import org.larchmq.message.DestinationKind;

class ConsumerGroupTest extends RetainedOrders {
    @BeforeEach
    void prepare() {
        useTopic();
        succeed(then -> producer.session.prepareTopic(producer.request(then), "orders", TopicUse.PUBLISH));
    }

    private Worker join(String group, GroupStart start, String selector, Handling handling, int credit) {
        Worker worker = new Worker(broker);
        var request = new ConsumerRequest(
                Worker.ID,
                new ConsumerRequest.Source(DestinationKind.TOPIC, "orders", selector),
                ConsumerRequest.Terms.ofGroup(group, start),
                handling,
                new ConsumerRequest.Credit(credit, Integer.MAX_VALUE));
        succeed(then -> worker.client.session.consume(worker.client.request(then), request));
        return worker;
    }

    private Worker join(String group, String selector, int credit) {
        return join(group, GroupStart.AUTO, selector, Handling.ACKNOWLEDGED, credit);
    }

    private List<Runnable> faults() {
        return List.of(this::losePower, this::restart, this::relocateAll, this::crashAndLoseCatalog);
    }

    @Test
    void lateGroupGetsEarlierAndScheduledMessagesAsFirstDeliveries() {
        send(message(), message().dueAfter(1_000));
        Worker worker = join("late", "", PLENTY);
        pass(2_000);
        assertThat(worker.gotWithCounts()).containsExactly("1x1", "2x1");
    }

    @Test
    void retentionAndTheStartOfAGroupSurviveFaults() {
        send(600, message());
        int number = 0;
        for (Runnable fault : faults()) {
            join("group" + ++number, "", 0);
            fault.run();
            assertThat(subscription().isGroup()).isTrue();
            assertThat(drain(join("group" + number, "", PLENTY))).isEqualTo(numbers(1, 600));
        }
    }

    @Test
    void furtherGroupOfATrimmedTopicStartsAtTheEndUnlessItAsksOtherwise() {
        set("retention.time", "10s");
        send(message());
        pass(20_000);
        send(message());
        assertGot(join("first", "", PLENTY), 2);
        assertGotNothing(join("second", "", PLENTY));
        assertGot(join("third", GroupStart.EARLIEST, "", Handling.ACKNOWLEDGED, PLENTY), 2);
    }

    @Test
    void ruleTurnsTheDefaultRetentionOff() {
        set("retention.time", "none");
        prepare();
        assertThat(retention()).isNull();
    }

    @Test
    void selectorChangesWhileInUseAndKeepsTheBacklog() {
        join("group", "", 0);
        send(message().tag("red"), message().tag("blue"));
        join("group", RED, 0);
        send(message().tag("blue"), message().tag("red"));
        for (Runnable fault : faults()) {
            fault.run();
            assertThat(subscription().terms().selector()).isEqualTo(RED);
        }
        Worker first = join("group", RED, PLENTY);
        assertGot(first, 1, 4);
        join("group", "", 0);
        send(message().tag("blue"));
        assertGot(first, 5);
    }

    @Test
    void filterChangeThatCanSkipABacklogIsLogged() {
        join("group", "", 0);
        send(message().tag("red"), message().tag("blue"));
        try (var log = new CapturedLog(BacklogDeletion.class)) {
            join("group", RED, 0);
            join("group", RED + " ", 0);
            join("group", "", 0);

            assertThat(log.lines()).singleElement().asString().contains("LMQ283", RED, "2 messages");
        }
    }

    private static boolean isAttached(Worker worker) {
        return worker.client.endedConsumers.isEmpty();
    }

    @Test
    void consumersAreEndedWhenTheLastOneWithTheGroupsFilterLeaves() {
        Worker remaining = join("group", "", PLENTY);
        Worker first = join("group", RED, 0);
        Worker second = join("group", RED, 0);
        remaining.credit(1);
        pass(20_000);
        first.disconnect();
        assertThat(isAttached(remaining)).isTrue();

        second.disconnect();
        send(message().tag("blue"));

        assertThat(isAttached(remaining)).isFalse();
        assertGot(join("group", "", PLENTY), 1);
    }

    @Test
    void consumerThatRejoinsIsEndedUnlessOneWithTheGroupsFilterFollows() {
        join("group", RED, 0);
        restart();
        Worker early = join("group", GroupStart.EXISTING, "", Handling.ACKNOWLEDGED, 0);
        early.credit(1);
        pass(1_000);
        join("group", GroupStart.EXISTING, RED, Handling.ACKNOWLEDGED, 0);
        pass(20_000);
        assertThat(isAttached(early)).isTrue();

        restart();
        Worker alone = join("group", GroupStart.EXISTING, "", Handling.ACKNOWLEDGED, 0);
        alone.credit(1);
        pass(6_000);
        assertThat(isAttached(alone)).isFalse();
    }

    @Test
    void differentFiltersAreLoggedOnce() throws ClassNotFoundException {
        try (var log = new CapturedLog(Class.forName("org.larchmq.broker.consume.GroupFilters"))) {
            for (String filter : List.of("", "", RED, RED + " ", "")) join("group", filter, 0);

            assertThat(log.lines()).singleElement().asString().contains("LMQ245", "'group'", RED);
        }
    }

    @Test
    void differentFiltersAreReportedWhileTheyLast() {
        join("group", RED, 0);
        join("group", RED + " ", 0);
        assertThat(groupWithDifferingFilters()).isEmpty();

        Worker other = join("group", "", 0);
        assertThat(groupWithDifferingFilters()).isEqualTo("group");

        other.disconnect();
        assertThat(groupWithDifferingFilters()).isEmpty();
    }

    private String groupWithDifferingFilters() {
        return broker.administer(Administrator::figures).groupWithDifferingFilters();
    }

    @Test
    void widerFilterGetsWhatWasSentWhileTheGroupWasAway() {
        join("group", RED, PLENTY).disconnect();
        send(message().tag("blue"), message().tag("red"));
        pass(20_000);

        assertGot(join("group", "", PLENTY), 1, 2);
    }

    @Test
    void orderedConsumersNeverShareAnImplicitGroup() {
        send(3, message());
        Worker first = join("group", GroupStart.AUTO, "", Handling.ORDERED, 1);
        Worker second = join("group", GroupStart.AUTO, "", Handling.ORDERED, PLENTY);
        assertGot(first, 1);
        assertGotNothing(second);
        first.disconnect();
        assertGot(second, 1, 2, 3);
    }
}

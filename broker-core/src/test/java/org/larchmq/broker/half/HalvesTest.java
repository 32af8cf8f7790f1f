package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.larchmq.broker.half.HalfFixture.CHECK_AFTER;
import static org.larchmq.broker.half.HalfFixture.EXECUTE_TIMEOUT;
import static org.larchmq.broker.half.HalfFixture.GROUP;
import static org.larchmq.broker.half.HalfFixture.PRODUCER;
import static org.larchmq.broker.half.HalfFixture.id;
import static org.larchmq.broker.half.HalfFixture.message;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.find.Searches;
import org.larchmq.broker.session.HalfCheck;
import org.larchmq.broker.session.HalfRequest.Decide;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Half messages are seen by nobody until they are decided, and are decided once, whoever dies. */
class HalvesTest {
    private final HalfFixture test = new HalfFixture();

    @Test
    void messagesAreSeenWhenTheirHalfIsCommittedAndNotBefore() {
        assertThat(test.prepare(1, 3).code()).isEqualTo(ErrorCode.OK);
        assertThat(test.delivered()).isEmpty();
        test.restartAfterPowerLoss();
        assertThat(test.delivered()).isEmpty();
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("committed by sender");
        test.restartAfterPowerLoss();
        assertThat(test.delivered()).containsExactly(1L, 2L, 3L);
        assertThat(test.broker.shard.state().halves().size()).isZero();
    }

    @Test
    void itIsTheFirstDecisionThatCounts() {
        test.prepare(1, 1);
        assertThat(test.decide(1, Knowledge.ROLLED_BACK)).isEqualTo("rolled_back by sender");
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("rolled_back by sender");
        test.restartAfterPowerLoss();
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("rolled_back by sender");
        assertThat(test.delivered()).isEmpty();
        assertThat(test.prepare(1, 1).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
    }

    @Test
    void onlyTheSameGroupAndUserLearnsOfAHalf() {
        test.prepare(1, 1);
        SimulatedClient other = test.broker.connectAs("mallory");
        assertThat(test.decide(other, 1, Knowledge.COMMITTED)).isEqualTo("unknown");
        Decide elsewhere = new Decide("other", id(1), Knowledge.COMMITTED, false);
        assertThat(test.decide(test.sender, elsewhere)).isEqualTo("unknown");
        assertThat(test.decide(1, Knowledge.UNKNOWN)).isEqualTo("undecided");
        test.decide(1, Knowledge.COMMITTED);
        assertThat(test.decide(other, 1, Knowledge.COMMITTED)).isEqualTo("unknown");
    }

    @Test
    void aMemberOfTheGroupIsAskedWhenTheSenderIsGone() {
        List<HalfCheck> others = test.listen(test.broker.connectAs("mallory"), GROUP, Knowledge.ROLLED_BACK);
        List<HalfCheck> asked = test.listen(test.broker.connectAs("alice"), GROUP, Knowledge.COMMITTED);
        test.prepare(1, 2);
        test.broker.advance(CHECK_AFTER + 500);
        assertThat(asked).as("while the local transaction may run").isEmpty();
        test.sender.disconnect();
        test.broker.advance(CHECK_AFTER + 500);
        assertThat(asked).hasSize(1);
        assertThat(asked.get(0).half()).isEqualTo(id(1));
        assertThat(asked.get(0).messages()).hasSize(2);
        assertThat(others).isEmpty();
        assertThat(test.delivered()).containsExactly(1L, 2L);
    }

    @Test
    void theSenderIsAskedFirstWhenItsTimeIsOver() {
        List<HalfCheck> other = test.listen(test.broker.connectAs("alice"), GROUP, Knowledge.UNKNOWN);
        List<HalfCheck> own = test.listen(test.sender, GROUP, Knowledge.ROLLED_BACK);
        test.prepare(1, 1);
        test.broker.advance(EXECUTE_TIMEOUT + 500);
        assertThat(own).hasSize(1);
        assertThat(own.get(0).isUrgent()).isTrue();
        assertThat(other).isEmpty();
        assertThat(test.decide(1, Knowledge.COMMITTED)).isEqualTo("rolled_back by check");
    }

    @Test
    void whatNobodyKnowsIsADeadLetterInTheEnd() {
        test.prepare(1, 1);
        test.sender.disconnect();
        test.broker.advance(10 * EXECUTE_TIMEOUT); // nobody is there: these are no checks
        SimulatedClient member = test.broker.connectAs("alice");
        List<HalfCheck> asked = test.listen(member, GROUP, Knowledge.UNKNOWN);
        for (int i = 0; i < 20; i++) test.broker.advance(CHECK_AFTER);
        assertThat(asked).extracting(HalfCheck::checks).containsExactly(0, 1, 2);
        assertThat(test.decide(member, 1, Knowledge.COMMITTED)).isEqualTo("dead_lettered by broker");
        member.consume(1, DestinationKind.QUEUE, "DLQ", "", 10, reply -> {});
        test.broker.run();
        assertThat(member.deliveries).hasSize(1);
        assertThat(member.deliveries.get(0).trail().originName()).isEqualTo("orders");
        assertThat(member.deliveries.get(0).trail().reason()).startsWith("UNDECIDED");
    }

    @Test
    void anUndecidedDeadLetterIsNotRedrivenAfterItsQueueWasDeletedAsUnused() {
        test.broker.administer(admin -> admin.changes().set("queue://#", "deleteUnusedAfter", "1min"));
        test.listen(test.broker.connectAs("alice"), GROUP, Knowledge.UNKNOWN);
        test.prepare(1, 1);
        test.sender.disconnect();
        for (int i = 0; i < 20; i++) test.broker.advance(CHECK_AFTER);
        for (int i = 0; i < 100; i++) test.broker.advance(1_000);
        assertThat(test.broker.shard.state().find(false, "orders")).isNull();

        SimulatedClient operator = test.broker.connectAs(Authenticator.OPERATOR);
        Reply answer = test.broker.answer(then -> operator.admin("change redrive\t9\tbegin\tDLQ\t", then));

        assertThat(answer.name()).contains("changed=0", "failed=1", "move the message to a queue");
        assertThat(test.broker.shard.state().find(false, "(deleted)")).isNull();
        assertThat(test.broker.shard.state().find(false, "DLQ").unsettledMessages())
                .isEqualTo(1);
    }

    @Test
    void anUndecidedDeadLetterIsFoundAfterItsQueueHasStoppedBeingADeadLetterQueue() {
        String setting = "redelivery.deadLetterQueue";
        test.broker.administer(admin -> admin.changes().set("queue://orders", setting, "former"));
        test.listen(test.broker.connectAs("alice"), GROUP, Knowledge.UNKNOWN);
        test.prepare(1, 2);
        test.sender.disconnect();
        for (int i = 0; i < 20; i++) test.broker.advance(CHECK_AFTER);
        test.broker.administer(admin -> admin.changes().set("queue://orders", setting, "current"));

        assertThat(test.broker.shard.state().find(false, "former").unsettledMessages())
                .isEqualTo(2);
        for (int number = 1; number <= 2; number++)
            assertThat(Searches.find(test.broker, "ID:" + Long.toHexString(PRODUCER) + "-" + number))
                    .hasSize(1);
    }

    @Test
    void anUndecidedDeadLetterIsFoundWhileItIsOnlyRetained() {
        test.broker.administer(admin -> admin.changes().set("queue://DLQ", "retention.time", "7d"));
        test.listen(test.broker.connectAs("alice"), GROUP, Knowledge.UNKNOWN);
        test.prepare(1, 1);
        test.sender.disconnect();
        for (int i = 0; i < 20; i++) test.broker.advance(CHECK_AFTER);
        SimulatedClient consumer = test.broker.connect();
        test.broker.answer(then -> consumer.consume(1, DestinationKind.QUEUE, "DLQ", "", 1, then));
        test.broker.answer(then -> consumer.acknowledge(
                true, then, new long[] {1, consumer.deliveries.get(0).sequence(), 1}));

        assertThat(test.broker.shard.state().find(false, "DLQ").unsettledMessages())
                .isZero();
        assertThat(Searches.find(test.broker, "ID:" + Long.toHexString(PRODUCER) + "-1"))
                .hasSize(1);
    }

    /** What goes back to a topic is for all its subscriptions: none of them has given it up. */
    @ParameterizedTest
    @EnumSource(names = {"QUEUE", "TOPIC"})
    void whatNobodyKnowsCanBeBroughtBack(DestinationKind kind) {
        SimulatedClient member = test.broker.connectAs("alice");
        test.listen(member, GROUP, Knowledge.UNKNOWN);
        int to = test.sender.handle(kind, "payments");
        long due = test.clock.currentTimeMillis() + 3_600_000;
        byte[] later = SimulatedClient.message(PRODUCER, 2, new byte[1], true, 4, 0, null, due);
        test.broker.answer(then -> test.sender.prepareHalf(GROUP, to, List.of(message(1), later), then));
        test.sender.disconnect();
        for (int i = 0; i < 20; i++) test.broker.advance(CHECK_AFTER);
        SimulatedClient consumer = test.broker.connect();
        int shared = SimulatedClient.DURABLE | SimulatedClient.SHARED;
        if (kind.isTopic()) {
            for (int i = 1; i <= 2; i++) {
                consumer.subscribe(i, "payments", "sub" + i, shared, "", 9, reply -> {});
            }
        } else {
            consumer.consume(1, kind, "payments", "", 9, reply -> {});
        }
        test.broker.run();
        SimulatedClient operator = test.broker.connectAs(Authenticator.OPERATOR);
        Reply answer = test.broker.answer(then -> operator.admin("change redrive\t9\tbegin\tDLQ\t", then));
        assertThat(answer.name()).contains("changed=2", "failed=0");
        assertThat(consumer.deliveries)
                .hasSize(kind.isTopic() ? 2 : 1)
                .allSatisfy(delivery -> assertThat(delivery.messageSequence()).isEqualTo(1));
        test.broker.advance(3_600_000);
        assertThat(consumer.deliveries).hasSize(kind.isTopic() ? 4 : 2);
    }

    @Test
    void aHalfCanBeDelayedToo() {
        long due = test.clock.currentTimeMillis() + 5_000;
        byte[] delayed = SimulatedClient.message(PRODUCER, 1, new byte[1], true, 4, 0, null, due);
        test.broker.answer(then -> test.sender.prepareHalf(GROUP, test.orders, List.of(delayed), then));
        test.decide(1, Knowledge.COMMITTED);
        assertThat(test.delivered()).isEmpty();
        test.broker.advance(5_000);
        assertThat(test.delivered()).containsExactly(1L);
    }

    @Test
    void aPreparedHalfMayBeSentAgain() {
        test.prepare(1, 2);
        SimulatedClient again = test.broker.connectAgain(test.sender);
        assertThat(test.prepare(test.broker.connectAs("alice"), 1, 2).code()).isEqualTo(ErrorCode.OK);
        assertThat(test.prepare(again, 1, 2).code()).as("another user").isEqualTo(ErrorCode.ILLEGAL_STATE);
        test.decide(1, Knowledge.COMMITTED);
        assertThat(test.delivered()).containsExactly(1L, 2L);
    }

    @Test
    void limitsAreRefusedWithAReason() {
        for (int i = 0; i < HalfFixture.MOST_HALVES; i++) test.prepare(i, 1);
        Reply full = test.prepare(50, 1);
        assertThat(full.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(full.text()).contains("transactional.max");
        assertThatThrownBy(() ->
                        test.sender.prepareHalf(GROUP, test.orders, List.of(message(60), message(62)), reply -> {}))
                .isInstanceOf(ProtocolException.class);
    }

    @Test
    void aQueueWithUndecidedMessagesIsNotDeleted() {
        test.prepare(1, 1);
        Reply refused = test.broker.answer(then -> test.sender.delete(test.orders, then));
        assertThat(refused.code()).isEqualTo(ErrorCode.DESTINATION_IN_USE);
    }

    @Test
    void everyMessageOfAHalfCountsTowardsTheLimit() {
        assertThat(test.prepare(1, HalfFixture.MOST_HALVES).code()).isEqualTo(ErrorCode.OK);

        assertThat(test.prepare(50, 1).code()).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void aHalfThatIsTooLargeToAskAboutIsRefused() {
        List<byte[]> messages = IntStream.range(0, 21)
                .mapToObj(i -> SimulatedClient.message(PRODUCER, i, new byte[199_000], true, 4, 0))
                .toList();

        Reply reply = test.broker.answer(then -> test.sender.prepareHalf(GROUP, test.orders, messages, then));

        assertThat(reply.code()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void statusCountsTheMessagesOfHalvesAsTheLimitDoes() {
        test.prepare(1, 3);
        assertThat(test.broker.used("half messages")).isEqualTo(3);
    }
}

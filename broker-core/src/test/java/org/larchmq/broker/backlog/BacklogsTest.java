package org.larchmq.broker.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Limits follow their settings and their destinations, and dropping outlasts trouble. */
class BacklogsTest extends OrdersQueue {
    private ErrorCode trySending(int destination) {
        return broker.receipt(then -> producer.send(destination, message().encode(0, clock.currentTimeMillis()), then));
    }

    private void overfillTopic() {
        subscriber("away", true, 0).disconnect();
        send(5, message());
        set("limit.whenFull", "drop-oldest");
        set("limit.messages", 2);
    }

    @Test
    void aChangedLimitHoldsForTheNextMessage() {
        send(3, message());
        set("limit.messages", 3);
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(trySending(producer.queue("other"))).isEqualTo(ErrorCode.OK);
        set("limit.messages", 4);
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.OK);
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.LIMIT_REACHED);
        admin("destination unset queue://orders\tlimit.messages");
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aQueueThatIsMadeAgainBeginsEmptyEachTime() {
        admin("destination set queue://>\tlimit.messages\t1");
        for (int i = 0; i < 70; i++) {
            assertThat(trySending(orders().id())).isEqualTo(ErrorCode.OK);
            assertThat(trySending(orders().id())).isEqualTo(ErrorCode.LIMIT_REACHED);
            admin("destination delete queue orders");
        }
    }

    @Test
    void delayedMessagesFillAQueueBeforeTheyAreDue() {
        set("limit.messages", 2);
        send(2, message().dueAfter(60_000));
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void aDamagedMessageDoesNotCloseAQueueForItsAge() {
        send(message());
        set("limit.age", "1min");
        restartWithDamageAt(0);
        for (int i = 0; i < 2; i++) {
            assertThat(trySending(orders().id())).isEqualTo(ErrorCode.OK);
            worker(1).acknowledge(0);
            pass(120_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"limit.whenFull,refuse", "limit.messages,none"})
    void aSettingTakenBackInTimeDropsNothing(String setting, String value) {
        overfillTopic();
        broker.advance(20); // the step is planned
        set(setting, value);
        pass(3_000);
        assertThat(orders().unsettledMessages()).isEqualTo(5);
    }

    @Test
    void droppingWaitsForRoomAndCountsEachMessageOnce() {
        overfillTopic();
        fillTheLog();
        pass(5_000);
        assertThat(orders().droppedMessages()).isZero();
        makeRoom();
        assertThat(orders().droppedMessages()).isEqualTo(3);
        losePower();
        assertGot(subscriber("away", true, 10), 4, 5);
    }

    @Test
    void moreTopicsThanOneStepTakesAreAllTrimmed() {
        for (int i = 1; i <= 120; i++) {
            producer.subscribe(i, "t" + i, "", 0, "", 0, reply -> {});
            int topic = producer.handle(DestinationKind.TOPIC, "t" + i);
            trySending(topic);
            trySending(topic);
        }
        admin("destination set topic://>\tlimit.whenFull\tdrop-oldest");
        admin("destination set topic://>\tlimit.messages\t1");
        pass(200);
        assertThat(broker.shard.state().destinations()).hasSize(120).allMatch(topic -> topic.droppedMessages() == 1);
    }

    @Test
    void changesOfLimitsDoNotMultiplyTimers() {
        overfillTopic();
        pass(2_000);
        int before = broker.loop.timers();
        for (int limit = 3; limit < 50; limit++) {
            set("limit.messages", limit);
            pass(100);
        }
        pass(2_000);
        assertThat(broker.loop.timers()).isLessThanOrEqualTo(before + 1);
    }

    @Test
    void damagedMessagesDoNotHideTheAgeOfLaterOnes() {
        send(3, message());
        set("limit.age", "1min");
        restartWithDamageAt(0, 1);
        pass(120_000);
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.LIMIT_REACHED);
        worker(1).acknowledge(3);
        assertThat(trySending(orders().id())).isEqualTo(ErrorCode.OK);
    }
}

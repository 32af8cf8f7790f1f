package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.Views.KeyView;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Traffic;
import org.larchmq.message.BranchId;

/** Attempts and delays of messages that come back together, over restarts, and where nothing is logged. */
class RedeliveriesTest extends OrdersQueue {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneRollbackGivesEachMessageTheDelayOfItsOwnAttempt(boolean persistent) {
        Worker worker = worker(PLENTY);
        send(3, message().persistent(persistent));
        worker.fail(2, 3);
        worker.fail(3);
        worker.giveBackUnseen(1, 2, 3); // so that their deliveries follow each other
        worker.got();
        set("redelivery.delays", "3s, 1s, 2s");
        worker.rollBack();
        for (String next : List.of("2x3", "3x4", "1x2")) {
            broker.advance(1_000);
            assertThat(worker.gotWithCounts()).containsExactly(next);
        }
    }

    @Test
    void aSpentMessageInTheMiddleOfARollbackGoesAlone() {
        set("redelivery.maxDeliveries", 2);
        Worker worker = worker(PLENTY);
        send(2, message());
        worker.fail(2);
        send(message());
        worker.giveBackUnseen(1, 2, 3); // so that their deliveries follow each other
        worker.got();
        worker.rollBack();
        assertThat(worker.gotWithCounts()).containsExactly("1x2", "3x2");
        assertThat(numbersIn("DLQ")).containsExactly(2);
    }

    @Test
    void aRollbackOfDescendingOffsetsIsReplayedAfterACrash() {
        Worker worker = worker(PLENTY);
        send(3, message());
        worker.giveBackUnseen(2);
        worker.giveBackUnseen(1);
        set("redelivery.delays", "30s");
        worker.rollBack();
        pass(10_000);
        losePower();
        Worker next = worker(10);
        broker.advance(19_999);
        assertGotNothing(next);
        broker.advance(1);
        assertGot(next, 1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayIsWaitedOutOverSeveralRestarts(boolean persistent) {
        Worker worker = worker(1);
        sendKeys("aa", persistent);
        worker.retryAfter(1, 30_000);
        for (int i = 0; i < 2; i++) {
            broker.advance(10_000);
            restart();
        }
        Worker next = worker(10);
        broker.advance(9_999);
        assertGotNothing(next);
        broker.advance(1);
        assertGot(next, 1, 2);
    }

    @Test
    void aDelayThatEndedWhileTheBrokerWasDownIsOver() {
        Worker worker = worker(1);
        send(2, message());
        worker.retryAfter(1, 30_000);
        pass(1_000);
        clock.setForwardMillis(29_000);
        losePower();
        assertGot(worker(10), 1, 2);
    }

    @Test
    void anEndlessDelayEndsAfterThirtyDays() {
        Worker worker = worker(10);
        sendKeys("a");
        worker.retryAfter(1, Long.MAX_VALUE);
        broker.advance(OnReturn.LONGEST_MILLIS - 1);
        assertGot(worker, 1);
        broker.advance(1);
        assertGot(worker, 1);
    }

    @Test
    void askingForARetryGrantsNoFurtherAttempt() {
        set("redelivery.maxDeliveries", 2);
        set("redelivery.delays", "1min");
        Worker worker = worker(10);
        send(message());
        worker.retryAfter(1, 0);
        worker.retryAfter(1, 5_000);
        assertGot(worker, 1, 1);
        assertThat(numbersIn("DLQ")).containsExactly(1);
    }

    @Test
    void anApplicationsDeadLetterIsNotParked() {
        parkAtOnce();
        Worker worker = worker(1);
        sendKeys("aa");
        worker.fail(1, new OnReturn(OnReturn.AS_SET, "malformed", ""));
        assertThat(numbersIn("DLQ")).containsExactly(1);
        assertGot(worker(10), 2);
    }

    @Test
    void aRolledBackBranchParksOnlyMessagesWithKeys() {
        parkAtOnce();
        Worker worker = worker(2);
        sendKeys("a.a");
        BranchId branch = worker.prepareBranch("x", 1, 2);
        losePower();
        rollBack(branch);
        assertGotNothing(worker(10));
        assertThat(numbersIn("DLQ")).containsExactly(2);
        assertThat(keys()).extracting(KeyView::state).containsExactly("parked");
    }

    @Test
    void attemptsOfAPassingSubscriptionCountForItAlone() {
        Worker durable = subscriber("durable", true, 0);
        Worker passing = subscriber("passing", false, 10);
        send(message());
        for (int i = 0; i < SimulatedBroker.MAX_DELIVERIES; i++) passing.fail(1);
        durable.credit(1);
        assertThat(passing.gotWithCounts()).containsExactly("1x1", "1x2", "1x3", "1x4");
        assertThat(durable.gotWithCounts()).containsExactly("1x1");
        losePower();
        assertThat(numbersIn("DLQ")).containsExactly(1);
        assertGot(subscriber("durable", true, 1), 1);
    }

    @Test
    void aMessageDamagedBeforeItIsGivenUpIsNoDeadLetter() {
        set("redelivery.maxDeliveries", 1);
        Worker worker = worker(1);
        sendKeys("aa");
        BranchId branch = worker.prepareBranch("x", 1);
        restartWithDamageAt(0);
        rollBack(branch);
        assertGot(worker(10), 2);
        assertThat(numbersIn("DLQ")).isEmpty();
        assertThat(orders().unsettledMessages()).isEqualTo(2);
        assertThat(orders().counted(Traffic.Event.DEAD_LETTERED)).isZero();
    }
}

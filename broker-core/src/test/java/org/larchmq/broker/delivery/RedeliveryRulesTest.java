package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** Delivery asks for the rules each time: an administrator changes them while messages are held or wait. */
class RedeliveryRulesTest extends OrdersQueue {
    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aLoweredLimitGivesUpWhatHasFailedThatOften(String selector) {
        Worker worker = worker(3);
        send(2, message());
        worker.fail(1);
        worker.rollBack();
        set("redelivery.maxDeliveries", 2);
        assertThat(worker(10, selector).gotWithCounts()).containsExactly("2x2");
        assertThat(numbersIn("DLQ")).containsExactly(1);
    }

    @Test
    void aRaisedLimitSavesAMessageInItsLastAttempt() {
        set("redelivery.maxDeliveries", 1);
        Worker worker = worker(10);
        send(message());
        set("redelivery.maxDeliveries", 2);
        worker.fail(1);
        assertGot(worker, 1, 1);
    }

    @Test
    void aNewDelayLeavesRunningDelaysAlone() {
        set("redelivery.delays", "10s");
        Worker worker = worker(10);
        send(2, message());
        worker.fail(1);
        set("redelivery.delays", "1s");
        worker.fail(2);
        broker.advance(9_999);
        assertGot(worker, 1, 2, 2);
        broker.advance(1);
        assertGot(worker, 1);
    }

    @Test
    void aHeldMessageGoesToTheDeadLetterQueueSetMeanwhile() {
        set("redelivery.maxDeliveries", 1);
        Worker worker = worker(10);
        send(2, message());
        worker.fail(1);
        set("redelivery.deadLetterQueue", "dead");
        worker.fail(2);
        losePower();
        assertThat(numbersIn("DLQ")).containsExactly(1);
        assertThat(numbersIn("dead")).containsExactly(2);
    }

    @Test
    void aQueueThatIsItsOwnDeadLetterQueueGivesNothingUp() {
        set("redelivery.maxDeliveries", 1);
        set("redelivery.deadLetterQueue", "orders");
        Worker worker = worker(10);
        send(message());
        worker.fail(1);
        worker.fail(1, new OnReturn(OnReturn.AS_SET, "malformed", ""));
        assertThat(worker.gotWithCounts()).containsExactly("1x1", "1x2", "1x3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void switchingOrderOffStrandsNothingThatWaitedForItsKey(String selector) {
        Worker holder = worker(1, selector);
        sendKeys("aaa");
        Worker other = worker(10, selector);
        set("ordering", "none");
        holder.acknowledge(1);
        assertGot(other, 2, 3);
        assertThat(keys()).isEmpty();
    }

    @Test
    void switchingOrderOnTakesInWhatComesBack() {
        set("ordering", "none");
        Worker first = worker(2);
        sendKeys("aaa");
        set("ordering", "key");
        first.rollBack();
        Worker second = worker(1);
        Worker third = worker(10);
        assertGotNothing(third);
        second.acknowledge(1);
        assertGot(third, 2, 3);
    }

    @Test
    void aParkedKeyStaysParkedWhenItsLimitIsRaised() {
        parkAtOnce();
        Worker worker = worker(10);
        sendKeys("a");
        worker.fail(1);
        set("redelivery.maxDeliveries", 5);
        pass(60_000);
        assertGot(worker, 1);
        admin("keys retry a\torders");
        assertGot(worker, 1);
    }
}

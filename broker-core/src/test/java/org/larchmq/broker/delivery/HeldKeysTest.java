package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.BranchId;

/** Each way in which a held message ends reaches those who wait for its key, and not too early. */
class HeldKeysTest extends OrdersQueue {
    private static final OnReturn MALFORMED = new OnReturn(OnReturn.AS_SET, "malformed", "");

    @Test
    void aKeyGoesOnOnlyWhenItsDeadLetterIsFlushed() {
        Worker worker = worker(1);
        sendKeys("aab");
        stallTheDisk();
        worker.fail(1, MALFORMED);
        worker.credit(10);
        assertGot(worker, 1, 3);
        broker.releaseFlushes();
        broker.run();
        assertGot(worker, 2);
    }

    @Test
    void afterADeadLetterTheKeyWaitsForItsDeliveredFollowers() {
        Worker worker = worker(10);
        sendKeys("aa");
        worker.fail(1, MALFORMED);
        sendKeys("a");
        assertGot(worker, 1, 2);
        worker.giveBackUnseen(2);
        assertGot(worker, 2, 3);
    }

    @Test
    void equalOffsetsOfOtherLanesFreeNoKey() {
        Worker holder = worker(3);
        send(
                message().key("a"),
                message().key("b").persistent(false),
                message().key("c").priority(5));
        Worker waiting = worker(10);
        sendKeys("abc");
        holder.acknowledge(2);
        assertGot(waiting, 5);
        holder.acknowledge(3);
        assertGot(waiting, 6);
    }

    @Test
    void aKeyAcknowledgedBackwardsMovesWithItsLastMessage() {
        Worker holder = worker(3);
        sendKeys("aaaa");
        Worker waiting = worker(10);
        holder.acknowledge(3);
        holder.acknowledge(2, 3);
        assertGotNothing(waiting);
        holder.acknowledge(1);
        assertGot(waiting, 4);
    }

    @Test
    void aDeliveryThatNeverArrivesFreesItsKey() {
        Worker holder = worker(1);
        sendKeys("aa");
        Worker waiting = worker(10);
        holder.client.isWritable = false;
        holder.client.session().notDelivered(Worker.ID);
        broker.run();
        assertGot(waiting, 2);
    }

    @Test
    void groupOfUnsharedSubscriptionWaitsForItsBranch() {
        Worker alone = subscriber("", 0, 10, "");
        sendKeys("aa");
        alone.fail(1, MALFORMED);
        BranchId branch = alone.prepareBranch("x", 2);
        sendKeys("a");
        assertGot(alone, 1, 2);
        commit(branch);
        assertGot(alone, 3);
        assertThat(numbersIn("DLQ")).containsExactly(1);
    }
}

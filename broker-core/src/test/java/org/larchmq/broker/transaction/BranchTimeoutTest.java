package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.BranchId;

class BranchTimeoutTest extends OrdersQueue {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {1}, new byte[0]);

    @Test
    void aTimeoutOnAFullLogTakesEffectWhenRoomReturns() {
        Worker worker = worker(1);
        send(message());
        List<byte[]> staged = List.of(message().encode(99, 0));
        List<Integer> queues = List.of(worker.client.queue("orders"));
        succeed(then -> worker.client.startBranch(BRANCH, false, 1, 5_000, then));
        succeed(then -> worker.client.endBranch(BRANCH, false, queues, staged, then, worker.deliveriesOf(1)));
        fillTheLog();
        pass(20_000);
        makeRoom();
        assertThat(worker(PLENTY).gotWithCounts()).containsExactly("1x2");
        assertThat(broker.answer(then -> producer.prepareBranch(BRANCH, then)).text())
                .contains("rolled back");
        losePower();
        assertThat(numbersIn("orders")).containsExactly(1);
    }
}

package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.BranchId;
import org.larchmq.store.queue.Row;

/** Repair gives up message 1 of a key while a worker or a branch holds it. Message 2 of that key must not be stuck. */
class SettledWhileHeldTest extends OrdersQueue {
    private final Worker holder = worker(1);

    SettledWhileHeldTest() {
        sendKeys("aa");
    }

    private void repair() {
        Row row = new Row();
        orders().lane(4).logged().read(0, row);
        broker.settleGivenUp(new TreeMap<>(Map.of(row.physicalOffset(), row.physicalOffset() + row.sizeBytes())));
        broker.run();
        assertThat(subscription().unsettled()).isEqualTo(1);
    }

    private void assertOnlyTheSecondIsLeft() {
        Worker next = worker(PLENTY);
        assertThat(next.gotWithCounts()).containsExactly("2x1");
        next.acknowledge(2);
        assertThat(keys()).isEmpty();
        losePower();
        assertThat(subscription().unsettled()).isZero();
        assertThat(numbersIn("DLQ")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"acknowledge", "fail", "rollBack", "unseen", "retryLater", "deadLetter", "disconnect"})
    void theKeyGoesOnHoweverTheWorkerLetsGo(String how) {
        repair();
        switch (how) {
            case "acknowledge" -> holder.acknowledge(1);
            case "fail" -> holder.fail(1);
            case "rollBack" -> holder.rollBack();
            case "unseen" -> holder.giveBackUnseen(1);
            case "retryLater" -> holder.retryAfter(1, 60_000);
            case "deadLetter" -> holder.fail(1, new OnReturn(OnReturn.AS_SET, "unreadable", ""));
            default -> holder.disconnect();
        }
        assertOnlyTheSecondIsLeft();
    }

    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "true,true", "false,true"})
    void theKeyGoesOnHoweverAPreparedBranchEnds(boolean commits, boolean restarts) {
        BranchId branch = holder.prepareBranch("branch", 1);
        repair();
        if (restarts) restart();
        if (commits) commit(branch);
        else rollBack(branch);
        assertOnlyTheSecondIsLeft();
    }

    @Test
    void aBranchMayStillAcknowledgeIt() {
        repair();
        commit(holder.prepareBranch("late", 1));
        assertOnlyTheSecondIsLeft();
    }

    @Test
    void anUnpreparedBranchMayStillBeRolledBack() {
        BranchId branch = holder.endBranch("open", 1);
        repair();
        rollBack(branch);
        assertOnlyTheSecondIsLeft();
    }

    @Test
    void itsLastAttemptDoesNotParkTheKey() {
        parkAtOnce();
        repair();
        holder.fail(1);
        assertOnlyTheSecondIsLeft();
    }
}

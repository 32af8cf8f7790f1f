package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class IdleHoldersTest {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {7}, new byte[0]);
    private static final int RESERVED_BYTES = 4 << 20;

    private long capacity = 100 << 20;
    private final SimulatedDisk disk = new SimulatedDisk(1).capacity(capacity);
    private final SimulatedBroker broker = new SimulatedBroker(
            disk,
            new SimulatedClock(),
            false,
            SimulatedBroker.SETTINGS.with(new BrokerSettings.Store(
                    BrokerSettings.Flush.SYNC, 100, 1 << 20, 1 << 20, RESERVED_BYTES, 300, 1 << 20, 1 << 20)));
    private final SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");
    private long sent;

    private byte[] message() {
        return SimulatedClient.message(6, ++sent, new byte[10], true, 4, 0);
    }

    private ErrorCode stage() {
        return broker.receipt(then -> client.send(1, orders, message(), then));
    }

    private Reply commit() {
        return broker.answer(then -> client.commit(1, List.of(), List.of(), then));
    }

    private Reply work(boolean isFirst) {
        client.startBranch(BRANCH, !isFirst, 100 + sent, 0, reply -> {});
        return broker.answer(then -> client.endBranch(BRANCH, false, List.of(orders), List.of(message()), then));
    }

    private void passSeconds(int seconds) {
        for (int second = 0; second < seconds; second++) broker.advance(1_000);
    }

    /** Messages are taken, and the high-water mark is near. */
    private void makeShort() {
        for (int i = 0; i < 10; i++) { // the log prepares space meanwhile
            capacity += RESERVED_BYTES * 5L / 4 - disk.usableBytes();
            disk.capacity(capacity);
            broker.advance(200);
        }
        assertThat(broker.shard.log().acceptsMessages()).isTrue();
        assertThat(broker.shard.log().spacePressure()).isPositive();
    }

    @Test
    void withRoomOnTheDiskEverythingMayIdleForHours() {
        stage();
        work(true);
        passSeconds(7_200);
        assertThat(commit().code()).isEqualTo(ErrorCode.OK);
        assertThat(broker.answer(then -> client.prepareBranch(BRANCH, then)).code())
                .isEqualTo(ErrorCode.OK);
    }

    @Test
    void anIdleTransactionEndsOnAShortDiskAndItsClientIsTold() {
        stage();
        makeShort();
        passSeconds(3);
        assertThat(stage()).as("it was not idle for long").isEqualTo(ErrorCode.OK);
        passSeconds(13);
        assertThat(stage()).isEqualTo(ErrorCode.DISK_FULL);
        assertThat(commit().text()).contains("this transaction was idle", "commit sooner");
        assertThat(stage()).as("the next one").isEqualTo(ErrorCode.OK);
    }

    @Test
    void aTransactionThatNeverEndsIsEndedThoughSomethingComesForIt() {
        stage();
        makeShort();
        for (int i = 0; i < 22; i++) {
            assertThat(stage()).isEqualTo(ErrorCode.OK);
            passSeconds(5);
        }
        passSeconds(9);
        assertThat(commit().text()).contains("it was rolled back");
    }

    @Test
    void aBranchThatNeverEndsIsEndedThoughSomethingComesForIt() {
        assertThat(work(true).code()).isEqualTo(ErrorCode.OK);
        makeShort();
        for (int i = 0; i < 3; i++) {
            assertThat(work(false).code()).isEqualTo(ErrorCode.OK);
            passSeconds(35);
        }
        passSeconds(20);
        Reply prepared = broker.answer(then -> client.prepareBranch(BRANCH, then));
        assertThat(prepared.code()).isEqualTo(ErrorCode.XA_ROLLED_BACK);
        assertThat(prepared.text()).contains("it was open for 120 s");
    }

    @Test
    void whatIsPreparedIsNeverGivenUp() {
        work(true);
        client.prepareBranch(BRANCH, reply -> {});
        makeShort();
        passSeconds(600);
        assertThat(broker.answer(then -> client.commitBranch(BRANCH, false, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
    }

    @Test
    void idleWorkIsEndedThoughTheLogWasFullAtFirst() {
        stage();
        work(true);
        broker.fillTheLog(disk, Integer.MAX_VALUE);
        passSeconds(200);
        capacity = disk.heldBytes() + RESERVED_BYTES;
        disk.capacity(capacity);
        makeShort();
        passSeconds(5);
        assertThat(commit().text()).contains("this transaction was idle");
        assertThat(broker.answer(then -> client.prepareBranch(BRANCH, then)).text())
                .contains("rolled back");
    }
}

package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Branches that are not prepared end at their own times, and give back once, however many ends meet. */
class OpenBranchesTest {
    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), clock);
    private final SimulatedClient client = broker.connect();
    private final int out = client.queue("out");
    private long numbers;

    private static BranchId id(int number) {
        return new BranchId(1, new byte[] {1}, new byte[] {(byte) number});
    }

    private byte[] message() {
        return SimulatedClient.message(7, ++numbers, new byte[8], true, 4, 0);
    }

    /** Sends a message in a new branch, and acknowledges deliveries there. */
    private void work(int branch, int timeoutMillis, long[]... received) {
        ErrorCode started = broker.answer(then -> client.startBranch(id(branch), false, ++numbers, timeoutMillis, then))
                .code();
        ErrorCode ended = broker.answer(
                        then -> client.endBranch(id(branch), false, List.of(out), List.of(message()), then, received))
                .code();
        assertThat(List.of(started, ended)).containsOnly(ErrorCode.OK);
    }

    private ErrorCode prepare(int branch) {
        return broker.answer(then -> client.prepareBranch(id(branch), then)).code();
    }

    @Test
    void eachBranchEndsAtItsOwnTime() {
        work(1, 1_000);
        work(2, 5_000);
        work(3, 5_000);
        work(4, 0);
        broker.advance(1_000);
        assertThat(prepare(1)).isEqualTo(ErrorCode.XA_ROLLED_BACK);
        broker.advance(3_999);
        assertThat(prepare(2)).isEqualTo(ErrorCode.OK);
        broker.advance(200);
        assertThat(prepare(3)).isEqualTo(ErrorCode.XA_ROLLED_BACK);
        assertThat(prepare(4)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void theTimerStartsAgainAfterTheLastBranch() {
        for (int round = 0; round < 2; round++) {
            work(1, 1_000);
            broker.advance(1_000);
            assertThat(prepare(1)).as("round %d", round).isEqualTo(ErrorCode.XA_ROLLED_BACK);
            broker.advance(1_000);
        }
    }

    @Test
    void settingTheWallClockEndsNoBranch() {
        work(1, 60_000);
        clock.setForwardMillis(3_600_000);
        broker.advance(200);
        assertThat(prepare(1)).isEqualTo(ErrorCode.OK);
    }

    /** The message is with another consumer when the session of the branch ends. */
    @Test
    void aTimeOutAndALostConnectionGiveBackOnce() {
        client.send(client.queue("in"), message(), code -> {});
        client.consume(1, DestinationKind.QUEUE, "in", "", 1, reply -> {});
        broker.run();
        work(1, 1_000, new long[] {1, 1, 1});
        SimulatedClient other = broker.connect();
        other.consume(1, DestinationKind.QUEUE, "in", "", 10, reply -> {});
        broker.advance(1_000);
        broker.advance(1_000);
        assertThat(other.deliveries).extracting(Delivery::count).containsExactly(2);
        client.disconnect();
        broker.advance(1_000);
        assertThat(other.deliveries).hasSize(1);
        assertThat(broker.shard.state().openTransactions().before(Long.MAX_VALUE, 1))
                .as("what it had staged")
                .isEmpty();
        assertThat(broker.answer(then -> other.startBranch(id(1), false, 1, 0, then))
                        .code())
                .as("its id is free")
                .isEqualTo(ErrorCode.OK);
    }
}

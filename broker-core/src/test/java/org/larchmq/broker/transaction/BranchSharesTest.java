package org.larchmq.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** No connection and no user can take all branches of distributed transactions. */
class BranchSharesTest {
    private static final int OF_A_CONNECTION = 1_000;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private int begun;

    private static BranchId id(int number) {
        return new BranchId(2, ByteBuffer.allocate(4).putInt(number).array(), new byte[0]);
    }

    private Reply start(SimulatedClient client) {
        begun++;
        return broker.answer(then -> client.startBranch(id(begun), false, begun, 0, then));
    }

    /** A new connection that has all the branches that it may have. */
    private SimulatedClient withFullShare(String user, boolean arePrepared) {
        SimulatedClient client = broker.connectAs(user);
        List<Integer> orders = List.of(client.queue("orders"));
        for (int i = 0; i < OF_A_CONNECTION; i++) {
            assertThat(start(client).code()).isEqualTo(ErrorCode.OK);
            if (!arePrepared) continue;
            byte[] message = SimulatedClient.message(7, begun, new byte[1], true, 4, 0);
            client.endBranch(id(begun), false, orders, List.of(message), reply -> {});
            client.prepareBranch(id(begun), reply -> {});
        }
        broker.run();
        return client;
    }

    private void assertRefused(SimulatedClient client, String why) {
        Reply refused = start(client);
        assertThat(refused.code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(refused.text()).contains(why, "larchmq transactions");
    }

    private void assertOneMoreIsTaken(SimulatedClient client) {
        assertThat(start(client).code()).isEqualTo(ErrorCode.OK);
        assertRefused(client, "this connection has 1000 XA branches");
    }

    @Test
    void aConnectionHasATenthOfThemWhetherTheyArePreparedOrNot() {
        assertRefused(withFullShare("", false), "this connection has 1000 XA branches");
        assertRefused(withFullShare("", true), "this connection has 1000 XA branches");
        assertThat(start(broker.connect()).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aBranchMakesRoomHoweverItEnds() {
        SimulatedClient client = withFullShare("alice", true);
        SimulatedClient recovery = broker.connectAs("alice");
        broker.answer(then -> recovery.commitBranch(id(1), false, then));
        assertOneMoreIsTaken(client);
        broker.answer(then -> recovery.rollbackBranch(id(2), then));
        assertOneMoreIsTaken(client);
        BranchId open = id(begun - 1);
        client.endBranch(open, false, List.of(), List.of(), reply -> {});
        broker.answer(then -> client.commitBranch(open, true, then));
        assertOneMoreIsTaken(client);
    }

    @Test
    void aUserHasHalfOfThemAlsoAfterARestart() {
        for (int i = 0; i < 5; i++) withFullShare("alice", true).disconnect();
        assertRefused(broker.connectAs("alice"), "this user has 5000 XA branches");
        broker = SimulatedBroker.on(disk.afterPowerLoss(), clock);
        SimulatedClient alice = broker.connectAs("alice");
        assertRefused(alice, "this user has 5000 XA branches");
        assertThat(start(broker.connectAs("bob")).code()).isEqualTo(ErrorCode.OK);
        broker.answer(then -> alice.commitBranch(id(1), false, then));
        assertThat(start(alice).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void allUsersHaveALimitThatEndedConnectionsMakeRoomIn() {
        SimulatedClient first = withFullShare("user0", false);
        for (int i = 1; i < 10; i++) withFullShare("user" + i, false);
        SimulatedClient late = broker.connectAs("late");
        assertRefused(late, "there are 10000 XA branches");
        first.disconnect();
        assertThat(start(late).code()).isEqualTo(ErrorCode.OK);
    }
}

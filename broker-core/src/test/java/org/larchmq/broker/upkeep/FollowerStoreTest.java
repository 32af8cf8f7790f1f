package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedBroker.SmallLog;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.StateText;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.LogRange;
import org.larchmq.store.log.ReplicaLog;

/** A store that follows a running broker's log, and then takes its place. */
class FollowerStoreTest {
    private final SimulatedClock clock = new SimulatedClock();
    private final SmallLog logs = new SmallLog(1 << 15, new Random(1));
    private final SimulatedDisk leaderDisk = new SimulatedDisk(1);
    private final SimulatedDisk followerDisk = new SimulatedDisk(2);
    private final SimulatedBroker leader =
            new SimulatedBroker(leaderDisk, clock, false, false, SimulatedBroker.SETTINGS, logs);
    private final ReplicaLog leaderLog = leader.shard.log().replica();
    private final SimulatedClient client = leader.connect();
    private int sent;

    private FollowerStore open(SimulatedDisk disk) {
        return new StoreRecovery(SimulatedBroker.SETTINGS, disk, clock, Runnable::run, logs)
                .open(new Catalog(disk, "catalog"));
    }

    private void send(int messages) {
        int orders = client.queue("orders");
        int bills = client.queue("bills");
        for (int i = 0; i < messages; i++) {
            int to = ++sent % 3 == 0 ? bills : orders;
            client.send(to, SimulatedClient.message(7, sent, new byte[50], true, sent % 10, 0), code -> {});
        }
        leader.run();
    }

    private void pull(ReplicaLog follower) {
        for (LogRange range = leaderLog.read(follower.endOffset(), 3000);
                range != null;
                range = leaderLog.read(follower.endOffset(), 3000)) {
            follower.append(range);
        }
    }

    @Test
    void aFollowerComesToTheStateOfItsLeaderAndTakesItsPlace() {
        FollowerStore follower = open(followerDisk);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 300, reply -> {});
        for (int round = 0; round < 30; round++) {
            send(20);
            client.acknowledge(true, reply -> {}, new long[] {1, 2L * round + 1, 2});
            leader.advance(20); // now and then a checkpoint
            pull(follower.log());
            while (follower.apply(leaderLog.flushedOffset())) {}
        }
        assertThat(follower.appliedOffset()).isEqualTo(leaderLog.flushedOffset());

        RecoveredStore again = open(leaderDisk.afterProcessDeath()).lead();
        RecoveredStore successor = follower.lead();
        assertThat(StateText.difference(StateText.ofRecovered(again.state()), StateText.ofRecovered(successor.state())))
                .isEmpty();
        assertThat(successor.log().endOffset()).isEqualTo(again.log().endOffset());

        SimulatedBroker next = new SimulatedBroker(
                followerDisk.afterProcessDeath(), clock, false, false, SimulatedBroker.SETTINGS, logs);
        next.run();
        assertThat(next.shard.state().find(false, "bills").unsettledMessages()).isEqualTo(200);
    }

    @Test
    void whatIsNotCommittedIsNotAppliedBeforeTheStoreLeads() {
        FollowerStore follower = open(followerDisk);
        send(9);
        long mark = leaderLog.flushedOffset();
        send(9);
        pull(follower.log());
        while (follower.apply(mark)) {}
        assertThat(follower.state().find(false, "bills").unsettledMessages()).isEqualTo(3);
        follower.log().keepProof(mark);

        FollowerStore restarted = open(followerDisk.afterProcessDeath());
        assertThat(restarted.appliedOffset()).isEqualTo(mark);
        assertThat(restarted.state().find(false, "bills").unsettledMessages()).isEqualTo(3);
        assertThat(restarted.lead().state().find(false, "bills").unsettledMessages())
                .isEqualTo(6);
    }

    @Test
    void aStandAloneBrokersLogStaysThatOfOne() {
        SimulatedDisk alone = new SimulatedDisk(3);
        SimulatedBroker broker = SimulatedBroker.on(alone, clock);
        broker.advance(1_000);
        broker.stop();
        assertThat(alone.paths()).doesNotContain("commitlog/flushed");
    }

    @Test
    void aReplicaThatDiesJustAfterItBeganAnewAppliesItsLog() {
        FollowerStore follower = open(followerDisk);
        for (int i = 0; i < 20; i++) send(20);
        follower.beginAt(leader.shard.log().segmentEnd(0));
        pull(follower.log());
        follower.force();
        FollowerStore restarted = open(followerDisk.afterProcessDeath());
        while (restarted.apply(leaderLog.flushedOffset())) {}
        assertThat(restarted.appliedOffset()).isEqualTo(leaderLog.flushedOffset());
        assertThat(restarted.state().find(false, "bills")).isNotNull();
    }

    @Test
    void noCheckpointKnowsOfAnEpochThatIsNotCommitted() {
        FollowerStore follower = open(followerDisk);
        SimulatedLoop loop = new SimulatedLoop(clock);
        Checkpointer checkpointer = checkpointer(follower, loop, Runnable::run);
        send(9);
        follow(follower, checkpointer);
        checkpointer.checkpointIfDue(); // not due: its timer runs
        int epoch = follower.state().epoch();
        follower.lead(epoch + 1);
        loop.advance(300);
        loop.runAll();
        assertThat(open(followerDisk.afterProcessDeath()).state().epoch()).isEqualTo(epoch);
    }

    @Test
    void aStoreThatIsGivenUpDuringACheckpointIsNew() {
        FollowerStore follower = open(followerDisk);
        List<Runnable> files = new ArrayList<>();
        Checkpointer checkpointer = checkpointer(follower, new SimulatedLoop(clock), files::add);
        send(9);
        follow(follower, checkpointer);
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        follower.discard();
        assertThat(files).hasSize(1);
        files.get(0).run();
        follower.close();
        assertThat(open(followerDisk.afterProcessDeath()).isNew()).isTrue();
    }

    @Test
    void aFullFollowerDeletesWhatItsLeaderDeletesLater() {
        FollowerStore follower = open(followerDisk);
        SimulatedLoop loop = new SimulatedLoop(clock);
        Checkpointer checkpointer = checkpointer(follower, loop, Runnable::run);
        long[] leaderHasFrom = {0};
        checkpointer.keepForOthers(() -> leaderHasFrom[0]);
        for (int i = 0; i < 2000; i++) leader.journal().append(new TransactionRolledBack(1L << 40));
        leader.shard.log().write();
        leader.shard.log().force();
        follow(follower, checkpointer);
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        loop.runAll();
        followerDisk.capacity(0);
        loop.advance(200);
        checkpointer.checkpointIfDue();
        leaderHasFrom[0] = leaderLog.endOffset();
        for (int i = 0; i < 10; i++) {
            loop.advance(300);
            loop.runAll();
        }
        assertThat(follower.log().startOffset()).isPositive();
    }

    @Test
    void aMessageThatStaysInABusyQueueDoesNotKeepAFollowersLog() {
        FollowerStore follower = open(followerDisk);
        SimulatedLoop loop = new SimulatedLoop(clock);
        Checkpointer checkpointer = checkpointer(follower, loop, Runnable::run);
        checkpointer.keepForOthers(leader.shard.log()::startOffset);
        int orders = client.queue("orders");
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1000, reply -> {});
        for (long i = 1; i <= 600; i++) {
            client.send(orders, SimulatedClient.message(7, i, new byte[1000], true, 4, 0), code -> {});
            leader.loop.advance(50);
            while (leader.loop.runOne()) pull(follower.log());
            if (i > 1) client.acknowledge(true, reply -> {}, new long[] {1, i, 1});
            while (leader.loop.runOne()) pull(follower.log());
            follow(follower, checkpointer);
            checkpointer.takeSoon();
            checkpointer.checkpointIfDue();
            loop.runAll();
        }
        long leaderHasFrom = leader.shard.log().startOffset();
        assertThat(leaderHasFrom).isGreaterThan(10L << 15);
        assertThat(follower.log().startOffset()).isGreaterThan(leaderHasFrom / 2);
    }

    private Checkpointer checkpointer(FollowerStore store, SimulatedLoop loop, Executor files) {
        return store.checkpointer(SimulatedBroker.SETTINGS.store(), clock, loop, files, cause -> {
            throw cause;
        });
    }

    private void follow(FollowerStore follower, Checkpointer checkpointer) {
        pull(follower.log());
        follower.force();
        long mark = leaderLog.flushedOffset();
        while (follower.apply(mark)) {}
        follower.log().keepProof(mark);
        checkpointer.safeUpTo(mark);
    }

    @Test
    void aFollowerThatDiffersFromItsLeaderIsRebuiltFromTheLog() {
        FollowerStore follower = open(followerDisk);
        SimulatedLoop loop = new SimulatedLoop(clock);
        Checkpointer checkpointer = checkpointer(follower, loop, Runnable::run);
        send(9);
        follow(follower, checkpointer);
        follower.complete();
        int bills = follower.state().find(false, "bills").onlySubscription().id();
        follower.state().apply(follower.appliedOffset(), 0, new Settled(bills, 3, OffsetRanges.of(0))); // in no log
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        loop.runAll();
        assertThat(follower.difference()).isNull();
        send(300);
        follow(follower, checkpointer);
        assertThat(follower.difference()).contains("bills", "priority 3");
        follower.close();
        assertThat(open(followerDisk.afterProcessDeath())
                        .lead()
                        .state()
                        .find(false, "bills")
                        .unsettledMessages())
                .isEqualTo(103);
    }

    @Test
    void aTakeOverOnABrokenDiskFailsAndLosesNothing() {
        FollowerStore follower = open(followerDisk);
        send(9);
        pull(follower.log());
        follower.force();
        followerDisk.failAtChange(1, SimulatedDisk.Fault.BROKEN);
        assertThatThrownBy(follower::lead).isInstanceOf(StoreException.class);
        follower.force(); // a late flush must leave the closed log alone
        assertThat(open(followerDisk.afterPowerLoss())
                        .lead()
                        .state()
                        .find(false, "bills")
                        .unsettledMessages())
                .isEqualTo(3);
    }

    @Test
    void aFullFollowerReportsThatItCannotLead() {
        FollowerStore follower = open(followerDisk);
        send(9);
        pull(follower.log());
        assertThat(follower.pressure()).isZero();
        followerDisk.capacity(0);
        for (int i = 0; i < 10; i++) send(100);
        assertThatThrownBy(() -> pull(follower.log())).isInstanceOf(StoreException.class);
        assertThat(follower.pressure()).isEqualTo(CommitLog.REFUSING);
        assertThat(follower.hasRoomToLead()).isFalse();
    }
}

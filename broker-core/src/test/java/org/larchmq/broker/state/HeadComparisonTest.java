package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.SettingEntry.AccessChanged;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.message.BranchId;
import org.larchmq.message.ByteWriter;

/** A replica finds out whether its state is that of its leader. */
class HeadComparisonTest {
    private final TestState leader = new TestState();
    private final Destination orders = leader.queue("orders");
    private final Destination prices = leader.topic("prices");
    private final Subscription reader = leader.durable(prices, "reader");

    private String compare(ShardState replica) {
        HeadComparison heads = new HeadComparison(replica);
        String difference = null;
        for (SnapshotPart part : leader.head()) {
            assertThat(difference).isNull();
            difference = heads.read(part);
        }
        return difference;
    }

    private void work(Random random, int steps) {
        for (int i = 0; i < steps; i++) {
            Subscription one =
                    random.nextBoolean() ? reader : orders.subscriptions().get(0);
            int priority = 3 + random.nextInt(2);
            leader.store(one.destination(), priority, 1 + random.nextInt(9));
            long end = one.destination().lane(priority).logged().endOffset();
            long from = random.nextInt((int) end);
            leader.settle(one, priority, from, 1 + random.nextInt((int) (end - from)));
        }
    }

    @Test
    void statesFromTheSameLogAreEqualHoweverTheyWereRead() {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            work(random, 10);
            leader.checkpoint();
            work(random, 5);
            leader.beginSegment();
            assertThat(compare(leader.replayed())).as("seed %d", seed).isNull();
            assertThat(compare(leader.restored())).as("seed %d", seed).isNull();
        }
    }

    @Test
    void aMessageThatIsSettledInOneStateOnlyIsFound() {
        leader.store(orders, 4, 10);
        leader.settle(orders.subscriptions().get(0), 4, 3, 4);
        leader.beginSegment();
        ShardState replica = leader.replayed();
        assertThat(compare(replica)).isNull();
        Destination same = replica.destination(orders.id());
        same.subscriptions().get(0).logged(4).settle(8, 1);
        assertThat(compare(replica)).contains("orders", "priority 4", "10 messages, 6 of them unsettled");
    }

    @Test
    void aDestinationThatOneStateLacksIsFound() {
        leader.beginSegment();
        ShardState replica = leader.replayed();
        leader.queue("late");
        leader.beginSegment();
        assertThat(compare(replica)).contains("the leader has", "late");
        TestState other = new TestState();
        other.queue("orders");
        assertThat(compare(other.state)).isNotNull();
    }

    /** The state is one epoch ahead of the log when the first entry of that epoch begins a segment. */
    @Test
    void aHeadWithWhichAnEpochBeginsSaysNothing() {
        ShardState replica = leader.replayed();
        leader.queue("late");
        leader.apply(new EpochStarted(3));
        leader.beginSegment();
        assertThat(compare(replica)).isNull();
    }

    @Test
    void aHeadWhoseBeginningIsNotThereIsPassedOver() {
        byte[] rest = new ByteWriter(8).putLong(1).toByteArray();
        var part = new SnapshotPart(false, true, java.nio.ByteBuffer.wrap(rest), 0, rest.length);
        assertThat(new HeadComparison(leader.state).read(part)).isNull();
    }

    @Test
    void noHistoryRaisesAFalseAlarm() {
        RandomHistory history = new RandomHistory(5, leader);
        for (int round = 0; round < 20; round++) {
            leader.checkpoint();
            for (int step = 0; step < 20; step++) history.step();
            leader.beginSegment();
            assertThat(compare(leader.restored())).as("round %d", round).isNull();
        }
    }

    @Test
    void equallyManyButOtherSettledMessagesAreFound() {
        leader.store(orders, 4, 10);
        ShardState replica = leader.replayed();
        replica.destination(orders.id()).onlySubscription().logged(4).settle(5, 1);
        leader.settle(orders.onlySubscription(), 4, 6, 1);
        leader.beginSegment();
        assertThat(compare(replica)).contains("orders");
    }

    @Test
    void aBranchThatOnlyTheReplicaHasIsFound() {
        leader.beginSegment();
        leader.apply(new BranchPrepared(1, new BranchId(5, new byte[1], new byte[0]), "", 0, new AckList()));
        assertThat(compare(leader.replayed())).contains("this replica alone has 'branch");
    }

    @Test
    void aDifferenceInUsersIsReportedWithoutTheirSecrets() {
        ShardState replica = leader.replayed();
        leader.apply(new AccessChanged("rules/user/ann", "secret"));
        leader.beginSegment();
        assertThat(compare(replica)).contains("access records").doesNotContain("secret");
    }
}

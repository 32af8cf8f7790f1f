package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.settings.BrokerSettings.Flush;
import org.larchmq.broker.shard.SimulatedClient.Delivery;

/** Whole simulated brokers with {@code store.flush=async}. The stories with mutants are in {@link BrokerScenariosTest}. */
class AsyncFlushTest {
    private static void with(int brokers, Consumer<BrokerStory> steps) {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory(brokers, Flush.ASYNC);
            steps.accept(story);
            story.end();
        });
    }

    private static void losePowerOfAll(BrokerStory story) {
        story.cluster.watch.mayLoseUnflushed = true;
        story.cluster.members.forEach(member -> member.kill(true));
    }

    private static void startTwo(BrokerStory story) {
        story.cluster.members.subList(0, 2).forEach(SimulatedMember::start);
    }

    @Test
    void everyReplicaFlushesWithinTheInterval() {
        with(3, story -> {
            story.sendAndWait(3, 10, true);
            long committed = story.leader.member.quorum().mark();
            story.cluster.run(110);
            for (SimulatedMember member : story.cluster.members)
                assertThat(member.store().log().flushedOffset()).isGreaterThanOrEqualTo(committed);
        });
    }

    @Test
    void afterAKillOfAllProcessesAMajorityHasEverything() {
        with(3, story -> {
            story.sendUnflushed();
            story.cluster.members.forEach(member -> member.kill(false));
            startTwo(story);
            story.connect();
            story.requireAllThatWasConfirmed();
        });
    }

    @Test
    void whatAKilledProcessLeftIsFlushedByTheNextStart() {
        with(1, story -> {
            SimulatedMember only = story.leader.member;
            story.sendUnflushed();
            only.kill(false);
            only.start();
            story.cluster.runUntil("the store is open", 1_000, only::isOpen);
            only.kill(true);
            only.start();
            story.connect();
            story.requireAllThatWasConfirmed();
        });
    }

    @Test
    void machinesThatWereShutDownInOrderNeedOnlyAMajority() {
        with(3, story -> {
            story.sendUnflushed();
            story.cluster.others(story.leader.member).forEach(SimulatedMember::shutDown);
            story.leader.member.shutDown();
            startTwo(story);
            story.connect();
            story.requireAllThatWasConfirmed();
        });
    }

    @Test
    void aLeaderThatLosesPowerTakesNothingWithIt() {
        with(3, story -> {
            story.sendUnflushed();
            story.leader.member.kill(true);
            story.connect();
            story.requireAllThatWasConfirmed();
        });
    }

    @Test
    void afterALossOfPowerOfAllTheClusterWaitsForAllAndHasWhatWasFlushed() {
        with(3, story -> {
            story.sendAndWait(5, 10, true);
            List<Long> flushed = List.copyOf(story.confirmed);
            story.sendUnflushed();
            losePowerOfAll(story);
            startTwo(story);
            story.cluster.run(10_000);
            assertThat(story.cluster.serving()).isNull();
            story.cluster.members.forEach(SimulatedMember::start);
            story.connect();
            assertThat(story.cluster.watch.losses()).isOne();
            assertThat(story.receive().stream().map(Delivery::messageSequence)).containsAll(flushed);
        });
    }

    @Test
    void aStartWithSyncStillKnowsThatEntriesMayBeLost() {
        with(3, story -> {
            story.sendUnflushed();
            losePowerOfAll(story);
            story.cluster.flush = () -> Flush.SYNC;
            startTwo(story);
            story.cluster.run(10_000);
            assertThat(story.cluster.serving()).isNull();
        });
    }

    @Test
    void theOnlyVoterGoesOnAfterALossOfPower() {
        with(1, story -> {
            story.sendUnflushed();
            losePowerOfAll(story);
            story.leader.member.start();
            story.connect();
        });
    }

    @ParameterizedTest
    @EnumSource(Flush.class)
    void aReplicaWithoutAVoteGivesUpWhatTheVotersHaveLost(Flush itsOwn) {
        with(3, story -> {
            BrokerCluster cluster = story.cluster;
            SimulatedMember leader = story.leader.member;
            SimulatedMember learner = story.follower();
            cluster.addsVoters = false;
            leader.post(() -> leader.life()
                    .replicas()
                    .changeVoters(leader.quorum().voters().without(learner.id)));
            cluster.flush = () -> itsOwn; // the removed one comes back with an empty disk
            cluster.run(5_000);
            cluster.flush = () -> Flush.ASYNC;
            story.sendUnflushed(cluster.others(learner));
            long mark = learner.quorum().mark();
            cluster.watch.mayLoseUnflushed = true;
            cluster.others(learner).forEach(voter -> voter.kill(true));
            cluster.members.forEach(SimulatedMember::start);
            story.connect();
            assertThat(story.leader.member.store().log().endOffset()).isLessThan(mark);
            cluster.addsVoters = true;
        });
    }
}

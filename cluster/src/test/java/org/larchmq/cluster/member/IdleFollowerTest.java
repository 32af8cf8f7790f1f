package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.ReplicaLog;

class IdleFollowerTest {
    /** Nobody could mend damage in a segment that only this follower still has. */
    @Test
    void aFollowerDeletesWhatItsLeaderDeletesAfterTheLastEntry() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedMember leader = story.leader.member;
            ReplicaLog log = leader.store().log();
            SimulatedClient client = story.client;
            client.onDelivery =
                    delivery -> client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
            story.receive();
            for (int round = 0;
                    round < 10;
                    round++) { // in some of them a follower takes its checkpoint before the leader
                story.sendAndWait(7, 10_000, true);
                story.leader.advance(5_000 + 137 * round);
                for (SimulatedMember follower : story.cluster.others(leader)) {
                    assertThat(follower.store().log().startOffset()).isEqualTo(log.startOffset());
                }
            }
            assertThat(log.startOffset()).isPositive();
        });
    }

    /** The leader has moved the message and given up the rows behind it. The follower learns that after the last entry. */
    @Test
    void aFollowerDeletesWhatItsLeaderDeletesBehindAMessageThatWaits() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedMember leader = story.leader.member;
            ReplicaLog log = leader.store().log();
            SimulatedClient client = story.client;
            client.onDelivery = delivery -> {
                if (delivery.messageSequence() == 0) return;
                client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
            };
            story.receive();
            story.sendAndWait(30, 10_000, true);
            story.leader.advance(15_000);

            assertThat(log.startOffset()).isPositive();
            for (SimulatedMember follower : story.cluster.others(leader)) {
                assertThat(follower.store().log().startOffset()).isEqualTo(log.startOffset());
            }
        });
    }

    @Test
    void anIdleLeaderDeletesWhatItKeptForAFollowerThatHasCaughtUp() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedMember leader = story.leader.member;
            ReplicaLog log = leader.store().log();
            SimulatedClient client = story.client;
            client.onDelivery =
                    delivery -> client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
            story.receive();
            story.cluster.isolate(story.cluster.others(leader).get(0));
            story.sendAndWait(10, 10_000, true);
            story.leader.advance(5_000);
            assertThat(log.startOffset()).isZero();
            story.cluster.heal();
            story.leader.advance(10_000);
            assertThat(log.startOffset()).isPositive();
        });
    }

    /** While its disk is full the cluster may refuse all sends, and then no next entry comes. */
    @Test
    void aRestartedFollowerDeletesSegmentsWithoutANewEntry() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            ReplicaLog log = story.leader.member.store().log();
            SimulatedMember follower = story.follower();
            SimulatedClient client = story.client;
            client.onDelivery =
                    delivery -> client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
            story.receive();
            story.cluster.isolate(story.cluster.others(story.leader.member).get(1)); // the log is kept for it
            story.sendAndWait(10, 10_000, true);
            story.leader.advance(5_000);
            long end = log.endOffset();

            follower.kill(false);
            follower.start();
            story.cluster.heal();
            story.leader.advance(10_000);

            assertThat(log.endOffset()).isEqualTo(end);
            assertThat(follower.store().log().startOffset())
                    .isEqualTo(log.startOffset())
                    .isPositive();
        });
    }

    @Test
    void aRebuiltFollowerTakesACheckpointWithoutANewEntry() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedMember follower = story.follower();
            story.sendAndWait(3, 100, true);
            story.leader.advance(5_000);

            follower.kill(false);
            SimulatedDisk disk = follower.machine.disk();
            disk.list("catalog").forEach(name -> disk.delete("catalog/" + name));
            follower.start();
            story.leader.advance(5_000);

            assertThat(follower.machine.disk().list("catalog")).contains("anchor");
            follower.kill(true);
            story.end();
        });
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Lane;

/** Only a leader looks for expired messages. A follower must not pile up notes for that, and must look when it leads. */
class FollowersExpiryTest {
    private static final int PRIORITY = 4;

    @Test
    void aFollowerKeepsNoNoteOfWhenAConsumedMessageWouldHaveExpired() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedClient client = story.client;
            client.onDelivery =
                    delivery -> client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
            sendExpiringIn(story, 5_000);
            story.receive();
            story.leader.advance(15_000);

            for (SimulatedMember member : story.cluster.members) {
                assertThat(laneOf(member).expiry().isEmpty()).as(member.name).isTrue();
            }
        });
    }

    @Test
    void theNextLeaderSettlesAMessageThatExpiresWithoutAConsumer() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            sendExpiringIn(story, 8_000);
            story.leader.advance(5_000);
            story.cluster.moveLeader(story.leader.member, story.follower().id);
            story.connect();

            Lane lane = laneOf(story.leader.member);
            assertThat(lane.isWaiting(0)).isTrue();
            story.cluster.runUntil("the message is settled", 15_000, () -> !lane.isWaiting(0));
        });
    }

    private static void sendExpiringIn(BrokerStory story, long millis) {
        long expiration = story.leader.member.machine.currentTimeMillis() + millis;
        byte[] message = SimulatedClient.message(2, 0, new byte[10], true, PRIORITY, expiration);
        story.client.send(story.queue(), message, code -> {});
        story.leader.run();
    }

    private static Lane laneOf(SimulatedMember member) {
        return member.store().state().find(false, "orders").lane(PRIORITY);
    }
}

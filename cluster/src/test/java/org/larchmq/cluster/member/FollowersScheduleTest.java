package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedClient;

/** A follower lets go of the delayed messages that its leader lets go of without an entry. */
class FollowersScheduleTest {
    private static final long YEAR_MILLIS = 365 * 86_400_000L;

    @Test
    void aDelayedMessageOfADeletedQueueDoesNotKeepAFollowersLog() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            SimulatedClient client = story.client;
            long due = story.leader.member.machine.currentTimeMillis() + YEAR_MILLIS;
            byte[] reminder = SimulatedClient.message(2, 0, new byte[10], true, 4, 0, null, due);
            client.send(client.queue("reminders"), reminder, code -> {});
            story.leader.run();
            var deleted = story.leader
                    .shard()
                    .administrator()
                    .submit(administrator -> administrator.changes().delete(false, "reminders", false));
            story.cluster.runUntil("the queue is deleted", 5_000, deleted::isDone);
            assertThat(deleted).isCompleted();
            long end = story.leader.member.store().log().endOffset();

            client.onDelivery =
                    delivery -> client.acknowledge(true, reply -> {}, new long[] {1, delivery.sequence(), 1});
            story.receive();
            story.sendAndWait(20, 10_000, true);

            for (SimulatedMember member : story.cluster.members) {
                story.cluster.runUntil(
                        "broker " + member.id + " deletes",
                        5_000,
                        () -> member.store().log().startOffset() > end);
            }
            story.end();
        });
    }
}

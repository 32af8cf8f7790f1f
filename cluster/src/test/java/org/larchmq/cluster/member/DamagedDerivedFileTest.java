package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;

/**
 * A running broker finds damage in its catalog when it copies the records into a new file, and in a queue page when it reads the
 * page. It goes on without an operator.
 */
class DamagedDerivedFileTest {
    private static final int MOST_CHECKPOINTS = 2_000;

    @Test
    void aFollowerRebuildsItsCatalog() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            damageAndGoOn(story, story.follower());
        });
    }

    @Test
    void aLeaderRebuildsItsCatalog() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            damageAndGoOn(story, story.leader.member);
        });
    }

    @Test
    void aLeaderRebuildsAQueuePageThatAConsumerNeeds() {
        BrokerSimulation.quietly(() -> {
            BrokerStory story = new BrokerStory();
            story.sendAndWait(300, 8, true);
            story.leader.advance(5_000);
            SimulatedMember member = story.leader.member;
            SimulatedDisk disk = member.machine.disk();
            disk.paths().stream().filter(path -> path.startsWith("queues/")).forEach(path -> disk.flipBit(path, 800));

            assertThatThrownBy(story::receive).isInstanceOf(LeaderOfClients.Lost.class);

            story.connect();
            story.sendAndWait(1, 8, true);
            story.end();
            if (story.leader.member != member) {
                story.cluster.moveLeader(story.leader.member, member.id);
                story.connect();
            }
            story.requireAllThatWasConfirmed();
        });
    }

    private static void damageAndGoOn(BrokerStory story, SimulatedMember member) {
        story.sendAndWait(150, 8, true); // each checkpoint has the rows of these
        story.leader.advance(5_000);
        SimulatedDisk disk = member.machine.disk();
        String catalog = disk.paths().stream()
                .filter(path -> path.endsWith(".catalog"))
                .findAny()
                .orElseThrow();
        disk.flipBit(catalog, 200);
        Life before = member.life();
        try {
            for (int i = 0; i < MOST_CHECKPOINTS && member.life() == before; i++) {
                story.sendAndWait(1, 8, true);
                story.leader.advance(1_000);
            }
        } catch (LeaderOfClients.Lost e) {
            story.connect();
        }
        story.end();
        assertThat(member.life()).as("the store was opened again").isNotSameAs(before);
        story.requireAllThatWasConfirmed();
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareFollowerTest {
    /** One of the two followers is the needed one. The idle times put the send at different distances from the leader's next look. */
    @ParameterizedTest
    @CsvSource({"0, 500", "0, 530", "0, 560", "1, 500", "1, 530", "1, 560"})
    void aSendIsConfirmedSoonAlthoughAFollowerHasJustFrozen(int follower, int idleMillis) {
        BrokerStory story = new BrokerStory();
        story.leader.advance(idleMillis);
        story.cluster.others(story.leader.member).get(follower).machine.pause(1_000);

        story.send(10, true);
        story.leader.advance(10);

        assertThat(story.confirmed).hasSize(1);
    }
}

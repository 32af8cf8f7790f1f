package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;

/** A replica loses its vote to another one only when that one can take it. */
class ReplacingTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    private final List<TestMember> followers = new ArrayList<>();
    private TestMember leader;

    @BeforeEach
    void startThree() {
        TestMember first = members.start(Options.first(), Extras.NONE);
        followers.add(first);
        for (int i = 0; i < 2; i++) followers.add(members.start(Options.joining(first), Extras.NONE));
        leader = TestMembers.settled(followers);
        followers.remove(leader);
    }

    private TestMember learner() {
        TestMember learner = members.start(Options.joining(leader), Extras.NONE);
        leader.awaitInStep(4);
        return learner;
    }

    private String replace(int follower, String next) {
        return "remove " + followers.get(follower).id() + " " + next;
    }

    @Test
    void aVoterCannotTakeASecondVote() {
        String voter = followers.get(1).id();
        assertThat(leader.decided(replace(0, voter))).startsWith("refused=").contains("is already a voter", "Remedy:");
        assertThat(leader.answer("remove " + leader.id() + " " + voter)).startsWith("refused=");
        assertThat(leader.answer("status")).contains("\treplicas=3", "answers=leader");
    }

    @Test
    void aNewReplicaThatIsAwayIsWaitedForUntilItIsRemoved() {
        TestMember learner = learner();
        String id = learner.id();
        learner.close();
        leader.awaitInStep(3);
        assertThat(leader.answer(replace(0, id))).startsWith("again=");
        assertThat(leader.answer("status")).contains("\treplicas=3");

        assertThat(leader.decided("remove " + id)).startsWith("done=");
        assertThat(leader.decided(replace(0, id))).startsWith("refused=").contains("was removed");
    }

    @Test
    void aReplacementCanBeRepeatedButNotForASecondVoter() {
        String id = learner().id();
        String command = replace(0, id);
        assertThat(leader.decided(command)).startsWith("done=");
        assertThat(leader.decided(replace(1, id))).startsWith("refused=");
        assertThat(leader.decided(command)).startsWith("done=");
        assertThat(leader.answer("status")).contains("\treplicas=3");
    }

    @Test
    void aMalformedIdDoesNotMeanAnyReplica() {
        for (String command : List.of(replace(0, "12"), "move 12")) {
            assertThat(leader.decided(command)).startsWith("refused=a replica id has 16");
        }
    }
}

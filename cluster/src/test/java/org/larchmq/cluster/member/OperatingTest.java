package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Options;

/** What operators do with the members of a cluster while it runs. */
class OperatingTest {
    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void stop() {
        for (TestMember member : members) member.close();
    }

    private void startThree() {
        members.add(TestMember.started(Options.first()));
        for (int i = 0; i < 2; i++) members.add(TestMember.started(Options.joining(members.get(0))));
        awaitAllInStep();
    }

    private void awaitAllInStep() {
        leader().awaitInStep(3);
    }

    private TestMember leader() {
        TestMember[] leader = new TestMember[1];
        TestMember.await("one leads", () -> {
            for (TestMember member : members) if (member.leads()) leader[0] = member;
            return leader[0] != null;
        });
        return leader[0];
    }

    private void move(TestMember from, TestMember to) {
        assertThat(from.decided("move " + to.id())).startsWith("done=");
        TestMember.await("the other one leads", to::leads);
        assertThat(from.leads()).isFalse();
    }

    @Test
    void leadershipMovesToAndFro() {
        startThree();
        for (int i = 0; i < 10; i++) {
            awaitAllInStep();
            move(members.get(i % 3), members.get((i + 1) % 3));
        }
    }

    /** The successor asks for the vote while the store of the old leader is being opened again. */
    @Test
    void leadershipMovesWhenTheOldLeadersVoteIsNeeded() {
        members.add(TestMember.started(Options.first()));
        members.add(TestMember.started(Options.joining(members.get(0))));
        for (int i = 0; i < 12; i++) {
            TestMember from = leader();
            TestMember to = members.get(1 - members.indexOf(from));
            from.awaitInStep(2, 2);
            assertThat(from.decided("move")).startsWith("done=");
            TestMember.await("it hands over", () -> !from.leads());
            assertThat(leader()).as("leader after move %d", i).isSameAs(to);
        }
    }

    @Test
    void aDrainedBrokerLeadsOnlyWhileNoOtherOneCan() throws Exception {
        startThree();
        TestMember drained = members.get(0);
        assertThat(drained.decided("drain")).startsWith("done=");
        TestMember.await("it hands over", () -> !drained.leads());
        awaitAllInStep();
        assertThat(leader().decided("move " + drained.id()))
                .startsWith("refused=")
                .contains("it is drained");

        assertThat(drained.decided("drain end")).startsWith("done=");
        TestMember.await(
                "it leads again", () -> leader().answer("move " + drained.id()).startsWith("done="));
        TestMember.await("it leads again", drained::leads);
    }

    @Test
    void aLeaderThatIsRemovedHandsOverFirst() throws Exception {
        startThree();
        String id = members.get(0).id();
        TestMember.await("it is removed", () -> leader().answer("remove " + id).startsWith("done="));
        assertThat(members.get(0).removal()).contains("was removed");
        assertThat(leader().answer("status")).contains("replicas=2").doesNotContain("role=replica\tstate=away");
    }

    @Test
    void aStopDuringAMoveIsInOrder() throws Exception {
        startThree();
        TestMember first = members.get(0);
        assertThat(first.decided("move")).startsWith("done=");
        first.stop();
        members.remove(first);
        assertThat(leader()).isNotSameAs(first);
    }
}

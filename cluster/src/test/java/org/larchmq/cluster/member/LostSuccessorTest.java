package org.larchmq.cluster.member;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;

/** The broker that is to lead dies in the middle of a planned move, and no majority is left. */
@Tag("slow")
class LostSuccessorTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    @Test
    void clientsAreNoLongerSentToASuccessorThatHasDied() {
        TestMember first = members.start(Options.first(), Extras.NONE);
        TestMember second = members.start(Options.joining(first), Extras.NONE);
        List<TestMember> both = List.of(first, second);
        TestMembers.settled(both);
        AtomicReference<Standing> told = new AtomicReference<>();
        TestMember.await("a move begins", () -> {
            TestMember leader = TestMembers.leaderOf(both);
            TestMember successor = leader == first ? second : first;
            return leader.answerThen("move", () -> {
                leader.whenSendingClientsOn(told::set);
                successor.close();
            });
        });
        TestMember.await("clients are told what is missing", () -> {
            Standing last = told.get();
            return last != null && last.leader() == null && last.missing().contains("2 of its 2 replicas are needed");
        });
    }
}

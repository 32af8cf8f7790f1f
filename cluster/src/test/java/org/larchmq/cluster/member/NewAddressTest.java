package org.larchmq.cluster.member;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;

/** Brokers are started again at other addresses, and have only their logs to find each other. */
@Tag("slow")
class NewAddressTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    @Test
    void allBrokersMoveToOtherAddressesOneAfterTheOther() {
        TestMember first = members.start(Options.first(), Extras.NONE);
        List<TestMember> running = new ArrayList<>(List.of(first, members.start(Options.joining(first), Extras.NONE)));
        TestMembers.settled(running);
        for (int i = 0; i < running.size(); i++) {
            running.get(i).close();
            running.set(
                    i, members.start(Options.first().on(running.get(i).options.disk(), 0), Extras.NONE));
            TestMembers.leaderOf(running).awaitLooks();
            TestMembers.settled(running);
        }
    }
}

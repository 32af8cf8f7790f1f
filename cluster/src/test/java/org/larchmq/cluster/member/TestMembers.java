package org.larchmq.cluster.member;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;

/** The members of one test; closing ends them. */
final class TestMembers implements AutoCloseable {
    private final List<TestMember> members = new ArrayList<>();

    TestMember begin(Options options, Extras extras) {
        members.add(new TestMember(options, extras));
        return members.get(members.size() - 1);
    }

    TestMember start(Options options, Extras extras) {
        TestMember member = begin(options, extras);
        member.awaitJoined();
        return member;
    }

    @Override
    public void close() {
        for (TestMember member : members) member.close();
    }
}

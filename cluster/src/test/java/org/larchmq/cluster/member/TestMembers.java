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

    /** Begins a broker with --shard and --bootstrap. */
    TestMember beginShard(String shard, Options options, Extras extras) {
        members.add(new TestMember(
                options, new Extras(extras.tls(), extras.reach(), extras.group(), extras.featureLevel(), true), shard));
        return members.get(members.size() - 1);
    }

    TestMember start(Options options, Extras extras) {
        TestMember member = begin(options, extras);
        member.awaitJoined();
        return member;
    }

    /** Waits until one of some members serves clients, and returns it. */
    static TestMember leaderOf(List<TestMember> running) {
        TestMember[] leader = new TestMember[1];
        TestMember.await("one leads", () -> {
            for (TestMember member : running) if (member.leads()) leader[0] = member;
            return leader[0] != null;
        });
        return leader[0];
    }

    /** Waits until all members vote and are in step, and no change of replicas is under way. Returns the leader. */
    static TestMember settled(List<TestMember> running) {
        TestMember[] leader = new TestMember[1];
        TestMember.await("all vote and are in step", () -> {
            leader[0] = leaderOf(running);
            String status = leader[0].answer("status");
            return status.contains("\treplicas=" + running.size())
                    && status.split("state=in step", -1).length == running.size() + 1
                    && leader[0].answer("upgrade").startsWith("done=");
        });
        return leader[0];
    }

    @Override
    public void close() {
        for (TestMember member : members) member.close();
    }
}

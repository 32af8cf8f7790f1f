package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;

class FeatureLevelTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    private TestMember restart(TestMember member, int level) throws Exception {
        member.stop();
        return members.start(member.options.on(member.options.disk(), member.port()), Extras.ofLevel(level));
    }

    /** Asks until the one that leads says something. */
    private static void awaitUpgrade(String answer, TestMember... brokers) {
        TestMember.await(
                answer,
                () -> Stream.of(brokers)
                        .anyMatch(broker -> broker.answer("upgrade").contains(answer)));
    }

    /** The first line of a status is about the cluster, and the others name what each broker could read. */
    private static void awaitLevelInLog(TestMember broker, int level) {
        String field = "featureLevel=" + level;
        TestMember.await(field, () -> broker.answer("status").split("\n")[0].contains(field));
    }

    @Test
    @Tag("slow")
    void aBrokerCanGoBackUntilTheLevelIsRaised() throws Exception {
        TestMember a = members.start(Options.first(), Extras.ofLevel(1));
        TestMember b = members.start(Options.joining(a), Extras.ofLevel(2));
        TestMember c = members.start(Options.joining(a), Extras.ofLevel(2));
        a.awaitInStep(3);
        awaitUpgrade("cannot read feature level 2", a, b, c);
        a.stop();
        awaitUpgrade("is unreachable", b, c);
        a = members.start(a.options.on(a.options.disk(), a.port()), Extras.ofLevel(2));
        c = restart(restart(c, 1), 2);
        awaitUpgrade("done=the feature level is 2", a, b, c);

        awaitLevelInLog(c, 2);
        String refusal = "has feature level 2, and";
        assertThat(members.begin(Options.joining(c), Extras.ofLevel(1)).refusal())
                .contains(refusal);
        c.stop();
        assertThat(members.begin(c.options, Extras.ofLevel(1)).refusal()).contains(refusal, "Remedy: install");
    }

    @Test
    void aShardNeedsTheUpgrade() throws Exception {
        TestMember main = restart(members.start(Options.first(), Extras.ofLevel(1)), 2);
        TestMembers.leaderOf(List.of(main));

        assertThat(members.beginShard("b", Options.joining(main), Extras.NONE).refusal())
                .contains("adding a shard needs feature level 2", "larchmq cluster upgrade");
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.cluster.status.StatusCodec;

/** One configuration file is copied to several hosts, so that their brokers advertise the same address. */
@Tag("slow")
class SharedAddressTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    private final TestMember first = members.start(Options.first(), Extras.NONE);

    private static Extras advertising(String toBrokers, String toClients) {
        return new Extras(
                null,
                new Reach(toBrokers, toClients, List.of()),
                Extras.NONE.group(),
                Extras.NONE.featureLevel(),
                null);
    }

    private static Extras copyOf(TestMember member) {
        return advertising(member.address(), "");
    }

    private Options seededByAlias() {
        return Options.first().seeds(List.of("localhost:" + first.port()));
    }

    private static void assertRefused(TestMember joiner, String setting, String address) throws Exception {
        assertThat(joiner.refusal()).contains(setting + " ", address, "Remedy");
        assertThat(Directory.isMember(joiner.options.disk())).isFalse();
    }

    @Test
    void aJoinerWithTheAddressOfItsSeedIsRefusedAndJoinsWithItsOwn() throws Exception {
        TestMember copy = members.begin(seededByAlias(), copyOf(first));
        assertRefused(copy, "cluster.advertise", first.address());
        copy.close();

        TestMembers.settled(List.of(first, members.start(copy.options, Extras.NONE)));
    }

    @Test
    void aJoinerThatTakesItsOnlySeedForItselfIsRefused() throws Exception {
        assertRefused(members.begin(Options.joining(first), copyOf(first)), "cluster.advertise", first.address());
    }

    @Test
    void aJoinerOrANewShardWithTheAddressOfAFollowerIsRefused() throws Exception {
        TestMember second = members.start(Options.joining(first), Extras.NONE);
        TestMembers.settled(List.of(first, second));

        assertRefused(members.begin(Options.joining(first), copyOf(second)), "cluster.advertise", second.address());
        assertRefused(
                members.beginShard("b", Options.joining(first), copyOf(second)), "cluster.advertise", second.address());
    }

    @Test
    void anotherNameForATakenAddressIsRefused() throws Exception {
        TestMember second = members.start(Options.joining(first), advertising("localhost", ""));
        TestMembers.settled(List.of(first, second));

        for (String alias : List.of("localhost:" + first.port(), "127.0.0.1:" + second.port())) {
            Extras copy = advertising(alias, "");
            try (TestMember joiner = members.begin(Options.joining(first), copy)) {
                assertRefused(joiner, "cluster.advertise", alias);
            }
            try (TestMember shard = members.beginShard("b", Options.joining(first), copy)) {
                assertRefused(shard, "cluster.advertise", alias);
            }
        }
    }

    @Test
    void membersWithTwoNamesForOneAddressAreReportedUntilThatIsCorrected() {
        TestMember second = members.start(Options.joining(first), Extras.NONE);
        TestMembers.settled(List.of(first, second));
        second.close();

        TestMember copy = members.start(second.options, advertising("localhost:" + first.port(), ""));
        TestMember.await("the report", () -> reportsConflict(first));

        copy.close();
        TestMembers.settled(List.of(first, members.start(second.options, Extras.NONE)));
        TestMember.await("the report ends", () -> !reportsConflict(first));
    }

    private static boolean reportsConflict(TestMember member) {
        return StatusCodec.decode(member.answer("status")).addressConflict().isPresent();
    }

    @Test
    void aJoinerAndANewShardMayShareTheClientAddressOfAnotherBroker() {
        Extras balanced = advertising("", first.card().clientAddress());

        TestMember leader = TestMembers.settled(List.of(first, members.start(Options.joining(first), balanced)));
        members.beginShard("b", Options.joining(first), balanced).awaitJoined();

        assertThat(StatusCodec.decode(leader.answer("status")).addressConflict())
                .isEmpty();
    }

    @Test
    void aCopyThatBootstrapsReportsTheClusterAtItsAdvertisedAddressUntilThatStops() {
        TestMember copy = members.start(Options.first(), copyOf(first));

        copy.awaitStatus("otherClusters=" + first.address());

        first.close();
        TestMember.await("the report ends", () -> !copy.answer("status").contains("otherClusters"));
    }

    @Test
    void brokersThatBothBootstrappedReportEachOtherUntilOneJoins() {
        TestMember alone = members.start(Options.first(), Extras.NONE);
        TestMembers.leaderOf(List.of(alone)).close();
        TestMember second = members.start(alone.options.seeds(List.of(first.address())), Extras.NONE);

        first.awaitStatus("otherClusters=" + second.address());
        second.awaitStatus("otherClusters=" + first.address());

        second.close();
        Options emptied = Options.joining(first).on(Options.first().disk(), second.port());
        TestMembers.settled(List.of(first, members.start(emptied, Extras.NONE)));
        TestMember.await("the report ends", () -> !first.answer("status").contains("otherClusters"));
    }

    @Test
    void aNewShardWithTheAddressOfMainIsRefused() throws Exception {
        for (Options options : List.of(seededByAlias(), Options.joining(first)))
            assertRefused(members.beginShard("b", options, copyOf(first)), "cluster.advertise", first.address());
    }

    @Test
    void anEmptyDiskJoinsAtTheAddressOfAStoppedVoterThatIsAlsoASeed() {
        TestMember second = members.start(Options.joining(first), Extras.NONE);
        TestMember third = members.start(Options.joining(first), Extras.NONE);
        TestMembers.settled(List.of(first, second, third));
        third.close();

        members.start(Options.joining(first, third).on(Options.first().disk(), third.port()), Extras.NONE);

        first.awaitStatus("role=learner");
        assertThat(StatusCodec.decode(first.answer("status")).addressConflict()).isEmpty();
    }

    @Test
    void membersThatShareAnAddressKeepWorkingAndAreReported() {
        TestMember second = members.start(seededByAlias(), Extras.NONE);
        TestMembers.settled(List.of(first, second));
        second.close();

        TestMember leader = TestMembers.settled(List.of(first, members.start(second.options, copyOf(first))));

        assertThat(StatusCodec.decode(leader.answer("status")).addressConflict())
                .isPresent();
    }
}

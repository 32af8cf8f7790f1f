package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.MemoryDisk;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.log.LogBackup;

/** The values in the log are the cluster's settings, whichever broker leads or is asked. */
class SettingsInLogTest {
    private static final long OLD_BYTES = 1 << 20, NEW_BYTES = 2 << 20;

    @AutoClose
    private final TestMembers members = new TestMembers();

    @AutoClose
    private final SaidInLog log = new SaidInLog();

    private final List<TestMember> running = new ArrayList<>();

    /** Starts so many voters. The first of {@link #running} leads, and is returned. */
    private TestMember start(int voters) {
        running.add(members.start(Options.first(), Extras.NONE));
        while (running.size() < voters) running.add(members.start(Options.joining(running.get(0)), Extras.NONE));
        TestMember leader = TestMembers.settled(running);
        running.remove(leader);
        running.add(0, leader);
        return leader;
    }

    private TestMember restart(int number, int replicas, long segmentBytes) throws Exception {
        TestMember old = running.get(number);
        old.stop();
        Options options = old.options.on(old.options.disk(), old.port()).of(replicas, segmentBytes, 0);
        running.set(number, members.start(options, Extras.NONE));
        TestMembers.settled(running);
        return running.get(number);
    }

    private static List<String> markedBy(TestMember asked) {
        return asked.answer("status")
                .lines()
                .filter(line -> line.contains("\totherSettings="))
                .map(line -> line.replaceAll("broker=(\\S+).*", "$1"))
                .toList();
    }

    private TestMember awaitSuccessorOf(TestMember leader) {
        return TestMembers.leaderOf(
                running.stream().filter(other -> other != leader).toList());
    }

    private void assertNobodyHandsOver() {
        TestMember leader = TestMembers.settled(running);
        long handOvers = log.count("Transferring leadership");
        leader.awaitLooks();
        assertThat(log.count("Transferring leadership")).isEqualTo(handOvers);
    }

    @Test
    @Tag("slow")
    void aLeaderThatDiffersSaysSoAndGivesWay() {
        start(3);
        running.forEach(member -> member.letAnyoneIn(false));
        log.await("The cluster has security.anonymous=false from now on");
        TestMember odd = TestMembers.settled(running);
        odd.letAnyoneIn(true);
        odd.awaitStatus("otherSettings=security.anonymous");
        assertThat(markedBy(odd)).containsExactly(odd.address());
        log.await("LMQ576 This broker has security.anonymous=true, and its cluster has security.anonymous=false");
        TestMember next = awaitSuccessorOf(odd);
        assertNobodyHandsOver();
        assertThat(next.decided("move " + odd.id())).startsWith("refused=").contains("security.anonymous");
    }

    @Test
    @Tag("slow")
    void aLeaderThatDemandsALoginDoesNotGiveWayToOneThatLetsAnyoneIn() {
        TestMember strict = start(3);
        strict.letAnyoneIn(false);
        log.await("LMQ576 This broker has security.anonymous=false");
        strict.awaitLooks();
        assertThat(log.count("Transferring leadership")).isZero();
    }

    @Test
    void aNewBrokerIsComparedWithTheLogAndNotWithItsSeed() throws Exception {
        start(2);
        TestMember odd = restart(1, 3, NEW_BYTES);
        members.start(Options.joining(odd), Extras.NONE);
        assertThat(members.begin(Options.joining(odd).of(3, NEW_BYTES, 0), Extras.NONE)
                        .refusal())
                .endsWith("start it with --set store.segmentSize=" + OLD_BYTES);
    }

    @Test
    @Tag("slow")
    void aRollingChangeEndsWhenTheLastVoterHasTheNewValue() throws Exception {
        TestMember last = start(3);
        restart(1, 3, NEW_BYTES);
        restart(2, 3, NEW_BYTES);
        assertThat(last.decided("drain")).startsWith("done=");
        TestMember next = awaitSuccessorOf(last);
        assertNobodyHandsOver();
        assertThat(markedBy(next)).hasSize(2).doesNotContain(last.address());

        last.stop();
        next.awaitLooks();
        assertThat(markedBy(next)).as("while a voter is away").hasSize(2);

        running.set(0, members.start(last.options.of(3, NEW_BYTES, 0), Extras.NONE));
        for (TestMember member : running)
            TestMember.await("all agree", () -> markedBy(member).isEmpty());
        assertThat(members.begin(Options.joining(next), Extras.NONE).refusal())
                .endsWith("start it with --set store.segmentSize=" + NEW_BYTES);
    }

    @Test
    void aLeaderGivesVotesByTheNumberOfReplicasInTheLog() throws Exception {
        TestMember first = start(2);
        TestMember odd = restart(1, 1, OLD_BYTES);
        first.decided("drain");
        awaitSuccessorOf(first);
        assertThat(odd.answer("status")).contains("\twanted=3");
        members.start(Options.joining(odd), Extras.NONE);
        odd.awaitStatus("\treplicas=3");
    }

    @Test
    @Tag("slow")
    void aVoterIsNotReplacedWhileThereAreTooMany() throws Exception {
        start(2);
        restart(1, 1, OLD_BYTES);
        restart(0, 1, OLD_BYTES).awaitStatus("\twanted=1");
        TestMember leader = TestMembers.settled(running);
        TestMember learner = members.start(Options.joining(leader).of(1, OLD_BYTES, 0), Extras.NONE);
        assertThat(leader.answer("remove " + leader.id() + " " + learner.id()))
                .startsWith("refused=")
                .contains("cluster.replicas is 1");
    }

    @Test
    @Tag("slow")
    void theOnlyVoterChangesASettingByItself() throws Exception {
        start(1);
        TestMember only = restart(0, 3, NEW_BYTES);
        log.await("The cluster has store.segmentSize=" + NEW_BYTES + " from now on");
        assertThat(markedBy(only)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aRestoredBackupHasTheSettingsOfItsFirstBroker() {
        TestMember original = start(2);
        Disk copy = new MemoryDisk(1L << 30);
        copy.createDirectories("commitlog");
        try (LogBackup backup = new LogBackup(original.options.disk(), "commitlog")) {
            TestMember.await("it says what is committed", backup::isReady);
            backup.copyTo(copy, ReadPace.NONE);
        }
        TestMember restored = members.start(Options.first().on(copy, 0).of(5, OLD_BYTES, 0), Extras.NONE);
        members.start(Options.joining(restored).of(5, OLD_BYTES, 0), Extras.NONE);
        restored.awaitInStep(2, 2);
        assertThat(log.count("LMQ576")).isZero();
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.MemoryDisk;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.log.LogBackup;

/** What operators may get wrong is answered with a sentence that names the remedy. */
@Tag("slow")
class BadInputTest {
    private final SaidInLog log = new SaidInLog();
    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void stop() {
        for (TestMember member : members) member.close();
        log.close();
    }

    private TestMember start(Options options) {
        TestMember member = TestMember.started(options);
        members.add(member);
        return member;
    }

    private TestMember first() {
        TestMember first = start(Options.first());
        TestMember.await("it leads", first::leads);
        return first;
    }

    private String refusal(Options options) throws Exception {
        TestMember member = new TestMember(options);
        members.add(member);
        return member.refusal();
    }

    private TestMember[] three() {
        TestMember first = first();
        TestMember second = start(Options.joining(first));
        TestMember third = start(Options.joining(first));
        first.awaitInStep(3);
        return new TestMember[] {first, second, third};
    }

    // ---- what a start is given

    @ParameterizedTest
    @CsvSource({"2", "4", "0", "7"})
    void onlyOneThreeOrFiveReplicasAreTaken(int replicas) {
        assertThatThrownBy(() -> new ClusterSettings("shop", true, List.of(), 0, replicas, 8))
                .hasMessageContaining("must be 1, 3 or 5, is " + replicas);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\tb", "a\nb", "a\0", "a\033[2J", "", "  "})
    void aNameHasNoControlCharacters(String name) {
        assertThatThrownBy(() -> new ClusterSettings(name, true, List.of(), 0, 3, 8))
                .hasMessageStartingWith("cluster.name must have");
    }

    // ---- seeds

    @Test
    void aSeedThatIsNotThereIsWaitedFor() {
        TestMember waiting = new TestMember(Options.first().seeds(List.of("127.0.0.1:1")));
        members.add(waiting);
        waiting.hurryUntil("it says so", () -> log.count("LMQ507") > 0);
        log.await("No broker of cluster 'shop' answers at 127.0.0.1:1", "check --seed");
    }

    @Test
    void anotherProgramIsNoSeed() throws Exception {
        try (ServerSocket web = new ServerSocket(0)) {
            Thread server = new Thread(() -> answerAsAWebServer(web));
            server.start();
            String address = "127.0.0.1:" + web.getLocalPort();
            assertThat(refusal(Options.first().seeds(List.of(address))))
                    .contains("what listens at " + address + " is not the port that a LarchMQ broker has")
                    .contains("Give the address");
        }
    }

    private static void answerAsAWebServer(ServerSocket web) {
        try (Socket client = web.accept()) {
            client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            client.getInputStream().readAllBytes();
        } catch (java.io.IOException e) {
            assertThat(web.isClosed()).isTrue(); // the test is over
        }
    }

    // ---- who belongs together

    @Test
    void aBrokerOfAnotherNameIsRefused() throws Exception {
        assertThat(refusal(Options.joining(first()).named("bank")))
                .contains("belongs to cluster 'shop'", "to cluster 'bank'", "Remedy: give all brokers");
    }

    @Test
    void twoClustersOfOneNameStayApart() throws Exception {
        TestMember other = first();
        other.stop();
        start(other.options.seeds(List.of(first().address())));
        log.await("two clusters that are both called 'shop'", "Remedy: delete no data directory");
        assertThat(log.count("rejects this broker")).isEqualTo(1);
    }

    @Test
    void aNewBrokerWithOtherSettingsIsRefused() throws Exception {
        TestMember first = first();
        assertThat(refusal(Options.joining(first).of(3, 2 << 20, 0)))
                .contains("store.segmentSize=2097152. Remedy: start it with --set store.segmentSize=1048576");
        assertThat(refusal(Options.joining(first).of(5, 1 << 20, 0)))
                .contains("cluster.replicas=5. Remedy: start it with --set cluster.replicas=3");
    }

    @Test
    void aMemberMayChangeASettingAndIsReminded() throws Exception {
        TestMember[] three = three();
        three[1].stop();
        start(three[1].options.of(3, 2 << 20, 0));
        log.await("store.segmentSize=2097152", "give all brokers of the cluster the same settings");
        three[0].awaitStatus("replicas=3");
        three[0].awaitStatus("\totherSettings=store.segmentSize");
    }

    @Test
    void anonymousLoginsThatAReloadChangesOnOneBrokerAreReportedEachTime() {
        TestMember first = first();
        TestMember second = start(Options.joining(first));
        first.awaitInStep(2, 2);
        for (int time = 1; time <= 2; time++) {
            long times = time;
            second.letAnyoneIn(false);
            first.awaitStatus("\totherSettings=security.anonymous");
            second.awaitStatus("\totherSettings=security.anonymous");
            TestMember.await(
                    "both say so",
                    () -> log.count(second.address() + " has security.anonymous=false, and this one") == times
                            && log.count(first.address() + " has security.anonymous=true, and this one") == times);
            second.letAnyoneIn(true);
            TestMember.await("they agree", () -> !first.answer("status").contains("otherSettings"));
        }
    }

    @Test
    void aNewBrokerThatLetsAnyoneInIsRefusedByAClusterThatDoesNot() throws Exception {
        TestMember first = first();
        first.letAnyoneIn(false);
        log.await("The cluster has security.anonymous=false from now on");
        assertThat(refusal(Options.joining(first))).endsWith("start it with --set security.anonymous=false");
    }

    @ParameterizedTest
    @CsvSource({"60_000, ahead of", "-60_000, behind"})
    void aNewBrokerWithAWrongClockIsRefused(String aheadMillis, String how) throws Exception {
        long millis = Long.parseLong(aheadMillis.replace("_", ""));
        TestMember wrong = new TestMember(Options.joining(first()).of(3, 1 << 20, millis));
        members.add(wrong);
        wrong.hurryUntil("it is sure", wrong::hasJoinedOrFailed);
        assertThat(wrong.refusal())
                .contains(
                        "the clock of this machine is ", " ms " + how + " that of the broker at ", "synchronise both");
    }

    @Test
    void aBrokerWhoseClockIsWrongLetsAnotherOneLead() throws Exception {
        TestMember[] three = three();
        three[1].stop();
        TestMember wrong = start(three[1].options.of(3, 1 << 20, 3_000));
        wrong.hurryUntil("it is sure", () -> log.count("LMQ506") > 0);
        log.await("Clock skew to most other brokers exceeds 500 ms", "Remedy: synchronise the clocks");
        three[0].awaitInStep(3);
        assertThat(three[0].decided("move " + wrong.id()))
                .startsWith("refused=")
                .contains("its clock is skewed");
    }

    // ---- replicas that are gone

    @Test
    void aRemovedBrokerStopsAndCannotComeBack() throws Exception {
        TestMember[] three = three();
        String id = three[1].id();
        TestMember.await("removed", () -> three[0].answer("remove " + id).startsWith("done="));
        assertThat(three[1].removal())
                .contains("was removed from cluster 'shop'", "start it with an empty data directory");
        three[1].stop();
        assertThat(refusal(three[1].options.seeds(List.of(three[0].address()))))
                .contains("was removed from cluster 'shop'");
        three[0].awaitStatus("replicas=2");
    }

    @Test
    void aBrokerThatWasRemovedWhileItWasAwayIsTold() throws Exception {
        TestMember[] three = three();
        String id = three[1].id();
        three[1].close();
        TestMember.await("removed", () -> three[0].answer("remove " + id).startsWith("done="));
        TestMember back = start(three[1].options.seeds(List.of(three[0].address())));
        assertThat(back.removal()).contains("was removed from cluster 'shop'", "Remedy:");
    }

    @Test
    void anEmptiedDirectoryIsANewReplicaUntilAnOperatorSaysMore() throws Exception {
        TestMember[] three = three();
        String old = three[1].id();
        three[1].close();
        Options emptied = Options.joining(three[0]).on(new MemoryDisk(1L << 30), three[1].port());
        TestMember anew = start(emptied);
        log.await("has an empty data directory now", "larchmq cluster replace " + old + " " + anew.id());
        three[0].awaitStatus("\trole=replica\tstate=away\tid=" + old);
        TestMember.await(
                "removed",
                () -> three[0].answer("remove " + old + " " + anew.id()).startsWith("done="));
        three[0].awaitStatus("replicas=3");
        assertThat(three[0].answer("status")).contains(anew.id()).doesNotContain(old);
    }

    @Test
    void aRemovalThatWouldCostTheMajorityIsRefused() throws Exception {
        TestMember[] three = three();
        String second = three[1].id();
        three[2].close();
        three[0].awaitInStep(2);
        assertThat(three[0].decided("remove " + second))
                .startsWith("refused=")
                .contains("would lose its quorum: 2 of the 2 others would be needed, and 1 in sync. Remedy:");
    }

    /** What is left of its log says that it is the only voter. */
    @Test
    void theFirstBrokerDoesNotLeadAloneWhenDamageHasCostItTheNamesOfTheOthers() {
        TestMember first = first();
        long aloneUpTo = Long.parseLong(first.answer("status").replaceAll("(?s).*logEnd=(\\d+).*", "$1"));
        TestMember second = start(Options.joining(first));
        first.awaitStatus("replicas=2");
        first.decided("upgrade"); // is answered when the change of voters is committed
        first.close();
        second.close();
        Disk disk = first.options.disk();
        for (String name : disk.list("catalog")) disk.delete("catalog/" + name);
        try (DiskFile segment = disk.open("commitlog/00000000000000000000.log", false)) {
            segment.write(ByteBuffer.allocate(16), aloneUpTo);
        }

        TestMember damaged = start(first.options.on(disk, first.port()));
        damaged.hurryUntil(
                "it decides",
                () -> damaged.leads() || log.count("has lost the part of its log that names the replicas") > 0);
        assertThat(damaged.leads()).isFalse();
        TestMember whole = start(second.options);
        TestMember.await("the other one leads", whole::leads);
    }

    // ---- commands

    @Test
    void aCommandThatIsNotKnownIsRefused() throws Exception {
        TestMember first = first();
        assertThat(first.answer("fly")).startsWith("refused=this broker does not know the command 'fly'");
        assertThat(first.decided("remove 12")).startsWith("refused=a replica id has 16");
        assertThat(first.decided("move")).startsWith("refused=no other replica is in sync");
        assertThat(first.answer("")).startsWith("refused=");
    }

    @Test
    void aRestoredBackupDoesNotRemoveTheBrokersThatStillRun() {
        TestMember[] three = three();
        three[0].decided("upgrade"); // is answered when the change of voters is committed
        Disk copy = new MemoryDisk(1L << 30);
        copy.createDirectories("commitlog");
        try (LogBackup backup = new LogBackup(three[0].options.disk(), "commitlog")) {
            TestMember.await("it says what is committed", backup::isReady);
            backup.copyTo(copy, ReadPace.NONE);
        }
        three[2].close();
        try (SaidInLog log = new SaidInLog()) {
            TestMember restored = start(Options.first().on(copy, three[2].port()));
            TestMember.await("it leads", restored::leads);
            TestMember.await("the others have met it", () -> log.count("LMQ515") > 0 || isRemoved(three[0]));
        }
        assertThat(isRemoved(three[0]) || isRemoved(three[1])).isFalse();
    }

    private static boolean isRemoved(TestMember member) {
        return member.options.disk().exists("cluster/removed");
    }
}

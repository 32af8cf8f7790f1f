package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.disk.QuorumFile;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.MemoryDisk;

/**
 * A broker has confirmed messages after its data directory was copied, and was stopped then. The third broker lacks those
 * messages and is stopped, too. Only the witness still runs, so nobody leads.
 */
@Tag("slow")
class OlderCopyTest {
    @AutoClose
    private final TestMembers members = new TestMembers();

    private TestMember witness;
    private Disk ofThird;
    private Disk current;
    private Disk olderCopy;

    @BeforeEach
    void confirmAfterACopy() {
        List<TestMember> running = new ArrayList<>(List.of(members.start(Options.first(), Extras.NONE)));
        for (int i = 0; i < 2; i++) running.add(members.start(Options.joining(running.get(0)), Extras.NONE));
        TestMember copied = running.remove((running.indexOf(TestMembers.settled(running)) + 1) % 3);
        copied.awaitStatus("\treplicas=3");
        copied.close();
        current = copied.options.disk();
        olderCopy = copyOf(current);
        TestMember again = members.start(Options.joining(running.get(0)).on(current, 0), Extras.NONE);
        TestMember leader = TestMembers.settled(List.of(running.get(0), running.get(1), again));
        TestMember third = running.remove(running.get(1) == leader ? 0 : 1);
        third.close();
        ofThird = third.options.disk();
        witness = running.get(0);
        commitTwoMessages(List.of(witness, again));

        again.answer("drain"); // only to see that the witness has heard its latest word
        witness.awaitStatus("drained=true");
        again.close();
        witness.awaitLooks();
        witness.skipSeconds(10);
        witness.awaitStatus("has no leader");
    }

    /** The second one tells the follower that the first one is committed. */
    private static void commitTwoMessages(List<TestMember> running) {
        for (int i = 0; i < 2; i++) {
            TestMember leader = TestMembers.leaderOf(running);
            long before = number(leader, "logEnd");
            leader.send(true);
            TestMember.await("the message is in the log", () -> number(leader, "logEnd") > before);
            long end = number(leader, "logEnd");
            TestMember.await("it is committed", () -> number(leader, "committed") >= end);
        }
    }

    private static long number(TestMember member, String name) {
        return Long.parseLong(member.answer("status").replaceAll("(?s).*\t" + name + "=(\\d+).*", "$1"));
    }

    private static Disk copyOf(Disk disk) {
        Disk copy = new MemoryDisk(disk.totalBytes());
        for (String directory : List.of("cluster", "commitlog", "catalog", "queues")) {
            copy.createDirectories(directory);
            for (String name : disk.list(directory)) {
                try (DiskFile from = disk.open(directory + "/" + name, false);
                        DiskFile to = copy.open(directory + "/" + name, true)) {
                    ByteBuffer bytes = ByteBuffer.allocate((int) from.size());
                    from.read(bytes, 0);
                    to.write(bytes.rewind(), 0);
                }
            }
        }
        return copy;
    }

    private TestMember startOn(Disk disk) {
        return members.start(Options.joining(witness).on(disk, 0), Extras.NONE);
    }

    private boolean countsAfterItHasHeardTheWitness(Disk disk) {
        TestMember started = startOn(disk);
        String heard = "(?s).*broker=\\Q" + witness.address() + "\\E\t[^\n]*\tdrained=.*";
        TestMember.await(
                "it has heard the witness", () -> started.answer("status").matches(heard));
        started.close();
        return !QuorumFile.open(disk, "cluster").read().repairing();
    }

    @Test
    void aBrokerOnTheCopyDoesNotCountUntilItHasCaughtUp() {
        try (SaidInLog log = new SaidInLog()) {
            assertThat(countsAfterItHasHeardTheWitness(olderCopy)).isFalse();
            assertThat(log.count("LMQ523")).isEqualTo(1);
        }
        TestMembers.settled(List.of(witness, startOn(ofThird), startOn(olderCopy)))
                .awaitMessage();
    }

    @Test
    void aBrokerOnItsOwnDirectoryCounts() {
        assertThat(countsAfterItHasHeardTheWitness(current)).isTrue();
    }
}

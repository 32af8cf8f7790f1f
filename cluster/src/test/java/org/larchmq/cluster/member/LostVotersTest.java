package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.EntryKinds;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;

/** Damage has taken the entry that added the second broker from both logs. Only the quorum files remember it. */
@Tag("slow")
class LostVotersTest {
    private static final Extras THIS_VERSION = Extras.ofLevel(EntryKinds.featureLevel());

    @AutoClose
    private final TestMembers members = new TestMembers();

    private TestMember first;
    private TestMember second;

    @BeforeEach
    void loseTheChangeEverywhere() {
        first = members.start(Options.first(), THIS_VERSION);
        first.send(true);
        long aloneUpTo = Long.parseLong(first.answer("status").replaceAll("(?s).*logEnd=(\\d+).*", "$1"));
        second = members.start(Options.joining(first), THIS_VERSION);
        TestMembers.settled(List.of(first, second));
        for (TestMember member : List.of(first, second)) member.close();
        for (TestMember member : List.of(first, second)) {
            Disk disk = member.options.disk();
            for (String name : disk.list("catalog")) disk.delete("catalog/" + name);
            try (DiskFile segment = disk.open("commitlog/00000000000000000000.log", false)) {
                segment.write(ByteBuffer.allocate(16), aloneUpTo);
            }
        }
    }

    private TestMember start(TestMember stopped, TestMember... seeds) {
        return members.start(Options.joining(seeds).on(stopped.options.disk(), 0), THIS_VERSION);
    }

    private TestMember recover(TestMember stopped) {
        try (Survivor survivor = new Survivor(stopped.settings, stopped.options.disk())) {
            assertThat(survivor.look().isIncomplete()).isTrue();
            survivor.makeCluster();
        }
        TestMember recovered = start(stopped);
        recovered.awaitMessage();
        return recovered;
    }

    @Test
    void bothBrokersNameTheRemedyAndItWorks() {
        TestMember one = start(first);
        TestMember other = start(second, one);
        for (TestMember member : List.of(one, other)) {
            member.awaitStatus("has lost the part of its log that names the replicas");
            assertThat(member.answer("status")).contains("larchmq cluster recover");
        }
        for (TestMember member : List.of(one, other)) member.close();
        TestMember recovered = recover(first);
        TestMembers.settled(List.of(recovered, members.start(Options.joining(recovered), THIS_VERSION)));
    }

    @Test
    void theBrokerThatTheRecoveredLogDoesNotNameIsToldWhyItIsRefused() {
        TestMember recovered = recover(first);
        try (SaidInLog log = new SaidInLog()) {
            start(second, recovered);
            log.await("LMQ515", "larchmq cluster recover", "move its data aside");
        }
    }

    @Test
    void theBrokerThatTheRecoveredLogNamesIsRemoved() throws Exception {
        assertThat(start(first, recover(second)).removal()).contains("was removed");
    }

    @Test
    void aRecoveredBrokerThatItsLogDidNotNameIsKnownByItsAddress() {
        TestMember recovered = recover(second);
        TestMember joined = members.start(Options.joining(recovered), THIS_VERSION);
        TestMembers.settled(List.of(recovered, joined));
        recovered.close();
        joined.close();
        start(joined).awaitStatus("broker=" + recovered.address() + "\trole=replica\tstate=away");
    }
}

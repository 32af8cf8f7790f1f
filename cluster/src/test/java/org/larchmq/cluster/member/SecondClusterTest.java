package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.cluster.group.GroupSettings;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.StatusCodec;
import org.larchmq.message.ByteWriter;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** A first broker that has lost its disk is still started with --bootstrap, and asks its seeds before it makes a cluster. */
class SecondClusterTest {
    private static final int ANSWER_FRAME = 6, PATIENCE_MILLIS = 20_000;

    @AutoClose
    private final TestMembers members = new TestMembers();

    @AutoClose
    private final SaidInLog log = new SaidInLog();

    private static Extras bootstrapping(TlsFiles tls) {
        return new Extras(tls, Reach.DEFAULT, GroupSettings.DEFAULT, FeatureLevel.LATEST, true);
    }

    @Test
    @Tag("slow")
    void aSeedMayHaveANameThatItsCertificateLacks(@TempDir Path directory) throws IOException {
        TlsFiles tls = SelfSigned.write(directory, List.of("127.0.0.1"), 1);
        TestMember running = members.start(Options.first(), Extras.of(tls));
        members.start(Options.first().seeds(List.of("localhost:" + running.port())), bootstrapping(tls));
        assertThat(log.count("LMQ508")).isEqualTo(1);
    }

    @Test
    void aSeedThatTakesTheConnectionAndDoesNotAnswerIsAskedAgain() throws IOException {
        try (ServerSocket seed = listening()) {
            beginWith(seed);
            seed.accept().close();
            try (Socket asking = seed.accept()) {
                DataInputStream question = new DataInputStream(asking.getInputStream());
                question.readNBytes(question.readInt());
                ByteWriter answer = new ByteWriter(64);
                answer.putInt(0).putByte(ANSWER_FRAME).putString("cluster=shop\tjoined=true");
                answer.patchInt(0, answer.size() - Integer.BYTES);
                asking.getOutputStream().write(answer.array(), 0, answer.size());
                seed.accept().close(); // it does not name its shard
                log.await("LMQ508");
            }
        }
    }

    @Test
    void aSeedThatNeverAnswersIsNamedWhenTheClusterIsMade() throws IOException {
        try (ServerSocket seed = listening()) {
            TestMember first = beginWith(seed);
            for (int asked = 0; asked < 3; asked++) seed.accept().close();
            first.awaitJoined();
            assertThat(log.count("LMQ575")).isEqualTo(1);
        }
    }

    @Test
    @Tag("slow")
    void aLeftoverFlagIsReportedAndAWipedBrokerStopsOnMeetingItsCluster() throws Exception {
        TestMember a = members.start(Options.first(), Extras.NONE);
        TestMember b = members.start(Options.joining(a), Extras.NONE);
        TestMember c = members.start(Options.joining(a), Extras.NONE);
        TestMembers.settled(List.of(a, b, c));
        a.stop();
        members.start(a.options.on(a.options.disk(), a.port()), bootstrapping(null))
                .close();
        assertThat(log.count("LMQ508")).isEqualTo(1);

        TestMember wiped = members.start(a.options.on(Options.first().disk(), a.port()), bootstrapping(null));

        assertThatThrownBy(wiped::removal).hasMessageContaining("a second cluster named 'shop'");
        TestMembers.leaderOf(List.of(b, c));
        assertThat(log.count("LMQ525")).isEqualTo(1);

        // its messages can be rescued on another port, while its old address belongs to the cluster again
        wiped.close();
        members.start(Options.joining(b).on(Options.first().disk(), a.port()), Extras.NONE);
        TestMember rescued = members.start(wiped.options.on(wiped.options.disk(), 0), Extras.NONE);
        TestMembers.leaderOf(List.of(rescued)).awaitLooks();
        assertThat(log.count("LMQ525")).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void afterTheLossOfTwoDisksTheStatusNamesRecover() {
        TestMember a = members.start(Options.first(), Extras.NONE);
        TestMember b = members.start(Options.joining(a), Extras.NONE);
        TestMember c = members.start(Options.joining(a), Extras.NONE);
        TestMembers.settled(List.of(a, b, c));
        b.close();
        c.close();
        a.hurryUntil("it names recover", () -> a.answer("status").contains("larchmq cluster recover"));

        members.begin(b.options.on(Options.first().disk(), b.port()), Extras.NONE);

        a.awaitStatus(b.address() + " came back with an empty data directory");
        assertThat(a.answer("status"))
                .contains("cluster recover", "cluster replace")
                .doesNotContain("Start the others");
    }

    /** Voters are written ID@ADDRESS, the reporting broker first. */
    @ParameterizedTest
    @CsvSource({
        "wiped disk, 4@a, 2@b 1@a 3@c, '', true",
        "two wiped disks, 4@a 5@b, 3@c 1@a 2@b, '', true",
        "wiped at a new address, 4@d, 2@b 1@a 3@c, b, true",
        "the established cluster, 2@b 1@a 3@c, 4@a, a, false",
        "recovered, 5@b 1@a, 3@c 1@a 2@b, '', false",
        "restored, 4@a 5@b 6@d, 3@c 1@a 2@b, '', false",
        "restored elsewhere, 4@d, 3@c 1@a 2@b, '', false"
    })
    void onlyTheAccidentalClusterYields(String story, String own, String other, String otherLeader, boolean yields) {
        assertThat(DuplicateClusterDetector.isDuplicate(status(own, ""), status(other, otherLeader)))
                .as(story)
                .isEqualTo(yields);
    }

    private static ClusterStatus status(String voters, String leader) {
        return StatusCodec.decode("cluster=shop\tleader=" + leader + "\treplicas=" + voters.split(" ").length
                + voters.replaceAll("(\\d)@(\\w) ?", "\nbroker=$2\trole=replica\tid=$1"));
    }

    private static ServerSocket listening() throws IOException {
        ServerSocket seed = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        seed.setSoTimeout(PATIENCE_MILLIS);
        return seed;
    }

    private TestMember beginWith(ServerSocket seed) {
        return members.begin(Options.first().seeds(List.of("127.0.0.1:" + seed.getLocalPort())), bootstrapping(null));
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.cluster.group.GroupSettings;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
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

    private static ServerSocket listening() throws IOException {
        ServerSocket seed = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        seed.setSoTimeout(PATIENCE_MILLIS);
        return seed;
    }

    private TestMember beginWith(ServerSocket seed) {
        return members.begin(Options.first().seeds(List.of("127.0.0.1:" + seed.getLocalPort())), bootstrapping(null));
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.cluster.link.Question;
import org.larchmq.cluster.member.TestMember.Extras;
import org.larchmq.cluster.member.TestMember.Options;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** Who gets in when the brokers have certificates. Brokers and the client are trusted, the stranger is not. */
@Tag("slow")
class MutualTlsTest {
    private static TlsFiles one, two, client, stranger;

    @AutoClose
    private final TestMembers members = new TestMembers();

    @AutoClose
    private final SaidInLog log = new SaidInLog();

    @BeforeAll
    static void makeCertificates(@TempDir Path directory) throws IOException {
        one = certificate(directory, "one.brokers.test");
        two = certificate(directory, "two.brokers.test");
        client = certificate(directory, "shop.clients.test");
        stranger = certificate(directory, "three.brokers.test");
        StringBuilder trusted = new StringBuilder();
        for (TlsFiles files : List.of(one, two, client)) trusted.append(Files.readString(files.certificate()));
        Files.writeString(one.trust(), trusted);
    }

    private static TlsFiles certificate(Path directory, String name) throws IOException {
        TlsFiles made = SelfSigned.write(directory.resolve(name), List.of(name, "127.0.0.1"), 1);
        return TlsFiles.of(made.certificate(), made.key(), directory.resolve("trust.pem"));
    }

    private static Extras with(TlsFiles files) {
        return Extras.of(files, "*.brokers.test");
    }

    @Test
    void membersReplicateAndTakeCommands() throws IOException {
        TestMember first = members.start(Options.first(), with(one));
        members.start(Options.joining(first), with(two));
        first.awaitStatus("replicas=2");
        assertThat(Question.ask(first.address(), "status", two)).contains("clients=tls://127.0.0.1:" + first.tlsPort);
    }

    @Test
    void aClientsCertificateNeitherJoinsNorCommands() {
        TestMember first = members.start(Options.first(), with(one));
        assertThatThrownBy(() -> Question.ask(first.address(), "drain", client)).isInstanceOf(IOException.class);
        log.await("is not accepted as a member", "shop.clients.test", "cluster.members");
        assertThatThrownBy(members.begin(Options.joining(first), with(client))::awaitJoined)
                .hasMessageContaining("does not accept the certificate");
        assertThat(first.answer("status")).doesNotContain("drained=true", "learner");
    }

    @Test
    void aCommandNeedsATrustedCertificate() {
        TestMember first = members.start(Options.first(), with(one));
        for (TlsFiles files : List.of(stranger, TlsFiles.of(null, null, one.trust()))) {
            assertThatThrownBy(() -> Question.ask(first.address(), "drain", files))
                    .isInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> Question.ask(first.address(), "drain", null)).hasMessageContaining("speak TLS only");
        assertThat(first.answer("status")).contains("drained=false");
    }

    @Test
    void withoutAListOnlyTheSameNamesAreMembers() throws Exception {
        TestMember first = members.start(Options.first(), Extras.of(one));
        members.start(Options.joining(first), Extras.of(one));
        assertThat(members.begin(Options.joining(first), Extras.of(two)).refusal())
                .contains("is not accepted as a member", "one.brokers.test");
    }

    @Test
    void brokersWithAndWithoutTlsAreToldSo() throws Exception {
        TestMember encrypted = members.start(Options.first(), with(one));
        assertThat(members.begin(Options.joining(encrypted), Extras.NONE).refusal())
                .contains("speak TLS only");
        TestMember plain = members.start(Options.first(), Extras.NONE);
        assertThat(members.begin(Options.joining(plain), with(one)).refusal()).contains("speaks no TLS");
    }

    @Test
    void strangersDoNotDisplaceMembers() throws IOException {
        TestMember first = members.start(Options.first(), with(one));
        members.start(Options.joining(first), with(two));
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) strangers.add(new Socket("127.0.0.1", first.port()));
            assertThat(Question.ask(first.address(), "status", one).lines()).hasSize(3);
            assertThat(log.count("LMQ513")).isZero();
        } finally {
            for (Socket socket : strangers) socket.close();
        }
    }

    @Test
    void onlyAMembersCertificateAddsAShard() throws Exception {
        TestMember main = members.start(Options.first(), with(one));
        TestMember shard = members.beginShard("b", Options.joining(main), with(two));
        assertThat(members.beginShard("c", Options.joining(main), with(client)).refusal())
                .contains("does not accept the certificate");
        assertThat(members.beginShard("c", Options.joining(main), Extras.NONE).refusal())
                .contains("speak TLS only");

        main.awaitLeaderOf("b", shard);
        shard.awaitLeaderOf("main", main);
    }
}

package org.larchmq.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.tls.Password;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.Tls;
import org.larchmq.tls.TlsFiles;

@Tag("slow")
class CertificateRenewalTest {
    @TempDir
    private Path directory;

    private void install(TlsFiles identity, TlsFiles... trusted) throws IOException {
        Files.writeString(
                directory.resolve("own"), Files.readString(identity.certificate()) + Files.readString(identity.key()));
        StringBuilder bundle = new StringBuilder();
        for (TlsFiles each : trusted) bundle.append(Files.readString(each.certificate()));
        Files.writeString(directory.resolve("trust"), bundle);
    }

    @Test
    void aRenewalIsLoadedOnlyIfTheOtherBrokersWouldAcceptIt() throws Exception {
        TlsFiles old = SelfSigned.write(directory.resolve("old"), List.of("a.test"), 1);
        TlsFiles next = SelfSigned.write(directory.resolve("next"), List.of("a.test"), 1);
        String password = UUID.randomUUID().toString();
        Password inFile = Password.inFile(Files.writeString(directory.resolve("password"), password));
        install(old, old);
        MutualTls tls = new MutualTls(
                new TlsFiles(directory.resolve("own"), null, inFile, directory.resolve("trust"), Password.NONE),
                List.of());
        SSLContext before = tls.context();

        for (TlsFiles[] files : new TlsFiles[][] {{next, old}, {next, next}, {old, next}}) {
            install(files[0], files[1]);
            assertThatThrownBy(tls::reload).hasMessageContaining("first add it to tls.trust");
        }
        install(old, old);
        installServerOnlyCertificate(password);
        assertThatThrownBy(tls::reload).hasMessageContaining("clientAuth");
        tls.requireName("a.test");
        assertThatThrownBy(tls::reload).hasMessageContaining("not valid for a.test");
        assertThat(tls.context()).isSameAs(before);

        install(old, old, next);
        tls.reload();
        install(next, old, next);
        tls.reload();
        install(next, next);
        tls.reload();
        assertThat(tls.context()).isNotSameAs(before);
    }

    @Test
    void eachRemedyReunitesBrokersThatStartedWithDifferentFiles() throws Exception {
        TlsFiles old = SelfSigned.write(directory.resolve("old"), List.of("a.test"), 1);
        TlsFiles next = SelfSigned.write(directory.resolve("next"), List.of("a.test"), 1);
        install(old, old);
        MutualTls running = start();
        install(next, next);
        MutualTls restarted = start();
        assertThat(canLink(running, restarted)).isFalse();
        assertThatThrownBy(running::reload).hasMessageContaining("restart all brokers");
        assertThat(canLink(start(), restarted)).isTrue();

        install(old, old, next);
        running.reload();
        assertThatThrownBy(restarted::reload)
                .hasMessageContainingAll("restart this broker", "recovers at that second step");
        assertThat(canLink(running, start())).isTrue();

        install(next, old, next);
        running.reload();
        restarted.reload();
        assertThat(canLink(running, restarted)).isTrue();
    }

    private MutualTls start() throws Exception {
        return new MutualTls(TlsFiles.of(directory.resolve("own"), null, directory.resolve("trust")), List.of());
    }

    private static boolean canLink(MutualTls dialing, MutualTls accepting) {
        return HandshakeRehearsal.failure(
                        new Tls(dialing.context(), null, null, List.of()),
                        new Tls(accepting.context(), null, null, List.of()))
                .isEmpty();
    }

    private void installServerOnlyCertificate(String password) throws Exception {
        Path own = directory.resolve("own");
        Files.delete(own);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair -keyalg EC -dname CN=b.test -ext eku=serverAuth".split(" ")));
        command.addAll(List.of("-storepass", password, "-keystore", own.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    }
}

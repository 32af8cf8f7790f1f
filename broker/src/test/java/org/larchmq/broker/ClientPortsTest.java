package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.broker.settings.TlsSettings.ClientCertificates;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

/** What a broker needs before it listens on all addresses. */
class ClientPortsTest {
    private static final String TLS = "TLS (tls.certificate and tls.key)";
    private static final String LOGIN = "security.anonymous: false";
    /** On Linux it reaches a port on all addresses, and no port on 127.0.0.1. */
    private static final String OTHER_ADDRESS = "127.0.0.2";

    @TempDir
    static Path directory;

    private static TlsSettings tls;

    private static final class LoginNeeded implements Authenticator {
        @Override
        public CompletionStage<Boolean> authenticate(String user, String password) {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public boolean letsAnyoneIn() {
            return false;
        }
    }

    @BeforeAll
    static void makeCertificate() throws IOException {
        TlsFiles files = SelfSigned.write(directory.resolve("tls"), List.of("localhost"), 2);
        tls = new TlsSettings(0, files, ClientCertificates.NO, false);
    }

    private static BrokerSettings onAllAddresses() {
        BrokerSettings settings = BrokerSettings.defaults(directory.resolve("unused"));
        BrokerSettings.Network usual = settings.network();
        return settings.with(new BrokerSettings.Network(
                "0.0.0.0",
                0,
                usual.ioThreads(),
                usual.maxConnections(),
                usual.handshakeTimeoutMillis(),
                usual.heartbeatMillis(),
                usual.sendWindowBytes(),
                usual.compression(),
                usual.tuning()));
    }

    private static Broker start(BrokerSettings settings) throws BrokerStartException {
        return Broker.startInMemory(settings, 64 << 20);
    }

    private static void connect(String host, int port) throws IOException {
        new Socket(host, port).close();
    }

    @Test
    void withoutTlsAndLoginTheRefusalNamesBoth() {
        assertThatThrownBy(() -> start(onAllAddresses()).close())
                .isInstanceOf(BrokerStartException.class)
                .hasMessageContainingAll("0.0.0.0", TLS, LOGIN, "Remedy");
    }

    @Test
    void tlsIsNotEnoughWhileAnyoneIsLetIn() {
        assertThatThrownBy(() -> start(onAllAddresses().with(tls)).close())
                .hasMessageContaining(LOGIN)
                .hasMessageNotContaining(TLS);
    }

    @Test
    void aLoginIsNotEnoughWithoutTls() {
        BrokerSettings settings = onAllAddresses().with(new LoginNeeded());
        assertThatThrownBy(() -> start(settings).close())
                .hasMessageContaining(TLS)
                .hasMessageNotContaining(LOGIN);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void withTlsAndLoginThePlainPortStaysOnLoopback() throws Exception {
        try (Broker broker = start(onAllAddresses().with(tls).with(new LoginNeeded()))) {
            connect(OTHER_ADDRESS, broker.tlsPort());
            connect("127.0.0.1", broker.port());
            assertThatThrownBy(() -> connect(OTHER_ADDRESS, broker.port())).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void insecureOpensThePlainPortWithoutEither() throws Exception {
        TlsSettings insecure = new TlsSettings(0, null, ClientCertificates.NO, true);
        try (Broker broker = start(onAllAddresses().with(insecure))) {
            connect(OTHER_ADDRESS, broker.port());
            assertThat(broker.tlsPort()).isEqualTo(-1);
        }
    }
}

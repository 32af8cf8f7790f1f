package org.larchmq.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.cluster.link.MutualTls;
import org.larchmq.tls.SelfSigned;

/** JGroups has one thread that accepts connections, and one that sends to all members: no peer may keep them. */
@Timeout(120)
@Tag("slow")
class TlsSocketsTest {
    private MutualTls tls;
    private TlsSockets sockets;

    @BeforeEach
    void makeCertificate(@TempDir Path directory) throws IOException {
        tls = new MutualTls(SelfSigned.write(directory, List.of("127.0.0.1"), 1), List.of());
        sockets = new TlsSockets(tls);
    }

    @Test
    void aSilentStrangerKeepsNoMemberWaiting() throws Exception {
        try (Socket member = sockets.createSocket("");
                Socket stranger = new Socket();
                ServerSocket server = sockets.createServerSocket("")) {
            server.bind(new InetSocketAddress("127.0.0.1", 0));
            stranger.connect(server.getLocalSocketAddress());
            member.connect(server.getLocalSocketAddress());
            member.setSoTimeout(60_000);
            FutureTask<Void> handshake = new FutureTask<>(() -> {
                ((SSLSocket) member).startHandshake();
                return null;
            });
            new Thread(handshake).start();
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getPort()).isEqualTo(member.getLocalPort());
                handshake.get();
                assertThat(accepted.getSoTimeout()).isZero();
                await().atMost(Duration.ofSeconds(60)).until(() -> member.getSoTimeout() == 0);
            }
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a read of a socket ignores interrupts
    void aHandshakeWithASilentPeerIsGivenUp() throws IOException {
        try (SSLSocket member = (SSLSocket) new TlsSockets(tls, 50).createSocket("");
                ServerSocket silent = new ServerSocket()) {
            silent.bind(new InetSocketAddress("127.0.0.1", 0));
            member.connect(silent.getLocalSocketAddress());
            assertThatThrownBy(member::startHandshake).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void aHandshakeHasATimeLimitByDefault() throws IOException {
        try (Socket member = sockets.createSocket("")) {
            assertThat(member.getSoTimeout()).isPositive();
        }
    }
}

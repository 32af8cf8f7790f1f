package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.broker.settings.TlsSettings.ClientCertificates;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

class TlsGateTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static TlsFiles files;

    private TlsEnd end;
    private EmbeddedChannel channel;

    @BeforeAll
    static void sign(@TempDir Path directory) throws Exception {
        files = SelfSigned.write(directory, List.of("localhost"), 2);
    }

    @BeforeEach
    void open() throws Exception {
        end = TlsEnd.open(new TlsSettings(0, files, ClientCertificates.NO, false));
        end.close(); // ends its thread, so that the test ticks
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void open(ChannelHandler first) {
        channel = new EmbeddedChannel(first) {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(HERE, 1);
            }
        };
    }

    private void connect(ChannelHandler first) throws Exception {
        open(first);
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        channel.writeInbound(Unpooled.wrappedBuffer(hello.flip()));
    }

    private void useUpTheAllowance() {
        for (int i = 0; i < HandshakePace.FREE; i++) end.pace().mayBegin(HERE, () -> {});
    }

    private void connectAfterAFlood() throws Exception {
        useUpTheAllowance();
        connect(new TlsGate(end));
        assertThat(TlsGate.keepsWaiting(channel.pipeline())).isTrue();
    }

    private static ByteBuf zeros(int bytes) {
        return Unpooled.wrappedBuffer(new byte[bytes]);
    }

    @Test
    void aWaitingHandshakeBeginsInItsTurnAndItsLoginEarnsTwoMore() throws Exception {
        useUpTheAllowance();
        open(new TlsGate(end));
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {22, 3, 3, 1, 0})); // the head of a handshake record
        assertThat(channel.pipeline().get(TlsGate.HANDLER)).isNull();

        end.pace().tick();
        channel.runPendingTasks();
        assertThat(channel.pipeline().get(TlsGate.HANDLER)).isNotNull();

        TlsGate.loggedIn(channel.pipeline());
        assertThat(Stream.generate(() -> end.mayBegin(HERE, () -> {})).limit(3)).containsExactly(true, true, false);
    }

    @Test
    void aWaitingPeerThatSendsOnIsClosedAndForgotten() throws Exception {
        connectAfterAFlood();
        end.pace().mayBegin(HERE, () -> {});

        channel.writeInbound(zeros(17 << 10));

        assertThat(channel.isOpen()).isFalse();
        assertThat(end.pace().tick()).isZero();
    }

    @Test
    void aPeerThatLeftWhenItsTurnCameGetsNoHandshake() throws Exception {
        connectAfterAFlood();

        end.pace().tick();
        channel.unsafe().closeForcibly();
        channel.runPendingTasks();

        assertThat(channel.pipeline().get(TlsGate.HANDLER)).isNull();
    }

    @Test
    void whatArrivesWhileTheHandshakeIsComputedIsBounded() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        connect(new MeteredSslHandler(engine, neverRun -> {}, use -> {}));

        channel.writeInbound(zeros(100 << 10));

        assertThatThrownBy(() -> channel.writeInbound(zeros(100 << 10))).hasMessageContaining("without waiting");
    }

    @Test
    void withoutPacingNoHandshakeWaits() throws Exception {
        channel = new EmbeddedChannel();
        try (TlsEnd unpaced = TlsEnd.open(new TlsSettings(0, files, ClientCertificates.NO, false, false))) {
            for (int i = 0; i < 1_000; i++)
                assertThat(unpaced.mayBegin(HERE, () -> {})).isTrue();
        }
    }
}

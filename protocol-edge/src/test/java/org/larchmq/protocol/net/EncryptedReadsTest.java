package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.tls.CurrentTls;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

class EncryptedReadsTest {
    private static SSLContext context;

    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel broker = new EmbeddedChannel();
    private final ExtendedHandle reads = new EncryptedReads(broker.pipeline()).newHandle();

    @BeforeAll
    static void sign(@TempDir Path directory) throws Exception {
        TlsFiles files = SelfSigned.write(directory, List.of("localhost"), 2);
        context = new CurrentTls(files).read().context();
    }

    private static SSLEngine engine(boolean isClient) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isClient);
        return engine;
    }

    @BeforeEach
    void shakeHands() {
        SslHandler accepting = new MeteredSslHandler(engine(false), ImmediateExecutor.INSTANCE, use -> {});
        SslHandler connecting = new SslHandler(engine(true));
        accepting.setHandshakeTimeoutMillis(0);
        connecting.setHandshakeTimeoutMillis(0);
        broker.pipeline().addLast(TlsGate.HANDLER, accepting);
        client.pipeline().addLast(connecting);
        while (!client.outboundMessages().isEmpty()
                || !broker.outboundMessages().isEmpty()) {
            pass(client, broker);
            broker.flushInbound();
            pass(broker, client);
            client.flushInbound();
        }
        assertThat(accepting.handshakeFuture().isSuccess()).isTrue();
        reads.reset(broker.config());
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        broker.finishAndReleaseAll();
    }

    /** Does not end the turn of the receiving channel. */
    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.pipeline().fireChannelRead(bytes);
        }
    }

    /** Makes a read that fills its buffer and brings so many records. Returns whether another read follows. */
    private boolean read(int records) {
        int bytes = reads.guess();
        reads.attemptedBytesRead(bytes);
        reads.lastBytesRead(bytes);
        reads.incMessagesRead(1);
        for (int i = 0; i < records; i++) client.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
        pass(client, broker);
        boolean goesOn = reads.continueReading();
        assertThat(reads.continueReading(() -> true)).as("as epoll asks").isEqualTo(goesOn);
        return goesOn;
    }

    private void nextTurn() {
        reads.readComplete();
        broker.flushInbound();
        reads.reset(broker.config());
    }

    @Test
    void aTurnOfFewRecordsHasSixReadsOf32KiB() {
        for (int i = 0; i < 5; i++) assertThat(read(2)).isTrue();
        assertThat(read(2)).isFalse();
        assertThat(reads.guess()).isEqualTo(32 << 10);
    }

    @Test
    void manyRecordsEndTheTurnAndTheNextBeginsAnew() {
        assertThat(read(31)).isTrue();
        assertThat(read(1)).isFalse();
        nextTurn();
        assertThat(read(31)).isTrue();
    }

    @Test
    void aConnectionWithoutItsHandlerIsReadOnceATurn() {
        broker.pipeline().remove(TlsGate.HANDLER);
        assertThat(read(0)).isFalse();
    }
}

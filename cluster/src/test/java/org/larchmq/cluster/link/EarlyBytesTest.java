package org.larchmq.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.tls.SelfSigned;

/** What a peer sends while its handshake waits for the thread that computes it stays in memory. */
class EarlyBytesTest {
    private static final int MUCH_BYTES = 1 << 20;

    private static MutualTls tls;

    @BeforeAll
    static void makeCertificate(@TempDir Path directory) throws IOException {
        tls = new MutualTls(SelfSigned.write(directory, List.of("127.0.0.1"), 1), List.of());
    }

    @Test
    void aStrangerThatSendsMuchDuringItsHandshakeIsCutOff() {
        List<Runnable> waiting = new ArrayList<>();
        EmbeddedChannel broker = new EmbeddedChannel(Encryption.handler(tls, false, waiting::add));
        EmbeddedChannel stranger = new EmbeddedChannel(Encryption.handler(tls, true, Runnable::run));
        carry(stranger, broker);
        assertThat(waiting).isNotEmpty();
        assertThat(broker.isOpen()).isTrue();

        broker.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[MUCH_BYTES]));
        assertThat(broker.isOpen()).isFalse();
    }

    @Test
    void aMemberMaySendMuchAfterItsHandshake() {
        EmbeddedChannel broker = new EmbeddedChannel(Encryption.handler(tls, false, Runnable::run));
        EmbeddedChannel member = new EmbeddedChannel(Encryption.handler(tls, true, Runnable::run));
        while (!member.outboundMessages().isEmpty()) {
            carry(member, broker);
            carry(broker, member);
        }
        member.writeOutbound(Unpooled.wrappedBuffer(new byte[MUCH_BYTES]));
        carry(member, broker);
        assertThat(broker.isOpen()).isTrue();
        assertThat(broker.releaseInbound()).isTrue();
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) to.writeInbound(bytes);
    }
}

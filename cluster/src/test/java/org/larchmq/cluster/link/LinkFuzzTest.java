package org.larchmq.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.message.ByteWriter;
import org.larchmq.tls.SelfSigned;

/** Whatever comes over a link ends that link at worst, never the broker. */
class LinkFuzzTest {
    private static final Card CARD = card("127.0.0.1:1");

    private static Card card(String address) {
        return new Card(1, new ReplicaId(0), "shop", address, "", "", new Release("test", 1), "");
    }

    /** The first byte says whether the peer has introduced itself, and whether the rest is one frame or a stream. */
    @FuzzTest(maxDuration = "60s")
    void anyBytesLeaveTheBrokerRunning(byte[] bytes) {
        if (bytes.length == 0) return;
        ByteWriter out = new ByteWriter(256);
        if ((bytes[0] & 1) != 0) introduce(CARD, out);
        if ((bytes[0] & 2) != 0) out.putInt(bytes.length - 1);
        for (int i = 1; i < bytes.length; i++) out.putByte(bytes[i]);
        staysOpen(out);
    }

    @Test
    void aCardWithoutAnAddressEndsItsLink() {
        assertThat(staysOpen(introduce(CARD, new ByteWriter(256)))).isTrue();
        assertThat(staysOpen(introduce(card("nowhere"), new ByteWriter(256)))).isFalse();
    }

    @Test
    void onlyAMemberOfThisClusterMayRelayACall() {
        assertThat(staysOpen(call(introduce(CARD, new ByteWriter(256))))).isTrue();
        assertThat(staysOpen(call(new ByteWriter(256)))).isFalse();
        assertThat(staysOpen(call(introduce(CARD.of(0, CARD.replica()), new ByteWriter(256)))))
                .isFalse();
    }

    @Test
    void joiningBrokerRelaysNoCallUntilItHasAnnouncedItsMembership() {
        Welcoming joining = new Welcoming();
        joining.self = CARD.of(0, new ReplicaId(1));
        Links links = new Links(new EmbeddedChannel().eventLoop(), joining, failure -> {});
        EmbeddedChannel leader = connect(links, CARD);
        joining.self = CARD.of(CARD.clusterId(), new ReplicaId(1));
        assertThat(links.relay().call(CARD, new byte[1]).getNow(null)).isEmpty();

        links.introduce();
        assertThat(links.relay().call(CARD, new byte[1])).isNotDone();
        leader.finishAndReleaseAll();
        links.close();
    }

    /** Two brokers that run on copies of one data directory would vote and confirm under one name. */
    @Test
    void aReplicaIsConnectedAtOneAddressAtATime() {
        Links links = new Links(new EmbeddedChannel().eventLoop(), new Welcoming(), failure -> {});
        EmbeddedChannel original = connect(links, CARD);
        Card copy = card("127.0.0.1:2");
        assertThat(connect(links, copy).isOpen()).isFalse();
        assertThat(links.cards()).containsExactly(CARD);

        EmbeddedChannel second = connect(links, CARD);
        assertThat(second.isOpen()).isTrue();
        original.finishAndReleaseAll();
        second.finishAndReleaseAll();
        connect(links, copy);
        assertThat(links.cards()).containsExactly(copy);
        links.close();
    }

    @Test
    void aRefusedMemberThatReadsNothingIsCutOff() {
        Links links = new Links(new EmbeddedChannel().eventLoop(), new Welcoming(), failure -> {});
        connect(links, CARD);
        EmbeddedChannel deaf = connect(links, CARD);
        deaf.pipeline().remove("silence"); // it goes on sending
        deaf.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                // its window is full
            }
        });
        deaf.writeInbound(Unpooled.wrappedBuffer(
                introduce(card("127.0.0.1:2"), new ByteWriter(256)).toByteBuffer()));
        deaf.advanceTimeBy(5, TimeUnit.SECONDS);
        deaf.runPendingTasks();
        assertThat(deaf.isOpen()).isFalse();
        links.close();
    }

    @Test
    void tunnelRequestWithoutAHandshakeEventLeavesTheBrokerRunning(@TempDir Path directory) throws IOException {
        List<Throwable> failures = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel();
        Links links = new Links(channel.eventLoop(), new Welcoming(), failures::add);
        links.encryptWith(new MutualTls(SelfSigned.write(directory, List.of("127.0.0.1"), 1), List.of()));
        var client = new ChannelInboundHandlerAdapter();
        links.tunnels().admitShards(shard -> true);
        links.tunnels().serveShards((tunnel, isEncrypted, preamble) -> client);
        channel.pipeline().addLast(links.pipeline(null)).fireChannelActive();

        ByteBuffer sender = ByteBuffer.allocate(2 * Long.BYTES).putLong(0, 7);
        channel.pipeline().firstContext().fireChannelRead(Link.frame(FrameType.TUNNEL, sender)); // as if decrypted

        assertThat(failures).isEmpty();
        assertThat(channel.pipeline().last()).isSameAs(client);
        channel.finishAndReleaseAll();
        links.close();
    }

    private static EmbeddedChannel connect(Links links, Card card) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast(links.pipeline(null)).fireChannelActive();
        channel.writeInbound(
                Unpooled.wrappedBuffer(introduce(card, new ByteWriter(256)).toByteBuffer()));
        return channel;
    }

    private static ByteWriter call(ByteWriter out) {
        return out.putInt(1 + Long.BYTES).putByte(FrameType.CALL.ordinal()).putLong(1);
    }

    private static ByteWriter introduce(Card card, ByteWriter out) {
        out.putInt(0).putByte(FrameType.CARD.ordinal()).putInt(Greeting.MAGIC).putInt(Greeting.LOWEST_VERSION);
        card.encode(out);
        out.patchInt(0, out.size() - Integer.BYTES);
        return out;
    }

    private static boolean staysOpen(ByteWriter bytes) {
        List<Throwable> failures = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel();
        Links links = new Links(channel.eventLoop(), new Welcoming(), failures::add);
        channel.pipeline().addLast(links.pipeline(null)).fireChannelActive();
        channel.writeInbound(Unpooled.wrappedBuffer(bytes.toByteBuffer()));
        boolean isOpen = channel.isOpen();
        channel.finishAndReleaseAll();
        links.close();
        assertThat(failures).isEmpty();
        return isOpen;
    }

    /** Lets everybody in, and uses addresses as a member does. */
    static final class Welcoming implements Exchange {
        Card self = CARD;

        @Override
        public Card card() {
            return self;
        }

        @Override
        public News news() {
            return new News(1, null, List.of(CARD));
        }

        @Override
        public Refusal refusal(Card other) {
            return null;
        }

        @Override
        public void met(Card other) {
            Addresses.parse(other.address());
        }

        @Override
        public void lost(Card other) {}

        @Override
        public void told(Card other, News news) {
            news.members().forEach(this::met);
        }

        @Override
        public void told(Card other, Vitals vitals) {}

        @Override
        public void received(Envelope envelope) {}

        @Override
        public void refused(String address, Refusal refusal) {}

        @Override
        public String answer(String question) {
            return question;
        }
    }
}

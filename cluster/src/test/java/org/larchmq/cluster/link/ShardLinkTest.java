package org.larchmq.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.sharding.BrokerEndpoints;
import org.larchmq.broker.sharding.CallResult;
import org.larchmq.broker.sharding.ShardInfo;
import org.larchmq.broker.sharding.ShardService;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;

class ShardLinkTest {
    private static final Registration PEER = new Registration("b", 7, new BrokerEndpoints("h:1", "h:2", ""), 3, 4, 5);

    private final List<CallResult> results = new ArrayList<>();
    private CallResult reply = new CallResult.Answered(new byte[0]);
    private int handled;

    private final class End implements ShardLink.Owner {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final ShardLink link = new ShardLink(this, "shop", channel, "h:1");

        End() {
            channel.pipeline().addLast(new FrameCutter(), link).fireChannelActive();
        }

        void sendTo(End other) {
            while (!channel.outboundMessages().isEmpty()) other.channel.writeInbound((Object) channel.readOutbound());
        }

        @Override
        public void opened(ShardLink opened) {}

        @Override
        public void changed(ShardLink changed) {}

        @Override
        public void refused(String address, String reason) {}

        @Override
        public void called(Registration from, ShardService service, byte[] request, Consumer<CallResult> answer) {
            handled++;
            answer.accept(reply);
        }
    }

    @Test
    void aRegistrationKeepsItsLayout() {
        assertThat(HexFormat.of().formatHex(PEER.encode(new ByteWriter(64)).toByteArray()))
                .isEqualTo("000162" + "0000000000000007" + "0003683a31" + "0003683a32" + "0000" + "0003" + "00000004"
                        + "0000000000000005");
    }

    @Test
    void failuresArriveAsTheyWereSent() {
        End caller = new End();
        End callee = new End();
        caller.link.announce(PEER, List.of());
        callee.link.announce(PEER, List.of());
        List<CallResult> sent = List.of(
                new CallResult.Refused(ErrorCode.DISK_FULL, "a"),
                new CallResult.Unavailable("b", true),
                new CallResult.Unavailable("c", false));
        for (CallResult each : sent) {
            reply = each;
            caller.link.call(ShardService.PROXY, new byte[1], results::add);
            caller.sendTo(callee);
            callee.sendTo(caller);
        }
        assertThat(results).isEqualTo(sent);
    }

    @Test
    void aCallOnALostConnectionEndsOnceWithAnUnknownOutcome() {
        End caller = new End();
        caller.link.call(ShardService.PROXY, new byte[1], results::add);
        caller.channel.finishAndReleaseAll();

        assertThat(results).containsExactly(new CallResult.Unavailable("the connection to h:1 was lost", true));
    }

    @Test
    void aCallWithoutARegistrationEndsTheLink() {
        End caller = new End();
        End callee = new End();
        caller.link.call(ShardService.PROXY, new byte[1], results::add);
        caller.sendTo(callee);

        assertThat(callee.link.isOpen()).isFalse();
        assertThat(handled).isZero();
    }

    @Test
    void aCorruptAnnouncementIsRejectedOrHasUsableAddresses() {
        End sender = new End();
        sender.link.announce(PEER, List.of(new ShardInfo("b", 7, List.of(PEER.broker()))));
        ByteBuf frame = sender.channel.readOutbound();
        for (int bit = Integer.SIZE; bit < frame.readableBytes() * Byte.SIZE; bit++) {
            End receiver = new End();
            receiver.channel.writeInbound(frame.copy().setByte(bit / 8, frame.getByte(bit / 8) ^ 1 << bit % 8));
            if (receiver.link.isOpen()) {
                assertThat(Addresses.parse(receiver.link.peer().address()).getPort())
                        .isPositive();
                receiver.link
                        .peerShards()
                        .forEach(shard -> shard.brokers().forEach(broker -> Addresses.parse(broker.clusterAddress())));
            }
            receiver.channel.finishAndReleaseAll();
        }
    }
}

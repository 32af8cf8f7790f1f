package org.larchmq.protocol.larch;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.message.ByteWriter;
import org.larchmq.protocol.edge.Endpoint;
import org.larchmq.protocol.edge.Serving;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.wire.ClientSecret;
import org.larchmq.wire.ClusterView;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.PingFrames;
import org.larchmq.wire.Protocol;

class ConnectionHandlerTest {
    private final EventLoop shardLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final List<Written> written = new ArrayList<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private SimulatedBroker broker;

    private record Written(FrameType type, boolean whileLoggingIn, String clientId) {}

    @AfterEach
    void stop() {
        shardLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        assertThat(failures).isEmpty();
    }

    /** A client answers at once, and a connection that is logging in refuses a large frame. */
    @Test
    void theLoginHasEndedWhenWelcomeIsWritten() throws Exception {
        receive(hello(), FrameType.WELCOME);
        assertThat(written).containsExactly(new Written(FrameType.WELCOME, false, "shop"));
    }

    @Test
    void aFrameBehindHelloIsAnsweredAfterWelcome() throws Exception {
        ByteWriter frames = hello();
        PingFrames.encodePing(1, frames);
        receive(frames, FrameType.PONG);
        assertThat(written).extracting(Written::type).containsExactly(FrameType.WELCOME, FrameType.PONG);
    }

    /** The client may connect again at once, and be served by another loop. */
    @Test
    void theClientIdIsFreeWhenFatalIsWritten() throws Exception {
        ByteWriter frames = hello().putInt(0);
        receive(frames, FrameType.FATAL);
        assertThat(written).last().isEqualTo(new Written(FrameType.FATAL, false, ""));
    }

    private static ByteWriter hello() {
        ByteWriter out = new ByteWriter(256);
        new Frames.Hello(Protocol.VERSION, Protocol.VERSION, "shop", "", "", "test", 0, 0, ClientSecret.random())
                .encode(out);
        return out;
    }

    /** Returns when an answer has been written. On a busy machine, the frames have to wait for a later turn of the loop. */
    private void receive(ByteWriter frames, FrameType answer) throws Exception {
        EmbeddedChannel channel = shardLoop.submit(() -> connect(frames)).get();
        Callable<Boolean> isAnswered = () -> {
            broker.run();
            channel.runPendingTasks();
            return written.stream().anyMatch(frame -> frame.type() == answer);
        };
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!shardLoop.submit(isAnswered).get())
            assertThat(System.nanoTime()).isLessThan(deadline);
        shardLoop.submit(channel::finishAndReleaseAll).get();
    }

    private EmbeddedChannel connect(ByteWriter frames) {
        broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
        var about = new Endpoint.About("broker", "test");
        var endpoint = new Endpoint(SimulatedBroker.SETTINGS, shardLoop, about, 1 << 20, failures::add);
        endpoint.serve(new Serving.Here(broker.shard.door(), new UUID(0, 1), ClusterView.ALONE));
        ConnectionHandler connection = new ConnectionHandler(new LarchProtocol(endpoint));
        EmbeddedChannel channel = new EmbeddedChannel(recording(connection), connection) {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }
        };
        channel.writeInbound(Unpooled.wrappedBuffer(frames.toByteArray()));
        return channel;
    }

    private ChannelOutboundHandlerAdapter recording(ConnectionHandler connection) {
        return new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object frame, ChannelPromise promise) {
                FrameType type = FrameType.of(((ByteBuf) frame).getByte(Integer.BYTES));
                written.add(new Written(
                        type, connection.isLoggingIn(), connection.clientId().id()));
                context.write(frame, promise);
            }
        };
    }
}

package org.larchmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.larchmq.message.ErrorCode;
import org.larchmq.protocol.connection.ClientProtocol;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.connection.ProtocolHandler;
import org.larchmq.protocol.connection.ProtocolPort;

/**
 * Wraps a protocol so that a connection's socket closes while frames still wait to be handled, as happens on a busy
 * event loop. The frames are handled after Netty has emptied the channel's pipeline. Serves one connection at a time.
 */
public final class EarlyDisconnect implements ClientProtocol {
    private final ClientProtocol protocol;
    private volatile Replay replay;

    public EarlyDisconnect(ClientProtocol protocol) {
        this.protocol = protocol;
    }

    /** The port to start the broker with. */
    public ProtocolPort port() {
        return new ProtocolPort(this, name() + ".earlyDisconnect", 0, false);
    }

    /**
     * Sends the input on a new connection, and asserts that the connection ends without an error.
     *
     * @param framesBeforeClose how many frames are handled while the socket is open; the input must have more
     */
    public void replay(Broker broker, byte[] input, int framesBeforeClose) throws IOException {
        Replay current = new Replay(input.length, framesBeforeClose);
        replay = current;
        int port = broker.protocolPort(port().setting());
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(input);
            ShardedCluster.get(current.ended);
        }
        assertThat(current.errors).isEmpty();
        assertThat(current.frames).as("frames handled").isGreaterThan(framesBeforeClose);
    }

    @Override
    public String name() {
        return protocol.name();
    }

    @Override
    public boolean recognizes(long firstEightBytes) {
        return protocol.recognizes(firstEightBytes);
    }

    @Override
    public ProtocolHandler connect(EdgeConnection connection) {
        replay.connection = connection;
        replay.handler = protocol.connect(connection);
        return replay;
    }

    private static final class Replay implements ProtocolHandler {
        private final int inputBytes;
        private final int framesBeforeClose;
        private final List<String> errors = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private EdgeConnection connection;
        private ProtocolHandler handler;
        private int frames;

        Replay(int inputBytes, int framesBeforeClose) {
            this.inputBytes = inputBytes;
            this.framesBeforeClose = framesBeforeClose;
        }

        @Override
        public int frameBytes(ByteBuf in) {
            if (frames == 0 && in.readableBytes() < inputBytes) return 0;
            if (frames != framesBeforeClose || !connection.channel().isOpen()) return handler.frameBytes(in);
            connection.pauseReads();
            connection.channel().pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void handlerRemoved(ChannelHandlerContext context) {
                    connection.execute(connection::resumeReads);
                }
            });
            connection.channel().close();
            return 0;
        }

        @Override
        public void frame(ByteBuf frame) {
            frames++;
            handler.frame(frame);
        }

        @Override
        public void flush() {
            handler.flush();
        }

        @Override
        public void writable() {
            handler.writable();
        }

        @Override
        public void closing(ErrorCode code, String why) {
            errors.add(code + ": " + why);
            handler.closing(code, why);
        }

        @Override
        public void closed() {
            handler.closed();
            ended.complete(null);
        }
    }
}

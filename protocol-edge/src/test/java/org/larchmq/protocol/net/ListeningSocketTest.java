package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The socket of systems without epoll, which no other test meets on Linux. */
@Timeout(60)
class ListeningSocketTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static ListeningSocket bind(int port) throws IOException {
        return ListeningSocket.OfJava.bind(new InetSocketAddress(LOOPBACK, port));
    }

    @Test
    void aPortIsTakenUntilItsSocketIsClosed() throws IOException {
        int port;
        try (ListeningSocket first = bind(0)) {
            port = first.port();
            assertThat(port).isPositive();
            assertThatThrownBy(() -> bind(first.port())).isInstanceOf(BindException.class);
        }
        try (ListeningSocket again = bind(port)) {
            assertThat(again.port()).isEqualTo(port);
        }
    }

    @Test
    void aChannelAcceptsWhoCameBeforeItAndClosesTheSocket() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        CompletableFuture<SocketAddress> accepted = new CompletableFuture<>();
        try (ListeningSocket socket = bind(0);
                Socket early = new Socket(LOOPBACK, socket.port())) {
            ServerSocketChannel channel = socket.toChannel();
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext ctx, Object message) {
                    Channel connection = (Channel) message;
                    accepted.complete(connection.remoteAddress());
                    connection.unsafe().closeForcibly();
                }
            });
            loops.register(channel).sync();
            assertThat(accepted.get()).isEqualTo(early.getLocalSocketAddress());

            channel.close().sync();
            assertThat(((ListeningSocket.OfJava) socket).socket().isOpen()).isFalse();
        } finally {
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}

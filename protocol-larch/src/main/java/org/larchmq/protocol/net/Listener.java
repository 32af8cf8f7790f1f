package org.larchmq.protocol.net;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.ServerSocketChannelConfig;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address that clients connect to, taken before there is anything to connect to. Connections that come before
 * {@link #accept} wait in the operating system, which accepts them.
 */
public final class Listener {
    /** What is read of one connection in a turn of its loop. */
    private static final int LARGEST_READ_BYTES = 256 * 1024;

    /** The same with TLS, where the smallest records cost the most time for their size. */
    private static final int LARGEST_ENCRYPTED_READ_BYTES = 32 * 1024;

    /** Connections that are accepted in a turn of the loop. */
    private static final int ACCEPTED_AT_ONCE = 2;

    private static final int WAITING_CONNECTIONS = 1024;

    /** Output that may queue up when the socket is full. More would not arrive sooner, and fresh memory costs the loop time. */
    private static final WriteBufferWaterMark WAITING_BYTES = new WriteBufferWaterMark(64 << 10, 128 << 10);

    /** Unsent output that Linux may hold for a connection; it would take megabytes for a client that does not read. */
    private static final long UNSENT_BYTES = 256 << 10;

    private final Channel channel;
    private final Connections connections;

    private Listener(Channel channel, Connections connections) {
        this.channel = channel;
        this.connections = connections;
    }

    /**
     * @param tls what encrypts the connections; null for none
     * @throws IOException when the address cannot be taken
     */
    public static Listener bind(InetSocketAddress address, EventLoopGroup loops, TlsEnd tls)
            throws IOException, InterruptedException {
        Connections connections = new Connections(loops, tls);
        ServerSocketChannel channel =
                Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        ServerSocketChannelConfig config = channel.config();
        config.setAutoRead(false);
        config.setBacklog(WAITING_CONNECTIONS);
        config.setReuseAddress(true);
        config.setRecvByteBufAllocator(new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTED_AT_ONCE));
        channel.pipeline().addLast(connections);
        throwFailure(loops.register(channel).await());
        ChannelFuture bound = channel.bind(address).await();
        if (!bound.isSuccess()) channel.close();
        throwFailure(bound);
        return new Listener(channel, connections);
    }

    private static void throwFailure(ChannelFuture done) throws IOException {
        if (done.isSuccess()) return;
        if (done.cause() instanceof IOException cause) throw cause;
        throw new IOException(String.valueOf(done.cause().getMessage()), done.cause());
    }

    /** Where it listens. */
    public int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    /** Accepts from now on. @param handlers makes one for each connection */
    public void accept(Supplier<ChannelHandler> handlers) {
        connections.handlers = handlers;
        channel.config().setAutoRead(true);
    }

    /** Accepts no more; returns when it is so or after a bounded wait. */
    public void close() {
        channel.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
    }

    /** Takes the connections that the operating system has accepted. */
    private static final class Connections extends LastHandler {
        private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
        private static final long PAUSE_MILLIS = 1_000;

        private final EventLoopGroup loops;
        private final TlsEnd tls; // null without
        private final RecvByteBufAllocator reads;
        private volatile Supplier<ChannelHandler> handlers;

        Connections(EventLoopGroup loops, TlsEnd tls) {
            this.loops = loops;
            this.tls = tls;
            int largest = tls == null ? LARGEST_READ_BYTES : LARGEST_ENCRYPTED_READ_BYTES;
            reads = new AdaptiveRecvByteBufAllocator(2048, 16 * 1024, largest).maxMessagesPerRead(1);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object accepted) {
            SocketChannel connection = (SocketChannel) accepted;
            try {
                SocketChannelConfig config = connection.config();
                config.setAllocator(PooledByteBufAllocator.DEFAULT);
                config.setRecvByteBufAllocator(reads);
                config.setWriteBufferWaterMark(WAITING_BYTES);
                config.setTcpNoDelay(true);
                if (config instanceof EpollSocketChannelConfig linux) linux.setTcpNotSentLowAt(UNSENT_BYTES);
                if (tls != null) connection.pipeline().addLast(new TlsGate(tls));
                connection.pipeline().addLast(handlers.get());
                loops.register(connection).addListener(registered -> {
                    if (!registered.isSuccess()) connection.unsafe().closeForcibly();
                });
            } catch (RuntimeException e) { // it may be gone already
                LOG.debug("A connection ended before it was served", e);
                connection.unsafe().closeForcibly();
            }
        }

        /** Without open files left, the next attempt would fail at once, and so would all after it: waits for a while. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.warn(
                    "LMQ218 A connection could not be accepted; the next one is accepted in {} ms",
                    PAUSE_MILLIS,
                    cause);
            if (!ctx.channel().config().isAutoRead()) return;
            ctx.channel().config().setAutoRead(false);
            new LoopTasks(ctx.executor(), e -> LOG.error("LMQ219 Connections are not accepted any more", e))
                    .executeLater(() -> ctx.channel().config().setAutoRead(true), PAUSE_MILLIS);
        }
    }
}

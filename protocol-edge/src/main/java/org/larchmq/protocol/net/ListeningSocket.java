package org.larchmq.protocol.net;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.Socket;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;

/**
 * A socket of the operating system that listens, without a channel around it. The first channel of a JVM loads some two
 * hundred classes, which a start need not wait for to know that the port is the broker's.
 */
sealed interface ListeningSocket extends Closeable {
    int WAITING_CONNECTIONS = 1024;

    /** Takes an address with the transport that the event loops use. @throws IOException when it cannot be taken */
    static ListeningSocket bind(InetSocketAddress address) throws IOException {
        return NativeTransport.isEnabled() ? OfLinux.bind(address) : OfJava.bind(address);
    }

    int port();

    /** Hands the socket over to a new channel, which closes it from then on. */
    ServerSocketChannel toChannel();

    record OfLinux(Socket socket, int port) implements ListeningSocket {
        static ListeningSocket bind(InetSocketAddress address) throws IOException {
            Socket socket;
            try {
                socket = Socket.newSocketStream();
            } catch (ChannelException e) {
                throw new IOException(e.getMessage(), e);
            }
            try {
                socket.setReuseAddress(true);
                socket.bind(address);
                socket.listen(WAITING_CONNECTIONS);
                return new OfLinux(socket, socket.localAddress().getPort());
            } catch (IOException | RuntimeException e) {
                socket.close();
                throw e;
            }
        }

        @Override
        public ServerSocketChannel toChannel() {
            return new EpollServerSocketChannel(socket.intValue());
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    record OfJava(java.nio.channels.ServerSocketChannel socket, int port) implements ListeningSocket {
        static ListeningSocket bind(InetSocketAddress address) throws IOException {
            var socket = java.nio.channels.ServerSocketChannel.open();
            try {
                socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                socket.bind(address, WAITING_CONNECTIONS);
                return new OfJava(socket, ((InetSocketAddress) socket.getLocalAddress()).getPort());
            } catch (IOException | RuntimeException e) {
                socket.close();
                throw e;
            }
        }

        @Override
        public ServerSocketChannel toChannel() {
            return new NioServerSocketChannel(socket);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}

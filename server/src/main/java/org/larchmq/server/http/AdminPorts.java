package org.larchmq.server.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import org.larchmq.server.config.AdminSettings;

/**
 * The sockets of administration. They are bound before Jetty is loaded, so that a start does not wait for it. Where other machines
 * or TLS are in play, commands with --data get a plain port of their own on the loopback address.
 *
 * @param local the same as {@code main} when that is plain and on a loopback address
 */
public record AdminPorts(ServerSocketChannel main, boolean tls, ServerSocketChannel local) implements AutoCloseable {
    /** @throws IOException with a sentence that names the address and the remedy */
    public static AdminPorts bind(AdminSettings settings) throws IOException {
        InetAddress host = InetAddress.getByName(settings.host());
        ServerSocketChannel main;
        try {
            main = bind(host, settings.port());
        } catch (IOException e) {
            if (!settings.mayDeviate()) throw e;
            main = bind(host, 0);
        }
        boolean servesLocally = host.isLoopbackAddress() && !settings.tls();
        return new AdminPorts(main, settings.tls(), servesLocally ? main : bind(InetAddress.getLoopbackAddress(), 0));
    }

    private static ServerSocketChannel bind(InetAddress host, int port) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            return channel.bind(new InetSocketAddress(host, port), HttpServer.MOST_CONNECTIONS);
        } catch (IOException e) {
            channel.close();
            throw new IOException(
                    "cannot listen on " + host.getHostAddress() + ":" + port + " for administration: " + e.getMessage()
                            + ". Remedy: choose another address or port with admin.host and admin.port",
                    e);
        }
    }

    public String url() {
        return url(tls ? "https" : "http", main);
    }

    public String localUrl() {
        return url("http", local);
    }

    /** Prefers the main port, which a container publishes. A certificate is rarely valid for the loopback address. */
    public String consoleUrl() {
        boolean servesLoopback = !tls && main.socket().getInetAddress().isAnyLocalAddress();
        return servesLoopback ? "http://127.0.0.1:" + main.socket().getLocalPort() : localUrl();
    }

    private static String url(String scheme, ServerSocketChannel channel) {
        InetAddress address = channel.socket().getInetAddress();
        String host = address.isAnyLocalAddress() ? "0.0.0.0" : address.getHostAddress();
        return scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + channel.socket().getLocalPort();
    }

    /** Returns when somebody connects, or after a time. Accepts nothing. */
    public void awaitCaller(long millis) throws IOException {
        try (Selector selector = Selector.open()) {
            main.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            local.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            selector.select(millis);
        }
        main.configureBlocking(true);
        local.configureBlocking(true);
    }

    @Override
    public void close() throws IOException {
        try (main) {
            local.close();
        }
    }
}

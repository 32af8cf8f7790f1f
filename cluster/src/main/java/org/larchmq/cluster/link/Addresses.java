package org.larchmq.cluster.link;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Reads and writes where brokers are reached: {@code host:port}, with an IPv6 address in brackets. */
public final class Addresses {
    private static final int LAST_PORT = 65_535;

    private Addresses() {}

    /** @throws IllegalArgumentException saying what is expected, without a subject */
    public static InetSocketAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon).replaceAll("^\\[(.*)]$", "$1");
        String port = text.substring(colon + 1);
        boolean isAddress =
                host.matches("[\\w.:%-]{1,255}") && port.matches("\\d{1,5}") && Integer.parseInt(port) <= LAST_PORT;
        if (!isAddress || port.matches("0+")) {
            throw new IllegalArgumentException("must be HOST:PORT, such as 127.0.0.1:5682");
        }
        return InetSocketAddress.createUnresolved(host, Integer.parseInt(port));
    }

    public static boolean isValid(String text) {
        try {
            parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    public static String text(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /**
     * Completes an address that may lack its port.
     *
     * @param given HOST or HOST:PORT
     * @throws IllegalArgumentException as {@link #parse} does
     */
    public static String withPort(String given, int usualPort) {
        String address =
                given.matches("([^:]*|\\[.*]):[^:]*") ? given : text(given.replaceAll("^\\[(.*)]$", "$1"), usualPort);
        parse(address);
        return address;
    }

    /** Returns the address without a lookup if its host is an IP address; empty for a name. */
    public static Optional<InetSocketAddress> literal(String text) {
        InetSocketAddress named = parse(text);
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(named.getHostString()))
                .map(host -> new InetSocketAddress(host, named.getPort()));
    }
}

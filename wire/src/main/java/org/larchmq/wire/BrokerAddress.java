package org.larchmq.wire;

import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/**
 * Where clients reach a broker. On the wire: host name, port 2.
 *
 * @param host name or address, without brackets; 1 to 255 characters
 * @param port 1 to 65535
 */
public record BrokerAddress(String host, int port) {
    private static final int LONGEST_HOST = 255; // RFC 1035

    /** @throws ProtocolException when it cannot be an address */
    public BrokerAddress {
        if (host.isEmpty() || host.length() > LONGEST_HOST || !Names.isText(host) || hasGaps(host)) {
            throw ProtocolException.malformed("this is not a host name of 1 to " + LONGEST_HOST + " characters");
        }
        if (port < 1 || port > 65_535) throw ProtocolException.malformed(port + " is not a port of 1 to 65535");
    }

    /** The inverse of {@link #toString}. */
    public static BrokerAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 0 || !text.substring(colon + 1).matches("\\d{1,5}"))
            throw ProtocolException.malformed("'" + text + "' is not host:port");
        return new BrokerAddress(
                text.substring(0, colon).replaceAll("[\\[\\]]", ""), Integer.parseInt(text.substring(colon + 1)));
    }

    private static boolean hasGaps(String host) {
        return host.chars().anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c));
    }

    void encode(ByteWriter out) {
        out.putShortString(host).putShort(port);
    }

    static BrokerAddress decode(ByteReader in) {
        return new BrokerAddress(in.getShortString(), in.getUnsignedShort());
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}

package org.larchmq.broker.sharding;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/** The addresses of a broker, as host:port. A client address is empty if that port is not offered. */
@NullMarked
public record BrokerEndpoints(String clusterAddress, String clientAddress, String tlsAddress) {
    private static final Pattern ADDRESS = Pattern.compile("([\\w.:%-]{1,255}|\\[[\\w.:%-]{1,255}]):\\d{1,5}");

    public void encode(ByteWriter out) {
        out.putShortString(clusterAddress).putShortString(clientAddress).putShortString(tlsAddress);
    }

    public static BrokerEndpoints decode(ByteReader in) {
        return new BrokerEndpoints(address(in), address(in), address(in));
    }

    private static String address(ByteReader in) {
        String text = in.getShortString();
        if (text.isEmpty()) return text;
        if (ADDRESS.matcher(text).matches()) {
            int port = Integer.parseInt(text.substring(text.lastIndexOf(':') + 1));
            if (port > 0 && port <= 0xFFFF) return text;
        }
        throw ProtocolException.malformed("a broker's address is not HOST:PORT");
    }
}

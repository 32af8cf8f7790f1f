package org.larchmq.protocol.larch;

import io.netty.handler.codec.DecoderException;
import javax.net.ssl.SSLException;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.ProtocolDetector;

/** Names the protocol of a peer that does not speak this one, by the first four bytes that it sent. */
final class Strangers {

    /** What a client is told that speaks the protocol, on a port for TLS. */
    static final String WITHOUT_TLS = "this port requires TLS; connect with tls:// instead of tcp://";

    private Strangers() {}

    /**
     * Says what is wrong with the length of a frame.
     *
     * @param isFirst whether it stands in the first four bytes that the peer has sent
     */
    static ProtocolException badLength(int length, int maxFrameBytes, boolean isFirst) {
        if (!isFirst && length > 0) {
            return new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a frame of " + length + " bytes; at most " + maxFrameBytes
                            + " are allowed, larger messages come in parts (limits.maxMessage)");
        }
        String stranger = isFirst ? describe(length) : null;
        return ProtocolException.malformed(
                stranger != null
                        ? stranger
                        : "a frame of " + length
                                + " bytes; this is a LarchMQ broker, does the client use another protocol?");
    }

    /** Returns what TLS has found wrong with a connection; null when something else was. */
    static SSLException tlsFailure(Throwable cause) {
        if (cause instanceof SSLException tls) return tls;
        return cause instanceof DecoderException && cause.getCause() instanceof SSLException tls ? tls : null;
    }

    /** Says what to do about it, for example as the reason of a refusal; null when the protocol is not known. */
    static String describe(int firstFourBytes) {
        if (ProtocolDetector.isTls(firstFourBytes)) {
            return "this is a TLS handshake, and this port does not use TLS; connect to network.tlsPort, or with tcp://";
        }
        String protocol = ProtocolDetector.byPrefix(firstFourBytes);
        if (protocol == null) return null;
        String remedy = protocol.equals(ProtocolDetector.HTTP)
                ? "the console, the HTTP API and the metrics are on its admin.port, usually 5681"
                : "connect with a LarchMQ client, or to another port (see network.protocols)";
        return "this is " + protocol + ", and this port belongs to a LarchMQ broker; " + remedy;
    }

    /** Whether the peer is a browser or the like, which shows only an answer in HTTP. */
    static boolean isHttp(int firstFourBytes) {
        return ProtocolDetector.HTTP.equals(ProtocolDetector.byPrefix(firstFourBytes));
    }
}

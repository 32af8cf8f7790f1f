package org.larchmq.protocol.connection;

import io.netty.channel.Channel;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.edge.Origin;
import org.larchmq.protocol.net.TlsGate;

/**
 * How a client has reached the cluster. A follower sends this to the leader as the relay's preamble, big-endian:
 * <pre>
 * | field       | layout                                     |
 * | protocol    | length 2, name                             |
 * | client      | length 1, IP address, port 2               |
 * | dialled     | the same                                   |
 * | isTls       | 1                                          |
 * | certificate | length 4, DER; length 0 without one        |
 * | isRelay     | 1; absent from the preamble of a proxy     |
 * | issuers     | to the end, each like the certificate      |
 * </pre>
 *
 * @param dialled the local address of the socket that accepted the client
 */
@NullMarked
public record ClientRoute(
        String protocol, InetSocketAddress client, InetSocketAddress dialled, boolean isTls, Origin origin) {
    static ClientRoute of(String protocol, Channel channel) {
        Origin direct = Origin.of(channel);
        boolean isTls = channel.pipeline().get(TlsGate.HANDLER) != null;
        var origin = new Origin(
                direct.address(), direct.chain(), direct.isLocal(), direct.isPrivate(), via(protocol, isTls));
        return new ClientRoute(
                protocol,
                (InetSocketAddress) channel.remoteAddress(),
                (InetSocketAddress) channel.localAddress(),
                isTls,
                origin);
    }

    /** The route of a session without a connection. */
    static ClientRoute internal(String protocol, InetAddress user) {
        var address = new InetSocketAddress(user, 0);
        return new ClientRoute(protocol, address, address, false, new Origin(user, List.of(), false, false, protocol));
    }

    /** The same route for a client that does not count as local, whatever its address. */
    ClientRoute asRemote() {
        var remote = new Origin(origin.address(), origin.chain(), false, origin.isPrivate(), origin.via());
        return new ClientRoute(protocol, client, dialled, isTls, remote);
    }

    private static String via(String protocol, boolean isTls) {
        return isTls ? protocol + "+tls" : protocol;
    }

    /** Lets main tell a relayed client from a proxied session, since both come from other shards. */
    byte[] encodeForRelay() {
        ByteWriter out = new ByteWriter(128).putBytes(encode()).putByte(1);
        origin.chain().stream().skip(1).forEach(issuer -> put(out, issuer));
        return out.toByteArray();
    }

    /** Adds the rest of the client's certificate chain, which ends the preamble of a relay. */
    ClientRoute withIssuers(ByteReader in) {
        if (origin.chain().isEmpty()) return this;
        List<X509Certificate> chain = new ArrayList<>(origin.chain());
        while (in.remaining() > 0) chain.add(certificate(in.getBytes(in.getSize())));
        var completed =
                new Origin(origin.address(), List.copyOf(chain), origin.isLocal(), origin.isPrivate(), origin.via());
        return new ClientRoute(protocol, client, dialled, isTls, completed);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(128).putShortString(protocol);
        for (InetSocketAddress address : List.of(client, dialled)) {
            byte[] ip = address.getAddress().getAddress();
            out.putByte(ip.length).putBytes(ip).putShort(address.getPort());
        }
        out.putByte(isTls ? 1 : 0);
        return (origin.chain().isEmpty() ? out.putInt(0) : put(out, origin.certificate())).toByteArray();
    }

    private static ByteWriter put(ByteWriter out, X509Certificate certificate) {
        try {
            byte[] der = certificate.getEncoded();
            return out.putInt(der.length).putBytes(der);
        } catch (CertificateException e) {
            throw ProtocolException.malformed("the client certificate cannot be encoded: " + e.getMessage());
        }
    }

    /** A client is local or private only if the hop between the brokers is too. Only an authenticated member can vouch for a certificate. */
    static ClientRoute decode(ByteReader in, boolean isHopLocal, boolean isHopEncrypted) {
        try {
            String protocol = in.getShortString();
            InetSocketAddress client = address(in);
            InetSocketAddress dialled = address(in);
            boolean isTls = in.getByte() != 0;
            byte[] der = in.getBytes(in.getSize());
            List<X509Certificate> chain = der.length == 0 || !isHopEncrypted ? List.of() : List.of(certificate(der));
            boolean isLocal = client.getAddress().isLoopbackAddress();
            boolean isPrivate = (isLocal || isTls) && (isHopLocal || isHopEncrypted);
            return new ClientRoute(
                    protocol,
                    client,
                    dialled,
                    isTls,
                    new Origin(client.getAddress(), chain, isLocal && isHopLocal, isPrivate, via(protocol, isTls)));
        } catch (UnknownHostException e) {
            throw ProtocolException.malformed("malformed relay preamble: " + e.getMessage());
        }
    }

    private static X509Certificate certificate(byte[] der) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw ProtocolException.malformed("malformed certificate in a relay preamble: " + e.getMessage());
        }
    }

    private static InetSocketAddress address(ByteReader in) throws UnknownHostException {
        return new InetSocketAddress(
                InetAddress.getByAddress(in.getBytes(in.getUnsignedByte())), in.getUnsignedShort());
    }
}

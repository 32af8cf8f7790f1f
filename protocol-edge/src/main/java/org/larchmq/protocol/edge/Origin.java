package org.larchmq.protocol.edge;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import org.larchmq.broker.access.Caller;
import org.larchmq.protocol.net.TlsGate;

/**
 * Where a connection comes from, and how it is protected.
 *
 * @param certificate the one that the client has shown and TLS has verified; null for none
 * @param isLocal whether all hops are on this machine
 * @param isPrivate whether every hop is local or encrypted, so that a password cannot be read on the network
 * @param via names the transport in the audit log
 */
public record Origin(InetAddress address, X509Certificate certificate, boolean isLocal, boolean isPrivate, String via) {
    /** A direct connection of the native protocol. */
    Origin(InetAddress address, boolean isTls, X509Certificate certificate) {
        this(
                address,
                certificate,
                address.isLoopbackAddress(),
                isTls || address.isLoopbackAddress(),
                isTls ? "tls" : "tcp");
    }

    public static Origin of(Channel channel) {
        InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        ChannelHandler tls = channel.pipeline().get(TlsGate.HANDLER);
        return new Origin(address, tls != null, tls == null ? null : TlsGate.clientCertificate(tls));
    }

    /** @param isNetworkTrusted whether other machines count as this one */
    public Caller caller(String user, boolean isNetworkTrusted) {
        return new Caller(user, address.getHostAddress(), via, isNetworkTrusted || isLocal);
    }
}

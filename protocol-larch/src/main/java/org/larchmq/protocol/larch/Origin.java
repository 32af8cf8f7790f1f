package org.larchmq.protocol.larch;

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
 */
record Origin(InetAddress address, boolean isTls, X509Certificate certificate) {
    static Origin of(Channel channel) {
        InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        ChannelHandler tls = channel.pipeline().get(TlsGate.HANDLER);
        return new Origin(address, tls != null, tls == null ? null : TlsGate.clientCertificate(tls));
    }

    /** Whether nobody on the network can read a password. */
    boolean isPrivate() {
        return isTls || address.isLoopbackAddress();
    }

    /** @param isNetworkTrusted whether other machines count as this one */
    Caller caller(String user, boolean isNetworkTrusted) {
        return new Caller(
                user, address.getHostAddress(), isTls ? "tls" : "tcp", isNetworkTrusted || address.isLoopbackAddress());
    }
}

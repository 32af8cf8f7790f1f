package org.larchmq.protocol.edge;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import org.larchmq.broker.access.Caller;
import org.larchmq.protocol.net.TlsGate;

/**
 * Where a connection comes from, and how it is protected.
 *
 * @param chain the certificates that the client has shown, its own first
 * @param isLocal whether all hops are on this machine
 * @param isPrivate whether every hop is local or encrypted, so that a password cannot be read on the network
 * @param via names the transport in the audit log
 */
public record Origin(InetAddress address, List<X509Certificate> chain, boolean isLocal, boolean isPrivate, String via) {
    /** A direct connection of the native protocol. */
    Origin(InetAddress address, boolean isTls, List<X509Certificate> chain) {
        this(address, chain, address.isLoopbackAddress(), isTls || address.isLoopbackAddress(), isTls ? "tls" : "tcp");
    }

    public static Origin of(Channel channel) {
        InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        ChannelHandler tls = channel.pipeline().get(TlsGate.HANDLER);
        return new Origin(address, tls != null, tls == null ? List.of() : TlsGate.clientChain(tls));
    }

    /** Returns the client's own certificate, which TLS has verified; null for none. */
    public X509Certificate certificate() {
        return chain.isEmpty() ? null : chain.get(0);
    }

    /** @param isNetworkTrusted whether other machines count as this one */
    public Caller caller(String user, boolean isNetworkTrusted) {
        return new Caller(user, address.getHostAddress(), via, isNetworkTrusted || isLocal);
    }
}

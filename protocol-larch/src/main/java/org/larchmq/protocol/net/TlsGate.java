package org.larchmq.protocol.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Stands first in a connection to a port for TLS, until it has seen how the client begins: with a handshake, or without TLS.
 * Then it makes room for what encrypts, or says {@link #WITHOUT_TLS} to the next handler, which can still answer.
 */
public final class TlsGate extends ByteToMessageDecoder {
    /** The event that says that a client speaks no TLS. */
    public static final Object WITHOUT_TLS = new Object();

    /** The name of the handler that encrypts. */
    public static final String HANDLER = "tls";

    private static final int RECORD_HEADER_BYTES = 5;

    private final TlsEnd end;

    TlsGate(TlsEnd end) {
        this.end = end;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < RECORD_HEADER_BYTES) return;
        if (SslHandler.isEncrypted(in, false)) {
            context.pipeline().replace(this, HANDLER, end.accepting(context.channel()));
        } else {
            in.skipBytes(in.readableBytes());
            context.fireUserEventTriggered(WITHOUT_TLS);
        }
    }

    /** Returns the certificate that the client has shown to the {@link #HANDLER}; null for none. */
    public static X509Certificate clientCertificate(ChannelHandler tls) {
        try {
            return (X509Certificate) ((SslHandler) tls).engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }
}

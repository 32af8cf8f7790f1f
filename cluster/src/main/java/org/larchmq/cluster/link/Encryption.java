package org.larchmq.cluster.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Puts TLS before the frames of a link, and explains handshakes that fail. */
final class Encryption {
    /** The event that says that the other end began without TLS. */
    static final Object MISSING = new Object();

    private static final long GOODBYE_MILLIS = 500;
    private static final byte HANDSHAKE_RECORD = 22;

    private Encryption() {}

    /** @param slow computes the handshake, which would hold up the shard */
    static ChannelHandler handler(MutualTls tls, boolean isDialing, Executor slow) {
        if (isDialing) return encrypting(tls.engine(true), slow);
        return new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
                    context.pipeline().replace(this, "tls", encrypting(tls.engine(false), slow));
                } else {
                    in.skipBytes(in.readableBytes());
                    context.fireUserEventTriggered(MISSING);
                }
            }
        };
    }

    private static SslHandler encrypting(SSLEngine engine, Executor slow) {
        SslHandler handler = new BoundedSslHandler(engine, slow);
        handler.setHandshakeTimeoutMillis(0); // a link has a time limit of its own
        handler.setCloseNotifyFlushTimeoutMillis(GOODBYE_MILLIS);
        return handler;
    }

    /** Says why TLS with a peer failed, with the remedy; null when the connection merely broke. */
    static String explain(String peer, Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "what listens at " + peer
                    + " speaks no TLS. Remedy: use TLS on all brokers of a cluster, or on none";
        }
        String message = String.valueOf(failure.getMessage()).replaceAll("\\p{Cntrl}", " ");
        if (isOutOfDate(failure)) {
            return "the certificate of " + peer + " has expired or is not valid yet (" + message
                    + "). Remedy: replace its tls.certificate, which needs no restart, or correct the clocks";
        }
        boolean isCertificate = failure.getCause() instanceof CertificateException || message.contains("certificate");
        if (!(failure instanceof SSLException) || !isCertificate) return null;
        String what = message.contains("Received fatal alert")
                ? "the broker at " + peer + " does not accept the certificate that it was shown"
                : peer + " is not accepted as a member (" + message + ")";
        return what + ". Remedy: use certificates for server and client authentication that tls.trust signs and"
                + " cluster.members names, on all brokers. After a renewal, run 'larchmq check certificate' on"
                + " each broker, and follow its remedy";
    }

    private static boolean isOutOfDate(Throwable failure) {
        for (Throwable e = failure; e != null; e = e.getCause()) {
            if (e instanceof CertificateExpiredException || e instanceof CertificateNotYetValidException) return true;
        }
        return false;
    }
}

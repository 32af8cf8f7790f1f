package org.larchmq.protocol.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Stands first in a connection to a port for TLS, until it has seen how the client begins: with a handshake, or without TLS.
 * Then it makes room for what encrypts, as soon as the {@link HandshakePace} allows, or says {@link WithoutTls} to the next
 * handler, which can still answer.
 */
public final class TlsGate extends ByteToMessageDecoder {
    /** The event that says that a client speaks no TLS. */
    public record WithoutTls(int firstFourBytes) {}

    /** The name of the handler that encrypts. */
    public static final String HANDLER = "tls";

    private static final int RECORD_HEADER_BYTES = 5;

    /** The largest record (RFC 8446, 5.1); a client sends no more before it has an answer. */
    private static final int MAX_WAITING_BYTES = RECORD_HEADER_BYTES + (16 << 10);

    private final TlsEnd end;
    private final List<String> applicationProtocols;
    private InetAddress address;
    private Runnable waiting; // null unless the handshake waits for its turn

    TlsGate(TlsEnd end) {
        this(end, List.of());
    }

    TlsGate(TlsEnd end, List<String> applicationProtocols) {
        this.applicationProtocols = applicationProtocols;
        this.end = end;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < RECORD_HEADER_BYTES) return;
        if (waiting != null) {
            if (in.readableBytes() > MAX_WAITING_BYTES) context.close();
        } else if (SslHandler.isEncrypted(in, false)) {
            address = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
            Runnable later = () -> beginSoon(context);
            if (end.mayBegin(address, later)) begin(context);
            else waiting = later;
        } else {
            WithoutTls event = new WithoutTls(in.readInt());
            in.skipBytes(in.readableBytes());
            context.fireUserEventTriggered(event);
        }
    }

    private void beginSoon(ChannelHandlerContext context) {
        try {
            new LoopTasks(context.executor(), context::fireExceptionCaught).execute(() -> begin(context));
        } catch (RejectedExecutionException stopped) {
            // the loop has ended, and has closed its connections
        }
    }

    private void begin(ChannelHandlerContext context) {
        if (!context.channel().isActive()) return;
        SslHandler handler = end.accepting(context.channel(), address);
        if (!applicationProtocols.isEmpty()) {
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setApplicationProtocols(applicationProtocols.toArray(String[]::new));
            handler.engine().setSSLParameters(parameters);
        }
        context.pipeline().replace(this, HANDLER, handler);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        if (waiting != null) end.pace().withdraw(address, waiting);
    }

    /** Returns whether a client waits for the answer to its handshake, and would understand nothing else. */
    public static boolean keepsWaiting(ChannelPipeline pipeline) {
        TlsGate gate = pipeline.get(TlsGate.class);
        return gate != null && gate.waiting != null;
    }

    /** Notes that the client has logged in, which shows that its handshake, if it made one, was worth the time. */
    public static void loggedIn(ChannelPipeline pipeline) {
        if (pipeline.get(HANDLER) instanceof MeteredSslHandler tls) tls.used(HandshakePace.Use.LOGGED_IN);
    }

    /** Notes that the client is sent to another broker before its login; see {@link #loggedIn}. */
    public static void sentOn(ChannelPipeline pipeline) {
        if (pipeline.get(HANDLER) instanceof MeteredSslHandler tls) tls.used(HandshakePace.Use.SENT_ON);
    }

    /** Returns the certificates that the client has shown to the {@link #HANDLER}, its own first. */
    public static List<X509Certificate> clientChain(ChannelHandler tls) {
        try {
            return Stream.of(((SslHandler) tls).engine().getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }
}

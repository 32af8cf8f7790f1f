package org.larchmq.protocol.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Ends a connection that sends many TLS records without data. Key updates and renegotiations cost the event loop much
 * time, and no limit of the protocol above ever sees them.
 */
final class MeteredSslHandler extends SslHandler {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int BYTES_PER_WINDOW = 16 << 10;

    /** What a short record counts as, so that a window has at most 64. */
    private static final int MIN_RECORD_BYTES = 256;

    private boolean hasData;
    private long windowNanos = System.nanoTime();
    private int bytesWithoutData;

    MeteredSslHandler(SSLEngine engine, Executor slowTasks) {
        super(engine, slowTasks);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        context.pipeline().addAfter(context.name(), null, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext next, Object data) {
                hasData = true;
                next.fireChannelRead(data);
            }
        });
        super.handlerAdded(context);
    }

    /** With the JDK's engine each call takes at most one record. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws SSLException {
        if (bytesWithoutData > BYTES_PER_WINDOW) {
            in.skipBytes(in.readableBytes());
            return;
        }
        boolean isEstablished = handshakeFuture().isDone();
        int before = in.readableBytes();
        hasData = false;
        super.decode(context, in, out);
        int taken = before - in.readableBytes();
        if (taken > 0 && !hasData) count(isEstablished ? Math.max(MIN_RECORD_BYTES, taken) : MIN_RECORD_BYTES);
    }

    private void count(int bytes) throws SSLException {
        long now = System.nanoTime();
        if (now - windowNanos > WINDOW_NANOS) {
            windowNanos = now;
            bytesWithoutData = 0;
        }
        bytesWithoutData += bytes;
        if (bytesWithoutData > BYTES_PER_WINDOW)
            throw new SSLException("the client sends too many records without data, such as key updates");
    }
}

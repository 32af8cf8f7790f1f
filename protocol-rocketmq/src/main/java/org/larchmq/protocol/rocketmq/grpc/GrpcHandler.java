package org.larchmq.protocol.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.connection.ProtocolHandler;
import org.larchmq.protocol.edge.ProtocolDetector;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Failures;

/** Feeds a connection's bytes to Netty's HTTP/2 codec, and turns its streams into {@link GrpcCall}s. */
@NullMarked
final class GrpcHandler implements ProtocolHandler {
    /** The codec buffers partial frames itself. Slices keep the connection's turns short. */
    private static final int SLICE_BYTES = 16 << 10;

    private static final int MAX_STREAMS = 1024;
    private static final int WINDOW_BYTES = 1 << 20;

    private final EdgeConnection connection;
    private final int maxRequestBytes;
    private final Supplier<SslHandler> tls;
    private final MessagingService service;
    private final Http2ConnectionHandler http2;
    private final Map<Integer, GrpcCall> calls = new HashMap<>(4);
    private final ArrayDeque<Runnable> beforeFlush = new ArrayDeque<>(0);
    private @Nullable ChannelHandlerContext context;
    private boolean hasRead;

    GrpcHandler(EdgeConnection connection, RocketMqSettings settings, Supplier<SslHandler> tls) {
        this.connection = connection;
        this.maxRequestBytes = settings.maxRequestBytes();
        this.tls = tls;
        this.service = new MessagingService(connection, settings, beforeFlush::add);
        this.http2 = new Http2ConnectionHandlerBuilder()
                .server(true)
                .frameListener(new Frames())
                .gracefulShutdownTimeoutMillis(0)
                .initialSettings(Http2Settings.defaultSettings()
                        .maxConcurrentStreams(MAX_STREAMS)
                        .initialWindowSize(WINDOW_BYTES))
                .build();
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                GrpcCall call = calls.remove(stream.id());
                if (call != null) connection.run(call::streamClosed);
            }
        });
    }

    @Override
    public int frameBytes(ByteBuf in) {
        return Math.min(SLICE_BYTES, in.readableBytes());
    }

    @Override
    public void frame(ByteBuf frame) {
        ChannelHandlerContext socket = connection.context();
        if (socket == null) return; // closing the socket cancels all calls, and gRPC has no one-way calls
        if (context == null) addCodecs(socket, ProtocolDetector.isTls(frame.getInt(frame.readerIndex())));
        hasRead = true;
        socket.fireChannelRead(frame.copy());
    }

    private void addCodecs(ChannelHandlerContext socket, boolean isTls) {
        var pipeline = socket.pipeline();
        String previous = socket.name();
        if (isTls) {
            if (connection.route().isTls()) throw ProtocolException.malformed("a second TLS handshake within TLS");
            pipeline.addAfter(previous, "grpc-tls", tls.get());
            previous = "grpc-tls";
        }
        pipeline.addAfter(previous, "http2", http2);
        ChannelHandlerContext added = pipeline.context(http2);
        context = added;
        try {
            http2.decoder()
                    .flowController()
                    .incrementWindowSize(http2.connection().connectionStream(), WINDOW_BYTES);
        } catch (Http2Exception e) {
            http2.onError(added, true, e);
        }
    }

    @Override
    public void flush() {
        while (!beforeFlush.isEmpty() && connection.isOpen())
            beforeFlush.remove().run();
        if (!hasRead) return;
        hasRead = false;
        ChannelHandlerContext socket = connection.context();
        if (socket != null) socket.fireChannelReadComplete();
    }

    @Override
    public void closing(ErrorCode code, String why) {
        if (context == null || !connection.channel().isActive()) return;
        var refusal = new Answer.Refused(code, why);
        List.copyOf(calls.values()).forEach(call -> call.refuse(refusal));
        http2.flush(context);
        Http2Error error = code == ErrorCode.PROTOCOL ? Http2Error.PROTOCOL_ERROR : Http2Error.NO_ERROR;
        http2.goAway(
                context,
                http2.connection().remote().lastStreamCreated(),
                error.code(),
                Unpooled.copiedBuffer(Failures.text(refusal), UTF_8),
                context.newPromise());
    }

    @Override
    public void closed() {
        service.closed();
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int streamId,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast) {
            connection.run(() -> {
                GrpcCall call = calls.get(streamId);
                if (call == null) {
                    // The codec enforces the limit only once the client has acknowledged it.
                    if (calls.size() == MAX_STREAMS)
                        throw new ProtocolException(
                                ErrorCode.LIMIT_REACHED,
                                "a connection has at most " + MAX_STREAMS + " concurrent calls");
                    call = new GrpcCall(connection, http2.encoder(), ctx, streamId, maxRequestBytes);
                    calls.put(streamId, call);
                    service.start(call, headers);
                }
                if (isLast) call.read(Unpooled.EMPTY_BUFFER, true);
            });
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean isLast) {
            int consumedBytes = data.readableBytes() + padding;
            GrpcCall call = calls.get(streamId);
            if (call != null) connection.run(() -> call.read(data, isLast));
            return consumedBytes;
        }
    }
}

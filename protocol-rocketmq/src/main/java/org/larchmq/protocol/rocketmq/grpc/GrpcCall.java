package org.larchmq.protocol.rocketmq.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.Reply;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.session.MemoryAccount;

/**
 * One call on an HTTP/2 stream. Each message has a prefix: a compression flag and a length of four bytes. A failure is reported in
 * RocketMQ's status, which is field 1 of every response, because the SDKs choose their exceptions by it.
 */
@NullMarked
final class GrpcCall implements Reply {
    static final int STATUS_FIELD = 1;
    private static final int PREFIX_BYTES = 5;
    /** Bounds the output that waits for a client's flow-control window. */
    private static final int MAX_PENDING_BYTES = 64 << 20;

    private static final int WRITE_OVERHEAD_BYTES = 256;
    private static final Http2Headers HEADERS = new DefaultHttp2Headers()
            .status(AsciiString.of("200"))
            .add(AsciiString.of("content-type"), AsciiString.of("application/grpc"));
    private static final Http2Headers OK =
            new DefaultHttp2Headers().add(AsciiString.of("grpc-status"), AsciiString.of("0"));

    private final EdgeConnection connection;
    private final Http2ConnectionEncoder encoder;
    private final ChannelHandlerContext context;
    private final int streamId;
    private final int maxRequestBytes;
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    private @Nullable ByteBuffer request;
    /** Null when no further request is expected. */
    private @Nullable Consumer<ProtoMessage> handler;

    private @Nullable Runnable cancelled;
    private @Nullable Runnable ended;
    private String timeout = "";
    private boolean isStreaming;
    private boolean hasResponded;
    private boolean isOver;

    GrpcCall(
            EdgeConnection connection,
            Http2ConnectionEncoder encoder,
            ChannelHandlerContext context,
            int streamId,
            int maxRequestBytes) {
        this.connection = connection;
        this.encoder = encoder;
        this.context = context;
        this.streamId = streamId;
        this.maxRequestBytes = maxRequestBytes;
    }

    /** @param streaming whether the client sends several requests */
    void onRequest(boolean streaming, Consumer<ProtoMessage> next) {
        isStreaming = streaming;
        handler = next;
    }

    void onCancel(Runnable task) {
        cancelled = task;
    }

    /** Runs a task when the call is finished or cancelled. */
    void onEnd(Runnable task) {
        ended = task;
    }

    /** Takes the header {@code grpc-timeout}; empty if there is none. */
    void setTimeout(String header) {
        timeout = header;
    }

    /** How long the client waits for the response; {@link Long#MAX_VALUE} without a deadline. */
    long timeoutMillis() {
        return parseTimeout(timeout);
    }

    static long parseTimeout(String header) {
        if (header.isEmpty()) return Long.MAX_VALUE;
        TimeUnit unit = switch (header.charAt(header.length() - 1)) {
            case 'H' -> TimeUnit.HOURS;
            case 'M' -> TimeUnit.MINUTES;
            case 'S' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MILLISECONDS;
            case 'u' -> TimeUnit.MICROSECONDS;
            case 'n' -> TimeUnit.NANOSECONDS;
            default -> throw ProtocolException.malformed("grpc-timeout must end with one of H, M, S, m, u and n");
        };
        return unit.toMillis(SystemProperties.number("grpc-timeout", header.substring(0, header.length() - 1)));
    }

    boolean isOver() {
        return isOver;
    }

    void read(ByteBuf data, boolean isLast) {
        attempt(() -> {
            while (handler != null && data.isReadable()) readRequest(data, handler);
            if (!isLast || handler == null) return;
            if (!isStreaming || prefix.position() > 0) throw ProtocolException.malformed("the request is incomplete");
            finish();
        });
    }

    private void readRequest(ByteBuf data, Consumer<ProtoMessage> next) {
        if (!fill(prefix, data)) return;
        if (request == null) request = allocate();
        ByteBuffer complete = request;
        if (!fill(complete, data)) return;
        discardRequest();
        if (!isStreaming) handler = null;
        next.accept(new ProtoMessage(complete.flip()));
    }

    private ByteBuffer allocate() {
        if (prefix.get(0) != 0)
            throw new ProtocolException(ErrorCode.UNSUPPORTED, "gRPC compression is not supported; turn it off");
        long size = Integer.toUnsignedLong(prefix.getInt(1));
        if (size > maxRequestBytes) {
            connection.endpoint().tallies().refused(ErrorCode.MESSAGE_TOO_LARGE);
            throw new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a request of " + size + " bytes exceeds rocketmq.maxBody; send less, or raise the limit");
        }
        connection.memory().reserve(size);
        return ByteBuffer.allocate((int) size);
    }

    private static boolean fill(ByteBuffer target, ByteBuf data) {
        int length = Math.min(target.remaining(), data.readableBytes());
        data.readBytes(target.array(), target.position(), length);
        return !target.position(target.position() + length).hasRemaining();
    }

    private void discardRequest() {
        if (request != null) connection.memory().release(request.capacity());
        request = null;
        prefix.clear();
    }

    /** Sends one response of a stream. */
    void write(ProtoWriter response) {
        if (isOver) return;
        startResponse();
        ByteBuffer bytes = response.toBuffer();
        long costBytes = (long) bytes.remaining() + WRITE_OVERHEAD_BYTES;
        ByteBuf framed = context.alloc()
                .buffer(PREFIX_BYTES + bytes.remaining())
                .writeByte(0)
                .writeInt(bytes.remaining())
                .writeBytes(bytes);
        MemoryAccount memory = connection.memory();
        memory.addOutput(costBytes);
        encoder.writeData(context, streamId, framed, 0, false, context.newPromise())
                .addListener(written -> {
                    memory.addOutput(-costBytes);
                    if (memory.outputBytes() == 0) connection.outputDrained();
                });
        if (memory.outputBytes() > MAX_PENDING_BYTES)
            connection.fatal(ErrorCode.LIMIT_REACHED, "the client does not read its responses");
    }

    private void startResponse() {
        if (!hasResponded) encoder.writeHeaders(context, streamId, HEADERS, 0, false, context.newPromise());
        hasResponded = true;
    }

    /** Sends the last response. */
    void respond(ProtoWriter response) {
        write(response);
        finish();
    }

    void succeed() {
        respond(Status.OK.response());
    }

    @Override
    public void refuse(Answer.Refused why) {
        respond(Status.of(why.code()).response(Failures.text(why)));
    }

    void finish() {
        finish(OK);
    }

    /** Ends a call of another service with gRPC's own status UNIMPLEMENTED. */
    void rejectService() {
        finish(new DefaultHttp2Headers()
                .add("grpc-status", "12")
                .add("grpc-message", "this port serves only apache.rocketmq.v2.MessagingService"));
    }

    private void finish(Http2Headers trailers) {
        if (isOver) return;
        end();
        startResponse();
        encoder.writeHeaders(context, streamId, trailers, 0, true, context.newPromise());
    }

    void streamClosed() {
        if (isOver) return;
        end();
        if (cancelled != null) cancelled.run();
    }

    private void end() {
        isOver = true;
        handler = null;
        discardRequest();
        if (ended != null) ended.run();
    }
}

package org.larchmq.protocol.rocketmq.remoting;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.client.Failures;
import org.larchmq.protocol.rocketmq.client.PullReply;
import org.larchmq.protocol.rocketmq.message.Json;

/** Collects a connection's frames into few writes, and bounds its unanswered requests. */
@NullMarked
final class CommandWriter {
    private static final int WRITE_BYTES = 64 << 10;
    /** Includes the long polls, one for each queue of each consumed topic. */
    private static final int MAX_PENDING_REQUESTS = 32_768;

    private static final long CALL_TIMEOUT_MILLIS = 2_000;

    private final EdgeConnection connection;
    private final Map<Integer, Consumer<@Nullable Command>> calls = new HashMap<>(0);
    private @Nullable ByteBuf buffer;
    private boolean isBinary;
    private int pendingRequests;
    private int lastOpaque;

    CommandWriter(EdgeConnection connection) {
        this.connection = connection;
    }

    /** Starts the response to a request. */
    Response responseTo(Command request) {
        isBinary = request.readsBinary();
        if (++pendingRequests == MAX_PENDING_REQUESTS) connection.pauseReads();
        return new Response(request.opaque(), (request.flag() & Command.ONE_WAY) != 0);
    }

    /** Sends a one-way request to the client. */
    void request(int code, Map<String, ?> fields, List<ByteBuffer> body) {
        write(code, ++lastOpaque, Command.ONE_WAY, "", fields, body);
    }

    /** Sends a request to the client. The callback gets its response, or null after a timeout or when the connection ends. */
    void call(int code, Map<String, ?> fields, Consumer<@Nullable Command> done) {
        int opaque = ++lastOpaque;
        calls.put(opaque, done);
        write(code, opaque, 0, "", fields, List.of());
        connection.schedule(() -> completeCall(opaque, null), CALL_TIMEOUT_MILLIS);
    }

    void completeCall(int opaque, @Nullable Command response) {
        Consumer<@Nullable Command> done = calls.remove(opaque);
        if (done != null) done.accept(response);
    }

    void abortCalls() {
        for (int opaque : List.copyOf(calls.keySet())) completeCall(opaque, null);
    }

    /** The protocol has no error for a whole connection. Clients log a response that matches no request. */
    void connectionError(Answer.Refused why) {
        write(ResponseCode.of(why.code()), -1, Command.RESPONSE, Failures.text(why), Map.of(), List.of());
    }

    private void write(int code, int opaque, int flag, String remark, Map<String, ?> fields, List<ByteBuffer> body) {
        int bodyBytes = 0;
        for (ByteBuffer part : body) bodyBytes += part.remaining();
        if (buffer == null) buffer = connection.channel().alloc().ioBuffer(1024 + bodyBytes);
        Command.encode(buffer, isBinary, code, opaque, flag, remark, fields, bodyBytes);
        buffer.ensureWritable(bodyBytes);
        for (ByteBuffer part : body)
            buffer.writeBytes(part.array(), part.arrayOffset() + part.position(), part.remaining());
        if (buffer.readableBytes() >= WRITE_BYTES) flush();
    }

    void flush() {
        ByteBuf full = buffer;
        buffer = null;
        if (full != null) connection.channel().write(full);
    }

    /** Only the first outcome counts. */
    final class Response implements PullReply {
        private final int opaque;
        private final boolean isOneWay;
        private boolean isSent;

        private Response(int opaque, boolean isOneWay) {
            this.opaque = opaque;
            this.isOneWay = isOneWay;
        }

        boolean isOneWay() {
            return isOneWay;
        }

        void succeed() {
            succeed(Map.of());
        }

        void succeed(Map<String, ?> fields) {
            send(ResponseCode.SUCCESS, "", fields, List.of());
        }

        void succeedWithOffset(long offset) {
            succeed(Map.of("offset", offset));
        }

        @Override
        public void pulled(Status status, long next, long min, long max, List<ByteBuffer> messages) {
            Map<String, ?> fields =
                    Map.of("nextBeginOffset", next, "minOffset", min, "maxOffset", max, "suggestWhichBrokerId", 0);
            send(ResponseCode.of(status), "", fields, messages);
        }

        void succeedWithJson(Object body) {
            send(ResponseCode.SUCCESS, "", Map.of(), List.of(ByteBuffer.wrap(Json.encode(body))));
        }

        @Override
        public void refuse(Answer.Refused why) {
            if (isOneWay) log("a one-way request failed: ", why);
            send(ResponseCode.of(why.code()), Failures.text(why), Map.of(), List.of());
        }

        /** Logs a refusal that the client would misread, and lets the client time out instead. */
        void abandon(Answer.Refused why) {
            if (finish()) log("a request gets no response: ", why);
        }

        private void log(String what, Answer.Refused why) {
            String text = what + why.why().replaceAll("\\p{Cntrl}", " ");
            connection.endpoint().refusals().report(connection.route().client(), why.code(), text);
        }

        void send(int code, String remark, Map<String, ?> fields, List<ByteBuffer> body) {
            if (finish() && !isOneWay) write(code, opaque, Command.RESPONSE, remark, fields, body);
        }

        private boolean finish() {
            if (isSent) return false;
            isSent = true;
            if (pendingRequests-- == MAX_PENDING_REQUESTS) connection.resumeReads();
            return true;
        }
    }
}

package org.larchmq.protocol.stomp.frame;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Identity;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Decodes what a client sends, for a {@code ProtocolHandler}.
 *
 * <pre>
 * frame = command EOL *(name ":" value EOL) EOL body NUL
 * EOL   = [CR] LF; between frames it is a heartbeat
 * </pre>
 *
 * The body has {@code content-length} bytes, or ends at the first NUL. A small frame stays in the connection's input until it is
 * whole, and a large body is passed on in parts. Searches resume where they stopped, so slow input takes linear time. After a
 * {@link ProtocolException}, only {@link #receipt} and {@link #parsedBytes} may be used.
 */
@NullMarked
public final class FrameDecoder {
    public static final int MAX_HEAD_BYTES = 64 << 10;
    public static final int MAX_HEADERS = 1000;
    public static final int MAX_LOGIN_HEAD_BYTES = Identity.MAX_TOKEN_BYTES + (4 << 10);
    public static final int MAX_LOGIN_HEADERS = 64;
    /** A larger body is streamed, in parts of at most this size. */
    public static final int PART_BYTES = 64 << 10;

    private static final int MAX_COMMAND_BYTES = 16;
    /** Simple clients write extra line ends where a frame has no body. */
    private static final int MAX_PADDING_BYTES = 8;
    /** Two strings, and their entries in the maps of the frame and of a streamed message. */
    private static final int HEADER_OVERHEAD_BYTES = 192;

    /** Gets at most one call for each {@link FrameDecoder#frame}. A buffer is valid only during the call. */
    public interface Listener {
        void frame(Frame frame, ByteBuffer body);

        /** Begins a SEND with a large body. */
        void bodyStart(Frame frame);

        void bodyPart(ByteBuffer part);

        /** The large body is complete and properly terminated. */
        void bodyEnd();
    }

    private enum Unit {
        HEARTBEATS,
        WHOLE_FRAME,
        HEAD,
        BODY_PART,
        BODY_END
    }

    private final Listener listener;
    private StompVersion version = StompVersion.V1_0;
    private boolean isLoggedIn;
    private int maxBodyBytes;

    /** What has been found at the reader index, if {@link #unitBytes} is not 0. */
    private Unit unit = Unit.HEARTBEATS;

    private int unitBytes;
    private @Nullable HeadParser parser;
    private @Nullable Frame head;
    private int headBytes;
    private int searchedBytes;
    /** Negative if the frame has none. */
    private long contentLength;

    private boolean isStreaming;
    private long streamedBytes;

    public FrameDecoder(Listener listener) {
        this.listener = listener;
    }

    /** Applies the version and the full limits, from the next frame on. */
    public void loggedIn(StompVersion version, int maxBodyBytes) {
        this.version = version;
        this.maxBodyBytes = maxBodyBytes;
        isLoggedIn = true;
    }

    /** The receipt that the current frame asks for. It remains available if decoding or the listener has thrown. */
    public @Nullable String receipt() {
        return parser == null ? null : parser.receipt();
    }

    /** Estimates the heap that the headers of the current frame take. */
    public int parsedBytes() {
        return parser == null ? 0 : Character.BYTES * headBytes + HEADER_OVERHEAD_BYTES * parser.headerCount();
    }

    /** Whether a streamed body is unfinished. */
    public boolean isInFrame() {
        return isStreaming;
    }

    /** Whether a frame of any size has begun and is not handled completely. */
    public boolean hasPartialFrame() {
        return searchedBytes > 0;
    }

    /** Returns how many bytes to pass to {@link #frame}, without consuming any; 0 if more are needed to tell. */
    public int frameBytes(ByteBuf in) {
        if (unitBytes > 0 || !in.isReadable()) return unitBytes;
        if (isStreaming) return findPart(in);
        if (parser == null) {
            int bytes = heartbeatBytes(in);
            if (bytes > 0) return found(Unit.HEARTBEATS, bytes);
        }
        while (head == null) if (!readLine(in)) return 0;
        return findBody(in);
    }

    private int found(Unit kind, int bytes) {
        unit = kind;
        unitBytes = bytes;
        return bytes;
    }

    private static int heartbeatBytes(ByteBuf in) {
        int length = Math.min(in.readableBytes(), PART_BYTES);
        int end = in.forEachByte(in.readerIndex(), length, b -> b == '\n' || b == '\r');
        return end < 0 ? length : end - in.readerIndex();
    }

    private boolean readLine(ByteBuf in) {
        int start = in.readerIndex();
        int maxHeadBytes = isLoggedIn ? MAX_HEAD_BYTES : MAX_LOGIN_HEAD_BYTES;
        int limit = parser == null ? MAX_COMMAND_BYTES : maxHeadBytes;
        int available = Math.min(in.readableBytes(), limit);
        int end = in.forEachByte(start + searchedBytes, available - searchedBytes, b -> b != '\n' && b != 0);
        searchedBytes = end < 0 ? available : end + 1 - start;
        if (end < 0 && available < limit) return false;
        if (end < 0 || in.getByte(end) == 0) {
            if (parser == null) throw HeadParser.unknownCommand(in.toString(start, searchedBytes, ISO_8859_1));
            if (end < 0) throw headTooLarge(limit + " bytes of headers");
            throw ProtocolException.malformed(
                    "a frame has a NUL among its headers; end the headers with an empty line");
        }
        int at = start + headBytes;
        headBytes = searchedBytes;
        parseLine(in, at, end - at);
        return true;
    }

    private void parseLine(ByteBuf in, int at, int length) {
        if (parser == null) {
            parser = new HeadParser(in.toString(at, length, ISO_8859_1), version);
        } else if (length == 0 || (length == 1 && in.getByte(at) == '\r')) {
            head = parser.finish();
            // some clients copy all headers of a MESSAGE, and so its length, into their ACK
            contentLength = head.command() == Command.SEND ? head.number("content-length", -1, 0, Long.MAX_VALUE) : -1;
            checkBodySize(contentLength);
        } else {
            int limit = isLoggedIn ? MAX_HEADERS : MAX_LOGIN_HEADERS;
            if (parser.headerCount() == limit) throw headTooLarge(limit + " headers");
            parser.header(in, at, length);
        }
    }

    private ProtocolException headTooLarge(String limit) {
        return ProtocolException.malformed("a frame may have at most " + limit
                + (isLoggedIn ? "; move data into the body" : " before login; remove some"));
    }

    private int findBody(ByteBuf in) {
        if (contentLength > PART_BYTES) return found(Unit.HEAD, headBytes);
        if (contentLength >= 0) return found(Unit.WHOLE_FRAME, headBytes + (int) contentLength + 1);
        int start = in.readerIndex();
        int available = Math.min(in.readableBytes(), headBytes + PART_BYTES + 1);
        int end = in.indexOf(start + searchedBytes, start + available, (byte) 0);
        searchedBytes = end < 0 ? available : end - start;
        checkBodySize(searchedBytes - headBytes);
        if (end >= 0) return found(Unit.WHOLE_FRAME, searchedBytes + 1);
        return searchedBytes - headBytes > PART_BYTES ? found(Unit.HEAD, headBytes) : 0;
    }

    private int findPart(ByteBuf in) {
        int bytes = Math.min(in.readableBytes(), PART_BYTES);
        if (contentLength >= 0) {
            bytes = (int) Math.min(bytes, contentLength - streamedBytes);
        } else {
            int beforeNul = in.bytesBefore(bytes, (byte) 0);
            if (beforeNul >= 0) bytes = beforeNul;
            checkBodySize(streamedBytes + bytes);
        }
        return bytes == 0 ? found(Unit.BODY_END, 1) : found(Unit.BODY_PART, bytes);
    }

    private void checkBodySize(long bytes) {
        if (bytes <= 0) return;
        if (requireNonNull(head).command() != Command.SEND) {
            if (bytes > MAX_PADDING_BYTES) throw unexpectedBody();
        } else if (!isLoggedIn) {
            throw ProtocolException.malformed("the first frame must be CONNECT or STOMP, not SEND");
        } else if (bytes > maxBodyBytes) {
            throw new ProtocolException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the message exceeds limits.maxMessage (" + maxBodyBytes
                            + " bytes); send a smaller one or raise the limit");
        }
    }

    private ProtocolException unexpectedBody() {
        return ProtocolException.malformed(
                requireNonNull(head).command() + " cannot have a body; send NUL after the empty line");
    }

    /** Handles exactly the bytes that {@link #frameBytes} has asked for. */
    public void frame(ByteBuf bytes) {
        unitBytes = 0;
        switch (unit) {
            case HEARTBEATS -> {}
            case WHOLE_FRAME -> {
                checkTerminator(bytes);
                listener.frame(requireNonNull(head), bodyOf(bytes));
                endFrame();
            }
            case HEAD -> {
                isStreaming = true;
                listener.bodyStart(requireNonNull(head));
            }
            case BODY_PART -> {
                streamedBytes += bytes.readableBytes();
                listener.bodyPart(bytes.nioBuffer());
            }
            case BODY_END -> {
                checkTerminator(bytes);
                isStreaming = false;
                listener.bodyEnd();
                endFrame();
            }
        }
    }

    private ByteBuffer bodyOf(ByteBuf frame) {
        ByteBuf body = frame.slice(frame.readerIndex() + headBytes, frame.readableBytes() - headBytes - 1);
        if (requireNonNull(head).command() != Command.SEND
                && body.skipBytes(heartbeatBytes(body)).isReadable()) throw unexpectedBody();
        return body.nioBuffer();
    }

    private void checkTerminator(ByteBuf bytes) {
        if (bytes.getByte(bytes.writerIndex() - 1) == 0) return;
        throw ProtocolException.malformed("no NUL follows the " + contentLength
                + " bytes that content-length announces; count the body in bytes, not characters");
    }

    private void endFrame() {
        parser = null;
        head = null;
        headBytes = 0;
        searchedBytes = 0;
        streamedBytes = 0;
    }
}

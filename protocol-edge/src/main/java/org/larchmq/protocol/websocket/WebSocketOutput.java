package org.larchmq.protocol.websocket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.larchmq.protocol.websocket.FrameLayout.BINARY;
import static org.larchmq.protocol.websocket.FrameLayout.CLOSE;
import static org.larchmq.protocol.websocket.FrameLayout.CONTINUATION;
import static org.larchmq.protocol.websocket.FrameLayout.FINAL;
import static org.larchmq.protocol.websocket.FrameLayout.LENGTH_16;
import static org.larchmq.protocol.websocket.FrameLayout.MAX_CONTROL_BYTES;
import static org.larchmq.protocol.websocket.FrameLayout.PONG;
import static org.larchmq.protocol.websocket.FrameLayout.TEXT;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.connection.EdgeConnection;

/** Encodes the broker's frames. */
@NullMarked
final class WebSocketOutput {
    /** Clients built on Netty refuse larger frames by default. */
    private static final int FRAGMENT_BYTES = 0xFFFF;

    private static final int MAX_UNSENT_PONGS = 16;

    private final Channel channel;
    private boolean isInMessage;
    private int unsentPongs;
    private byte @Nullable [] latestPing;
    private @Nullable ByteBuffer closePayload;
    private boolean isClosed;

    WebSocketOutput(Channel channel) {
        this.channel = channel;
    }

    /** See {@link EdgeConnection#writePart}. */
    void writePart(ByteBuf bytes, boolean isText, boolean isLast) {
        try {
            int opcode = CONTINUATION;
            if (!isInMessage) opcode = isText && new Utf8Check().accepts(bytes, isLast) ? TEXT : BINARY;
            isInMessage = !isLast;
            while (bytes.readableBytes() > FRAGMENT_BYTES) {
                write(opcode, bytes.readSlice(FRAGMENT_BYTES));
                opcode = CONTINUATION;
            }
            write(isLast ? FINAL | opcode : opcode, bytes);
        } finally {
            bytes.release();
        }
    }

    /** A client that does not read gets an answer only to its latest ping (RFC 6455, section 5.5.3). */
    void pong(byte[] payload) {
        if (unsentPongs == MAX_UNSENT_PONGS) {
            latestPing = payload;
            return;
        }
        latestPing = null;
        unsentPongs++;
        write(FINAL | PONG, Unpooled.wrappedBuffer(payload)).addListener(sent -> {
            unsentPongs--;
            if (latestPing == null) return;
            pong(latestPing);
            channel.flush();
        });
    }

    /** Sets what {@link #close} sends, unless that is already decided. A long reason is cut between characters. */
    void closeWith(int status, String reason) {
        if (closePayload != null) return;
        ByteBuffer payload = ByteBuffer.allocate(MAX_CONTROL_BYTES).putShort((short) status);
        UTF_8.newEncoder().encode(CharBuffer.wrap(reason), payload, true);
        closePayload = payload.flip();
    }

    void close() {
        closeWith(WebSocketCloseStatus.NORMAL_CLOSURE.code(), "");
        write(FINAL | CLOSE, Unpooled.wrappedBuffer(requireNonNull(closePayload)));
        isClosed = true;
    }

    private ChannelFuture write(int firstByte, ByteBuf payload) {
        if (isClosed) return channel.newSucceededFuture();
        int size = payload.readableBytes();
        ByteBuf frame = channel.alloc().directBuffer(4 + size).writeByte(firstByte);
        if (size < LENGTH_16) frame.writeByte(size);
        else frame.writeByte(LENGTH_16).writeShort(size);
        return channel.write(frame.writeBytes(payload));
    }
}

package org.larchmq.protocol.session;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.wire.Protocol;

/**
 * A message body that arrives in pieces. It streams to the log if no other upload of its session does, and is buffered within the
 * memory budget otherwise. A failure is reported when the message is sent.
 */
@NullMarked
public final class Upload {
    private final BrokerChannel channel;
    private final Consumer<Upload> changed;
    private final ArrayDeque<ByteBuffer> parts = new ArrayDeque<>(2);
    private @Nullable ProtocolException failure;
    private int sizeBytes;
    private int storedBytes;
    private boolean isFinished;

    Upload(BrokerChannel channel, Consumer<Upload> changed) {
        this.channel = channel;
        this.changed = changed;
    }

    /** Appends a copy of the remaining bytes. */
    public void write(ByteBuffer bytes) {
        try {
            int limit = channel.door().maxMessageBytes();
            if (bytes.remaining() > limit - sizeBytes) {
                throw new ProtocolException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "the message exceeds limits.maxMessage (" + limit
                                + " bytes); send a smaller one or raise the limit");
            }
            for (int at = bytes.position(); at < bytes.limit() && failure == null; ) {
                ByteBuffer part = partWithRoom();
                int length = Math.min(part.remaining(), bytes.limit() - at);
                part.put(bytes.slice(at, length));
                at += length;
                sizeBytes += length;
                if (parts.size() > 1) changed.accept(this);
            }
        } catch (ProtocolException e) {
            fail(e);
        }
    }

    private ByteBuffer partWithRoom() {
        if (parts.isEmpty() || !parts.getLast().hasRemaining()) {
            channel.host().memory().reserve(Protocol.PART_BYTES);
            parts.add(ByteBuffer.allocate(Protocol.PART_BYTES));
        }
        return parts.getLast();
    }

    public void abort() {
        fail(new ProtocolException(ErrorCode.ILLEGAL_STATE, "the upload was aborted"));
    }

    private void fail(ProtocolException why) {
        if (failure != null) return;
        failure = why;
        while (!parts.isEmpty()) takePart();
        changed.accept(this);
    }

    boolean hasFailed() {
        return failure != null;
    }

    private ByteBuffer takePart() {
        channel.host().memory().release(Protocol.PART_BYTES);
        return parts.remove().flip();
    }

    /** Returns the whole body if it needs no parts. */
    @Nullable
    ByteBuffer takeIfSmall() {
        if (failure != null || sizeBytes > Protocol.PART_BYTES) return null;
        return parts.isEmpty() ? ByteBuffer.allocate(0) : takePart();
    }

    /** Returns the size of the body, or throws its failure. */
    int finish() {
        if (failure != null) throw failure;
        isFinished = true;
        return sizeBytes;
    }

    boolean hasCompletePart() {
        return parts.size() > (isFinished ? 0 : 1);
    }

    void storePart() {
        ByteBuffer part = takePart();
        channel.call(broker -> broker.part(storedBytes, part, 0, part.limit()));
        storedBytes += part.limit();
    }
}

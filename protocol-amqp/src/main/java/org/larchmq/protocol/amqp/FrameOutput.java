package org.larchmq.protocol.amqp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Encoder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gathers a connection's frames into few writes. */
@NullMarked
final class FrameOutput {
    static final int FRAME_HEADER_BYTES = 8;
    static final int AMQP_FRAME = 0, SASL_FRAME = 1;

    private static final int GATHERED_BYTES = 32 << 10;

    private final Channel channel;
    private @Nullable ByteBuf gathered;

    FrameOutput(Channel channel) {
        this.channel = channel;
    }

    void protocolHeader(long header) {
        room(Long.BYTES).writeLong(header);
    }

    /** Writes a frame on channel 0, outside the engine. Without a body it is a heartbeat. */
    void frame(int type, @Nullable Object performative) {
        ProtonBuffer body = ProtonBufferAllocator.defaultAllocator().allocate();
        Encoder encoder = type == SASL_FRAME ? CodecFactory.getSaslEncoder() : CodecFactory.getEncoder();
        if (performative != null) encoder.writeObject(body, encoder.newEncoderState(), performative);
        room(FRAME_HEADER_BYTES)
                .writeInt(FRAME_HEADER_BYTES + body.getReadableBytes())
                .writeByte(FRAME_HEADER_BYTES / 4)
                .writeByte(type)
                .writeShort(0);
        if (performative != null) write(body);
    }

    void write(ProtonBuffer bytes) {
        int size = bytes.getReadableBytes();
        ByteBuf out = room(size);
        bytes.copyInto(bytes.getReadOffset(), out.nioBuffer(out.writerIndex(), size), 0, size);
        out.writerIndex(out.writerIndex() + size);
    }

    private ByteBuf room(int bytes) {
        if (gathered != null && gathered.writableBytes() >= bytes) return gathered;
        int usual = gathered == null ? 2048 : GATHERED_BYTES;
        flush();
        gathered = channel.alloc().directBuffer(Math.max(bytes, usual));
        return gathered;
    }

    /** Passes the gathered bytes to the channel. */
    void flush() {
        ByteBuf full = gathered;
        gathered = null;
        if (full != null) channel.write(full);
    }
}

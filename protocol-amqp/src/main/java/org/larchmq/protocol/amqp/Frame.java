package org.larchmq.protocol.amqp;

import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A received AMQP frame that is not empty (specification 2.3). The payload stays valid. */
@NullMarked
record Frame(int channel, Performative performative, ByteBuffer payload, int sizeBytes) {
    /**
     * Returns null for a heartbeat.
     *
     * @throws Violation if the frame is malformed
     */
    static @Nullable Frame decode(byte[] bytes, DecoderState state) {
        int bodyAt = 4 * (bytes[4] & 0xFF);
        if (bodyAt < FrameOutput.FRAME_HEADER_BYTES || bodyAt > bytes.length || bytes[5] != FrameOutput.AMQP_FRAME)
            throw Violation.ofConnection(ConnectionError.FRAMING_ERROR, "an AMQP frame has an invalid header");
        if (bodyAt == bytes.length) return null;
        ProtonBuffer body = ProtonByteArrayBufferAllocator.wrapped(bytes).setReadOffset(bodyAt);
        Object decoded;
        try {
            decoded = state.getDecoder().readObject(body, state.reset());
        } catch (RuntimeException e) {
            throw Violation.ofConnection(AmqpError.DECODE_ERROR, "an AMQP frame is malformed: " + e.getMessage());
        }
        if (!(decoded instanceof Performative performative))
            throw Violation.ofConnection(AmqpError.DECODE_ERROR, "an AMQP frame has no performative");
        return new Frame(
                (bytes[6] & 0xFF) << 8 | (bytes[7] & 0xFF),
                performative,
                ByteBuffer.wrap(bytes, body.getReadOffset(), body.getReadableBytes()),
                bytes.length);
    }
}

package org.larchmq.protocol.rocketmq.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.WireFormat;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteWriter;

/** Writes one Protocol Buffers message; see {@link ProtoMessage}. */
@NullMarked
public final class ProtoWriter {
    private final ByteWriter out = new ByteWriter(64);

    private ProtoWriter varint(long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) out.putByte((int) rest | 0x80);
        out.putByte((int) rest);
        return this;
    }

    private ProtoWriter tag(int field, int type) {
        return varint(((long) field << 3) | type);
    }

    public ProtoWriter number(int field, long value) {
        return tag(field, WireFormat.WIRETYPE_VARINT).varint(value);
    }

    public ProtoWriter floating(int field, float value) {
        tag(field, WireFormat.WIRETYPE_FIXED32);
        out.putInt(Integer.reverseBytes(Float.floatToIntBits(value)));
        return this;
    }

    public ProtoWriter bytes(int field, ByteBuffer value) {
        tag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED).varint(value.remaining());
        out.putBytes(value.array(), value.arrayOffset() + value.position(), value.remaining());
        return this;
    }

    /** Omits a null value. */
    public ProtoWriter string(int field, @Nullable String value) {
        return value == null ? this : bytes(field, ByteBuffer.wrap(value.getBytes(UTF_8)));
    }

    public ProtoWriter message(int field, ProtoWriter value) {
        return bytes(field, value.toBuffer());
    }

    /** Writes a {@code Timestamp} or {@code Duration}. */
    public ProtoWriter millis(int field, long millis) {
        return message(field, new ProtoWriter().number(1, millis / 1000).number(2, millis % 1000 * 1_000_000));
    }

    /** Writes one entry of a {@code map<string, string>}. */
    public ProtoWriter entry(int field, String key, String value) {
        return message(field, new ProtoWriter().string(1, key).string(2, value));
    }

    public ByteBuffer toBuffer() {
        return out.toByteBuffer();
    }
}

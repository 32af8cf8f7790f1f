package org.larchmq.protocol.amqp.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteWriter;

/** Writes the AMQP values that stored messages need. */
@NullMarked
final class AmqpWriter {
    private final ByteWriter out;

    AmqpWriter(int expectedBytes) {
        out = new ByteWriter(expectedBytes);
    }

    int size() {
        return out.size();
    }

    ByteBuffer toBuffer() {
        return out.toByteBuffer();
    }

    /** Appends the remaining bytes of a heap buffer, without consuming them. */
    static void append(ByteWriter to, ByteBuffer bytes) {
        to.putBytes(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    AmqpWriter raw(ByteBuffer bytes) {
        append(out, bytes);
        return this;
    }

    AmqpWriter section(SectionType type) {
        out.putByte(EncodingCodes.DESCRIBED_TYPE_INDICATOR)
                .putByte(EncodingCodes.SMALLULONG)
                .putByte(type.code());
        return this;
    }

    /** Starts a value of variable width. @param narrowCode the format code with a size of one byte */
    AmqpWriter sized(byte narrowCode, int size) {
        if (size <= 0xFF) out.putByte(narrowCode).putByte(size);
        else out.putByte(narrowCode + 0x10).putInt(size);
        return this;
    }

    /** Starts a LIST32 or MAP32, and returns the mark for {@link #end}. */
    int begin(byte code) {
        return out.putByte(code).putLong(0).size() - Long.BYTES;
    }

    void end(int mark, int count) {
        out.patchInt(mark, out.size() - mark - Integer.BYTES);
        out.patchInt(mark + Integer.BYTES, count);
    }

    AmqpWriter symbol(String name) {
        return variable(EncodingCodes.SYM8, name.getBytes(StandardCharsets.US_ASCII));
    }

    private AmqpWriter variable(byte narrowCode, byte[] bytes) {
        return sized(narrowCode, bytes.length).raw(ByteBuffer.wrap(bytes));
    }

    AmqpWriter ubyte(int value) {
        out.putByte(EncodingCodes.UBYTE).putByte(value);
        return this;
    }

    AmqpWriter uint(int bits) {
        out.putByte(EncodingCodes.UINT).putInt(bits);
        return this;
    }

    AmqpWriter ulong(long bits) {
        out.putByte(EncodingCodes.ULONG).putLong(bits);
        return this;
    }

    /** Writes null for 0. */
    AmqpWriter timestamp(long millis) {
        if (millis == 0) return value(null);
        out.putByte(EncodingCodes.TIMESTAMP).putLong(millis);
        return this;
    }

    /** Writes a UUID, or a value of a type that {@link Values} has. */
    AmqpWriter value(@Nullable Object value) {
        if (value == null) out.putByte(EncodingCodes.NULL);
        else if (value instanceof String v) variable(EncodingCodes.STR8, v.getBytes(UTF_8));
        else if (value instanceof Boolean v) out.putByte(v ? EncodingCodes.BOOLEAN_TRUE : EncodingCodes.BOOLEAN_FALSE);
        else if (value instanceof Integer v) out.putByte(EncodingCodes.INT).putInt(v);
        else if (value instanceof Long v) out.putByte(EncodingCodes.LONG).putLong(v);
        else if (value instanceof Byte v) out.putByte(EncodingCodes.BYTE).putByte(v);
        else if (value instanceof Short v) out.putByte(EncodingCodes.SHORT).putShort(v);
        else if (value instanceof Float v) out.putByte(EncodingCodes.FLOAT).putInt(Float.floatToRawIntBits(v));
        else if (value instanceof Double v) out.putByte(EncodingCodes.DOUBLE).putLong(Double.doubleToRawLongBits(v));
        else if (value instanceof Character v) out.putByte(EncodingCodes.CHAR).putInt(v);
        else if (value instanceof UUID v)
            out.putByte(EncodingCodes.UUID).putLong(v.getMostSignificantBits()).putLong(v.getLeastSignificantBits());
        else variable(EncodingCodes.VBIN8, (byte[]) value);
        return this;
    }
}

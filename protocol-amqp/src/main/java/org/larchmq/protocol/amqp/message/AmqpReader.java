package org.larchmq.protocol.amqp.message;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ProtocolException;

/** Reads AMQP values (specification, part 1) from a heap buffer. Malformed input throws a {@link ProtocolException}. */
@NullMarked
final class AmqpReader {
    /** Stands for a value that JMS has no type for. */
    static final Object UNSUPPORTED = new Object();

    private final ByteReader in;
    private int count;
    private boolean isLossy;

    AmqpReader(ByteBuffer bytes) {
        this.in = new ByteReader(bytes);
    }

    int remaining() {
        return in.remaining();
    }

    int position() {
        return in.position();
    }

    /** The number of elements, for a reader from {@link #list} or {@link #map}. Keys and values both count. */
    int count() {
        return count;
    }

    /** Whether {@link #scalar} has returned a value that would be written as another type. */
    boolean isLossy() {
        return isLossy;
    }

    byte peek() {
        if (in.remaining() == 0) throw ProtocolException.malformed("a value is truncated");
        return in.buffer().get(in.position());
    }

    boolean isString() {
        return peek() == EncodingCodes.STR8 || peek() == EncodingCodes.STR32;
    }

    boolean isBinary() {
        return peek() == EncodingCodes.VBIN8 || peek() == EncodingCodes.VBIN32;
    }

    boolean isMap() {
        return peek() == EncodingCodes.MAP8 || peek() == EncodingCodes.MAP32;
    }

    boolean isList() {
        return peek() == EncodingCodes.LIST0 || peek() == EncodingCodes.LIST8 || peek() == EncodingCodes.LIST32;
    }

    boolean isNull() {
        return peek() == EncodingCodes.NULL;
    }

    /** Reads the descriptor of a section. */
    SectionType section() {
        if (in.getByte() != EncodingCodes.DESCRIBED_TYPE_INDICATOR)
            throw ProtocolException.malformed("a message must consist of described sections");
        return SectionType.of(scalar());
    }

    /** Reads a constructor and any size field. Returns how many bytes of the value follow, which need not have arrived. */
    int size() {
        int code = in.getUnsignedByte();
        int size = switch (code >> 4) {
            case 0x4 -> 0;
            case 0x5, 0x6, 0x7, 0x8, 0x9 -> 1 << ((code >> 4) - 0x5);
            case 0xA, 0xC, 0xE -> in.getUnsignedByte();
            case 0xB, 0xD, 0xF -> in.getInt();
            default -> throw ProtocolException.malformed("0x" + Integer.toHexString(code) + " is not a format code");
        };
        if (size < 0) throw ProtocolException.malformed("a value claims more than 2 GiB");
        return size;
    }

    /** Skips a value and returns its encoding. */
    ByteBuffer raw() {
        int from = in.position();
        for (int pending = 1; pending > 0; ) {
            boolean isDescribed = peek() == EncodingCodes.DESCRIBED_TYPE_INDICATOR;
            in.skip(isDescribed ? 1 : size());
            pending += isDescribed ? 1 : -1;
        }
        return in.buffer().slice(from, in.position() - from);
    }

    /** The bytes of a value after its constructor and size. */
    ByteBuffer content() {
        int size = size();
        in.skip(size);
        return in.buffer().slice(in.position() - size, size);
    }

    /** Returns a reader of the elements; null counts as empty. */
    AmqpReader list() {
        if (!isList() && !isNull()) throw ProtocolException.malformed("a list was expected");
        return elements();
    }

    /** Like {@link #list}. */
    AmqpReader map() {
        if (!isMap() && !isNull()) throw ProtocolException.malformed("a map was expected");
        AmqpReader entries = elements();
        if (entries.count % 2 != 0) throw ProtocolException.malformed("a map has a key without a value");
        return entries;
    }

    private AmqpReader elements() {
        int category = (peek() & 0xFF) >> 4;
        AmqpReader elements = new AmqpReader(content());
        if (category == 0xC) elements.count = elements.in.getUnsignedByte();
        else if (category == 0xD) elements.count = elements.in.getCount(1);
        return elements;
    }

    /** Reads the next field of a list, whose trailing fields may be absent. */
    <T> @Nullable T field(Class<T> type, String name) {
        Object value = in.remaining() == 0 ? null : scalar();
        if (value != null && !type.isInstance(value)) throw ProtocolException.malformed(name + " has the wrong type");
        return type.cast(value);
    }

    /** Like {@link #field}, for a number. */
    long number(String name, long absent) {
        Number value = field(Number.class, name);
        return value == null ? absent : value.longValue();
    }

    /** Reads a value as the nearest JMS type, or returns {@link #UNSUPPORTED}. */
    @Nullable
    Object scalar() {
        byte code = peek();
        if (code == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            raw();
            return UNSUPPORTED;
        }
        int size = size();
        return switch (code) {
            case EncodingCodes.NULL -> null;
            case EncodingCodes.BOOLEAN_TRUE -> true;
            case EncodingCodes.BOOLEAN_FALSE -> false;
            case EncodingCodes.BOOLEAN -> in.getByte() != 0;
            case EncodingCodes.BYTE -> (byte) in.getByte();
            case EncodingCodes.SHORT -> in.getShort();
            case EncodingCodes.SMALLINT -> in.getByte();
            case EncodingCodes.INT -> in.getInt();
            case EncodingCodes.SMALLLONG -> (long) in.getByte();
            case EncodingCodes.LONG -> in.getLong();
            case EncodingCodes.FLOAT -> Float.intBitsToFloat(in.getInt());
            case EncodingCodes.DOUBLE -> Double.longBitsToDouble(in.getLong());
            case EncodingCodes.CHAR -> character(in.getInt());
            case EncodingCodes.STR8, EncodingCodes.STR32 -> in.utf8(size);
            case EncodingCodes.VBIN8, EncodingCodes.VBIN32 -> in.getBytes(size);
            default -> widened(code, size);
        };
    }

    private Object character(int codePoint) {
        if (Character.isBmpCodePoint(codePoint)) return (char) codePoint;
        isLossy = true;
        return Character.isValidCodePoint(codePoint) ? Character.toString(codePoint) : UNSUPPORTED;
    }

    private Object widened(byte code, int size) {
        isLossy = true;
        return switch (code) {
            case EncodingCodes.UBYTE -> (short) in.getUnsignedByte();
            case EncodingCodes.USHORT -> in.getUnsignedShort();
            case EncodingCodes.UINT0 -> 0;
            case EncodingCodes.SMALLUINT -> in.getUnsignedByte();
            case EncodingCodes.UINT -> unsignedInt(in.getInt());
            case EncodingCodes.ULONG0 -> 0L;
            case EncodingCodes.SMALLULONG -> (long) in.getUnsignedByte();
            case EncodingCodes.ULONG -> unsignedLong(in.getLong());
            case EncodingCodes.TIMESTAMP -> in.getLong();
            case EncodingCodes.UUID -> new UUID(in.getLong(), in.getLong()).toString();
            case EncodingCodes.SYM8, EncodingCodes.SYM32 -> in.utf8(size);
            default -> {
                in.skip(size);
                yield UNSUPPORTED;
            }
        };
    }

    private static Object unsignedInt(int bits) {
        if (bits >= 0) return bits;
        return Integer.toUnsignedLong(bits);
    }

    private static Object unsignedLong(long bits) {
        return bits >= 0 ? bits : Long.toUnsignedString(bits);
    }
}

package org.larchmq.protocol.rocketmq.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ProtocolException;

/**
 * An index of the fields of one Protocol Buffers message. A nested message is parsed only when it is asked for, so nesting costs
 * nothing. An absent field has its default value; malformed input throws a {@link ProtocolException}.
 */
@NullMarked
public final class ProtoMessage {
    static final int VARINT = 0, FIXED64 = 1, DELIMITED = 2, FIXED32 = 5;
    private static final int MAX_FIELDS = 4096;
    /** The range of {@code google.protobuf.Duration}, which includes that of {@code Timestamp}. */
    private static final long MAX_SECONDS = 315_576_000_000L;

    private final ByteBuffer bytes;
    /** Pairs of a tag and its value; the value of a delimited field is its position and length. */
    private long[] fields = new long[16];

    private int end;

    /** @param encoded backed by an array, which is not copied */
    public ProtoMessage(ByteBuffer encoded) {
        bytes = encoded.slice();
        while (bytes.hasRemaining()) {
            long tag = readVarint();
            if (end == 2 * MAX_FIELDS) throw malformed("more than " + MAX_FIELDS + " fields");
            if (end == fields.length) fields = Arrays.copyOf(fields, 2 * end);
            fields[end++] = tag;
            fields[end++] = switch ((int) (tag & 7)) {
                case VARINT -> readVarint();
                case FIXED64 -> skip(Long.BYTES);
                case DELIMITED -> skip(readVarint());
                case FIXED32 -> skip(Integer.BYTES);
                default -> throw malformed("the wire type " + (tag & 7));
            };
        }
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && bytes.hasRemaining(); shift += 7) {
            byte next = bytes.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) return value;
        }
        throw malformed("an incomplete varint");
    }

    private long skip(long length) {
        if (length < 0 || length > bytes.remaining()) throw malformed("a field that exceeds it");
        int at = bytes.position();
        bytes.position(at + (int) length);
        return ((long) at << 32) | length;
    }

    private static ProtocolException malformed(String what) {
        return ProtocolException.malformed("a protobuf message has " + what);
    }

    private int indexOf(int field) {
        int index = end - 2;
        while (index >= 0 && fields[index] >>> 3 != field) index -= 2;
        return index;
    }

    private long valueAt(int index, int type) {
        if (index < 0) return 0;
        if ((fields[index] & 7) != type) throw malformed("the wrong type in field " + (fields[index] >>> 3));
        return fields[index + 1];
    }

    private ByteBuffer bytesAt(int index) {
        long range = valueAt(index, DELIMITED);
        return bytes.slice((int) (range >>> 32), (int) range);
    }

    public boolean has(int field) {
        return indexOf(field) >= 0;
    }

    public long number(int field) {
        return valueAt(indexOf(field), VARINT);
    }

    public ByteBuffer bytes(int field) {
        return bytesAt(indexOf(field));
    }

    public String string(int field) {
        return text(bytes(field));
    }

    public ProtoMessage message(int field) {
        return new ProtoMessage(bytes(field));
    }

    /** Reads a {@code Timestamp} or {@code Duration}. */
    public long millis(int field) {
        ProtoMessage time = message(field);
        long seconds = time.number(1);
        if (seconds < -MAX_SECONDS || seconds > MAX_SECONDS) throw malformed("a time that is out of range");
        return seconds * 1000 + (int) time.number(2) / 1_000_000;
    }

    /** Returns the values of a repeated string or message field. */
    public List<ByteBuffer> repeated(int field) {
        List<ByteBuffer> values = new ArrayList<>(1);
        for (int index = 0; index < end; index += 2) {
            if (fields[index] >>> 3 == field) values.add(bytesAt(index));
        }
        return values;
    }

    /** Reads a {@code map<string, string>} into a new map. */
    public Map<String, String> map(int field) {
        Map<String, String> map = new LinkedHashMap<>();
        for (ByteBuffer encoded : repeated(field)) {
            ProtoMessage entry = new ProtoMessage(encoded);
            map.put(entry.string(1), entry.string(2));
        }
        return map;
    }

    public static String text(ByteBuffer utf8) {
        return new String(utf8.array(), utf8.arrayOffset() + utf8.position(), utf8.remaining(), UTF_8);
    }
}

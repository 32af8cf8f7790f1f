package org.larchmq.protocol.rocketmq.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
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
        CodedInputStream in = CodedInputStream.newInstance(bytes.array(), bytes.arrayOffset(), bytes.remaining());
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (end == 2 * MAX_FIELDS) throw malformed("more than " + MAX_FIELDS + " fields");
                if (end == fields.length) fields = Arrays.copyOf(fields, 2 * end);
                fields[end++] = Integer.toUnsignedLong(tag);
                fields[end++] = readValue(in, WireFormat.getTagWireType(tag));
            }
        } catch (IOException e) {
            throw ProtocolException.malformed("a protobuf message is malformed: " + e.getMessage());
        }
    }

    private static long readValue(CodedInputStream in, int type) throws IOException {
        return switch (type) {
            case WireFormat.WIRETYPE_VARINT -> in.readInt64();
            case WireFormat.WIRETYPE_FIXED64 -> in.readFixed64();
            case WireFormat.WIRETYPE_FIXED32 -> in.readFixed32();
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                int length = in.readRawVarint32();
                long position = in.getTotalBytesRead();
                in.skipRawBytes(length);
                yield (position << 32) | length;
            }
            default -> throw malformed("the wire type " + type);
        };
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
        long range = valueAt(index, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        return bytes.slice((int) (range >>> 32), (int) range);
    }

    public boolean has(int field) {
        return indexOf(field) >= 0;
    }

    public long number(int field) {
        return valueAt(indexOf(field), WireFormat.WIRETYPE_VARINT);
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

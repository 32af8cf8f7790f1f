package org.larchmq.broker.records;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteWriter;

/**
 * The difference between a base and a later value, big-endian. Bytes that it does not cover equal the base's at the same offset.
 * <pre>
 * | bytes | field       | meaning                                                             |
 * |     4 | checksum    | CRC-32C of the base                                                 |
 * |     4 | length      | length of the value                                                 |
 * |     4 | suffixBytes | length of the end that both share                                   |
 * |  rest | blocks      | each is an offset 4 and 64 bytes, or fewer right before that suffix |
 * </pre>
 */
@NullMarked
final class RecordPatch {
    private static final int BLOCK_BYTES = 64;

    private RecordPatch() {}

    static byte[] between(byte[] base, byte[] value) {
        int end = value.length;
        for (int i = base.length; i > 0 && end > 0 && base[i - 1] == value[end - 1]; i--) end--;
        ByteWriter out =
                new ByteWriter(1024).putInt(checksum(base)).putInt(value.length).putInt(value.length - end);
        for (int from = 0; from < end; from += BLOCK_BYTES) {
            int to = Math.min(end, from + BLOCK_BYTES);
            if (to > base.length || !Arrays.equals(base, from, to, value, from, to))
                out.putInt(from).putBytes(Arrays.copyOfRange(value, from, to));
        }
        return out.toByteArray();
    }

    static boolean isFor(byte[] base, byte[] patch) {
        return ByteBuffer.wrap(patch).getInt() == checksum(base);
    }

    static byte[] apply(byte[] base, byte[] patch) {
        ByteBuffer in = ByteBuffer.wrap(patch).position(Integer.BYTES);
        byte[] value = Arrays.copyOf(base, in.getInt());
        int suffixBytes = in.getInt();
        int end = value.length - suffixBytes;
        System.arraycopy(base, base.length - suffixBytes, value, end, suffixBytes);
        while (in.hasRemaining()) {
            int from = in.getInt();
            in.get(value, from, Math.min(BLOCK_BYTES, end - from));
        }
        return value;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}

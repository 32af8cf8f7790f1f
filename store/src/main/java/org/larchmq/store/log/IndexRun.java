package org.larchmq.store.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * One index file: the sorted keys of a range of the log. It is never synced, because every read is verified. Big-endian.
 *
 * <pre>
 * | offset | bytes | field       | meaning                                                                    |
 * |      0 |     4 | crc         | CRC32C of the other 36 header bytes                                        |
 * |      4 |     4 | magic       | "LMX1"                                                                     |
 * |      8 |     8 | from        | physicalOffset where the range starts                                      |
 * |     16 |     8 | to          | physicalOffset where it ends                                               |
 * |     24 |     8 | lastEntry   | physicalOffset of its last entry                                           |
 * |     32 |     4 | fingerprint | checksum of that entry, which ties the file to this log                    |
 * |     36 |     4 | keys        | number of keys                                                             |
 * |     40 |     n | blocks      | CRC32C XOR fingerprint XOR block number 4, then up to 128 keys: hash 4,    |
 * |        |       |             | entry's distance from the start of the range 4; ascending as signed longs  |
 * </pre>
 */
@NullMarked
record IndexRun(long from, long to, long lastEntry, int fingerprint, int keys) {
    private static final int MAGIC = 0x4C4D5831;
    private static final int HEADER_BYTES = 40;
    private static final int BLOCK_KEYS = 128;
    private static final int BLOCK_BYTES = Integer.BYTES + BLOCK_KEYS * Long.BYTES;

    static long key(int hash, long distance) {
        return ((long) hash << Integer.SIZE) | distance;
    }

    static String fileName(long from) {
        return from + ".idx";
    }

    void write(DiskFile file, long[] sortedKeys) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + blocks() * BLOCK_BYTES);
        out.putInt(0)
                .putInt(MAGIC)
                .putLong(from)
                .putLong(to)
                .putLong(lastEntry)
                .putInt(fingerprint)
                .putInt(keys);
        out.putInt(0, crc(out, 0));
        for (int block = 0; block < blocks(); block++) {
            int start = out.position();
            out.putInt(0);
            for (int i = 0; i < keysIn(block); i++) out.putLong(sortedKeys[block * BLOCK_KEYS + i]);
            out.putInt(start, crc(out, start) ^ fingerprint ^ block);
        }
        // in pieces, because the JDK keeps a direct buffer as large as the largest write of each thread
        for (int at = 0; at < out.position(); at += 1 << 18)
            file.write(out.slice(at, Math.min(1 << 18, out.position() - at)), at);
    }

    /** @throws StoreException if the header is corrupt */
    static IndexRun read(DiskFile file) {
        ByteBuffer in = readVerified(file, 0, HEADER_BYTES, 0);
        if (in.getInt() != MAGIC) throw corrupt(file, 0);
        return new IndexRun(in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }

    /**
     * Returns the ascending physicalOffsets of entries with a hash.
     *
     * @throws StoreException if a block is corrupt
     */
    List<Long> find(DiskFile file, int hash, long fromOffset, int limit) {
        long first = key(hash, fromOffset - from);
        int low = 0;
        for (int high = blocks(); low < high; ) {
            int middle = (low + high) >>> 1;
            ByteBuffer block = block(file, middle);
            if (block.getLong(block.limit() - Long.BYTES) < first) low = middle + 1;
            else high = middle;
        }
        List<Long> found = new ArrayList<>();
        for (; low < blocks(); low++) {
            for (ByteBuffer block = block(file, low); block.hasRemaining(); ) {
                long key = block.getLong();
                if (key < first) continue;
                if (key >> Integer.SIZE != hash || found.size() == limit) return found;
                found.add(from + (int) key);
            }
        }
        return found;
    }

    private int blocks() {
        return (keys + BLOCK_KEYS - 1) / BLOCK_KEYS;
    }

    private int keysIn(int block) {
        return Math.min(BLOCK_KEYS, keys - block * BLOCK_KEYS);
    }

    private ByteBuffer block(DiskFile file, int block) {
        return readVerified(
                file,
                HEADER_BYTES + (long) block * BLOCK_BYTES,
                Integer.BYTES + keysIn(block) * Long.BYTES,
                fingerprint ^ block);
    }

    private static ByteBuffer readVerified(DiskFile file, long position, int bytes, int mask) {
        ByteBuffer in = ByteBuffer.allocate(bytes);
        if (file.read(in, position) != bytes || in.getInt(0) != (crc(in, 0) ^ mask)) throw corrupt(file, position);
        return in.position(Integer.BYTES);
    }

    /** Covers the bytes between the checksum field and the buffer's position. */
    private static int crc(ByteBuffer buffer, int checksumAt) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().flip().position(checksumAt + Integer.BYTES));
        return (int) crc.getValue();
    }

    private static StoreException corrupt(DiskFile file, long position) {
        return new StoreException(StoreError.IO_ERROR, file.path(), position, "the index file is corrupt", null);
    }
}

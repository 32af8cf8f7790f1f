package org.larchmq.broker.sharding;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Utf8;

/**
 * The newest version that main has adopted from a former store of main. It tells which side has changed a record since.
 * Layout: version 8, count 4, then per record the hash 8 of its key and the hash 8 of its value.
 */
@NullMarked
record MergeBase(long version, Map<Long, Long> hashes) {
    static MergeBase of(MetadataCopy copy) {
        Map<Long, Long> hashes = new TreeMap<>();
        copy.content().records().forEach((key, value) -> hashes.put(hash(Utf8.encode(key)), hash(value)));
        return new MergeBase(copy.content().version(), hashes);
    }

    /** Whether a record had this value; an empty value stands for no record. */
    boolean had(String key, byte[] value) {
        return hashes.getOrDefault(hash(Utf8.encode(key)), 0L) == hash(value);
    }

    private static long hash(byte[] bytes) {
        return bytes.length == 0 ? 0 : UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits();
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(256).putLong(version).putInt(hashes.size());
        hashes.forEach((key, value) -> out.putLong(key).putLong(value));
        return out.toByteArray();
    }

    static MergeBase decode(byte[] bytes) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
        long version = in.getLong();
        Map<Long, Long> hashes = new TreeMap<>();
        for (int left = in.getCount(2 * Long.BYTES); left > 0; left--) hashes.put(in.getLong(), in.getLong());
        return new MergeBase(version, hashes);
    }
}

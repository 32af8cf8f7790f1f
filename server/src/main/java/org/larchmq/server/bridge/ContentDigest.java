package org.larchmq.server.bridge;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The approximate size of a message, and a checksum that is the same in every process and for every delivery. */
@NullMarked
final class ContentDigest {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int VALUE_OVERHEAD_BYTES = 8;

    private long sequence;
    private long named;
    private long bytes;

    /** Adds a value whose position matters. */
    void add(@Nullable Object value) {
        sequence = mix(sequence + hash(value));
    }

    /** Adds a property or map entry, whose order a client may change. */
    void add(String name, @Nullable Object value) {
        named += mix(mix(hash(name)) + hash(value));
    }

    void addSize(long moreBytes) {
        bytes += moreBytes;
    }

    long checksum() {
        return mix(sequence) + named;
    }

    long bytes() {
        return bytes;
    }

    private long hash(@Nullable Object value) {
        bytes += VALUE_OVERHEAD_BYTES;
        if (value == null) return -1;
        if (value instanceof Long number) return number;
        byte[] content =
                value instanceof byte[] array ? array : value.toString().getBytes(StandardCharsets.UTF_8);
        bytes += content.length;
        // Two polynomials give 64 bits, and processors have instructions for both.
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        high.update(content);
        low.update(content);
        return high.getValue() << Integer.SIZE | low.getValue();
    }

    private static long mix(long value) {
        long product = (value + 1) * MULTIPLIER;
        return product ^ (product >>> Integer.SIZE);
    }
}

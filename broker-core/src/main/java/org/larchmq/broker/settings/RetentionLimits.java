package org.larchmq.broker.settings;

import org.jspecify.annotations.NullMarked;

/**
 * Bounds the retained messages of all destinations together.
 *
 * @param maxBytes their size in the log; 0 for a quarter of the file system
 * @param maxMessages their number
 */
@NullMarked
public record RetentionLimits(long maxBytes, long maxMessages) {
    /** A rebuild from the log needs 24 bytes of heap per relocated message, and the broker needs the rest. */
    private static final int HEAP_BYTES_PER_MESSAGE = 40;

    public static final RetentionLimits DEFAULT =
            new RetentionLimits(0, Math.min(50_000_000, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_MESSAGE));

    public RetentionLimits {
        BrokerSettings.inRange("store.retentionMax", maxBytes, 0, 1L << 50);
        BrokerSettings.inRange("store.retentionMaxMessages", maxMessages, 1, 1_000_000_000);
    }

    /** The bound on the size, on a file system of so many bytes. */
    public long maxBytesOn(long diskBytes) {
        return maxBytes > 0 ? maxBytes : diskBytes / 4;
    }
}

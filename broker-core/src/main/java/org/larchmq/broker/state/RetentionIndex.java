package org.larchmq.broker.state;

import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * Time bounds and sizes of the retained messages of one lane, per block of {@value #BLOCK_ROWS} queue offsets. Derived from the
 * log. Times are not sorted, because late commits put old messages among new ones. Confined to the shard's event loop.
 *
 * <pre>
 * blocks 4, per block: first queueOffset 8, earliest 8, latest 8, bytes 8
 * </pre>
 */
@NullMarked
public final class RetentionIndex {
    static final int BLOCK_ROWS = 256;
    private static final int ENCODED_BLOCK_BYTES = 32;

    private final TreeMap<Long, Block> blocks = new TreeMap<>();
    private @Nullable Block lastUsed;
    private long bytes;

    /** A range of queue offsets with at least one retained message. */
    public static final class Block {
        private final long startOffset;
        private long earliestMillis = Long.MAX_VALUE;
        private long latestMillis;
        private long bytes;

        private Block(long startOffset) {
            this.startOffset = startOffset;
        }

        public long endOffset() {
            return startOffset + BLOCK_ROWS;
        }

        /** An upper bound of the times of its messages. */
        public long latestMillis() {
            return latestMillis;
        }

        /** Log bytes of its retained messages. */
        public long bytes() {
            return bytes;
        }
    }

    static long blockStart(long queueOffset) {
        return queueOffset - queueOffset % BLOCK_ROWS;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the block of a retained message. */
    Block blockOf(long queueOffset) {
        long start = blockStart(queueOffset);
        if (lastUsed == null || lastUsed.startOffset != start) lastUsed = blocks.computeIfAbsent(start, Block::new);
        return lastUsed;
    }

    void addTime(long queueOffset, long earliestMillis, long latestMillis) {
        Block block = blockOf(queueOffset);
        block.earliestMillis = Math.min(block.earliestMillis, earliestMillis);
        block.latestMillis = Math.max(block.latestMillis, latestMillis);
    }

    void addBytes(long queueOffset, long change) {
        blockOf(queueOffset).bytes += change;
        bytes += change;
    }

    void removeBlockOf(long queueOffset) {
        Block removed = blocks.remove(blockStart(queueOffset));
        if (removed != null) bytes -= removed.bytes;
        lastUsed = null;
    }

    /** Sets all sizes to zero, and removes the blocks in which the cursor retains nothing. */
    void resetBytes(Cursor retained) {
        blocks.values().removeIf(block -> retained.firstUnsettledFrom(block.startOffset) >= block.endOffset());
        blocks.values().forEach(block -> block.bytes = 0);
        bytes = 0;
        lastUsed = null;
    }

    /** Skips the blocks that have no time in {@code [fromMillis, beforeMillis)}; {@link Long#MAX_VALUE} if none is left. */
    long nextInRange(long queueOffset, long fromMillis, long beforeMillis) {
        for (Block block : blocks.tailMap(blockStart(queueOffset)).values()) {
            if (block.latestMillis >= fromMillis && block.earliestMillis < beforeMillis) {
                return Math.max(queueOffset, block.startOffset);
            }
        }
        return Long.MAX_VALUE;
    }

    void encode(ByteWriter out) {
        out.putInt(blocks.size());
        for (Block block : blocks.values()) {
            out.putLong(block.startOffset).putLong(block.earliestMillis);
            out.putLong(block.latestMillis).putLong(block.bytes);
        }
    }

    void decode(ByteReader in) {
        for (int left = in.getCount(ENCODED_BLOCK_BYTES); left > 0; left--) {
            long startOffset = in.getLong();
            addTime(startOffset, in.getLong(), in.getLong());
            addBytes(startOffset, in.getLong());
        }
    }
}

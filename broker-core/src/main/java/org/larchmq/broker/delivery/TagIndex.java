package org.larchmq.broker.delivery;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongToIntFunction;
import java.util.function.LongUnaryOperator;

/**
 * Finds the next message with one of some tags in a queue, so that consumers that ask for tags look at no other: each row is
 * read once for all of them, however many there are. Keeps the tags of the blocks of rows that were asked for last. Shard thread
 * only.
 */
final class TagIndex {
    static final int ROWS_OF_A_BLOCK = 4096;

    /** Blocks that are kept beside two for each selector, which may reserve and deliver at places of its own. */
    private static final int SPARE_BLOCKS = 64;

    /** A block takes 28 KiB, so an index takes 42 MiB at most, and only with six million messages in its queue. */
    private static final int BLOCK_LIMIT = 1536;

    private static final int CHAINS = 1024;
    /** With more tags than these each row of a block is compared. */
    private static final int MOST_CHAINS_FOLLOWED = 16;

    private static final short NONE = -1;

    private final LongUnaryOperator nextWaiting;
    private final LongToIntFunction tagHashes;
    private final Map<Long, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);
    private final IntSupplier selectors;
    private Block lastUsed;
    private int rowsRead;

    /**
     * @param selectors   gives the number of different selectors that look through the queue
     * @param nextWaiting gives the first place at or after one that is not settled; what is settled stays that
     * @param tagHashes   of the message at a place that was not settled when it was asked for
     */
    TagIndex(IntSupplier selectors, LongUnaryOperator nextWaiting, LongToIntFunction tagHashes) {
        this.selectors = selectors;
        this.nextWaiting = nextWaiting;
        this.tagHashes = tagHashes;
    }

    /**
     * Returns the first place at or after one whose message has one of the tags; where to go on, when that is not in the same
     * block, or {@code end}.
     */
    long next(int[] hashes, long from, long end) {
        Block block = block(from / ROWS_OF_A_BLOCK);
        block.readUpTo(end);
        return Math.min(end, block.start + block.next(hashes, (int) (from - block.start)));
    }

    /** Rows that were read since the last call. */
    int takeRowsRead() {
        int read = rowsRead;
        rowsRead = 0;
        return read;
    }

    private Block block(long number) {
        if (lastUsed != null && lastUsed.start == number * ROWS_OF_A_BLOCK) return lastUsed;
        lastUsed = blocks.computeIfAbsent(number, Block::new);
        trim();
        return lastUsed;
    }

    /** Drops the least recently used blocks when they are too many, or when their messages are settled. */
    void trim() {
        int limit = Math.min(BLOCK_LIMIT, SPARE_BLOCKS + 2 * selectors.getAsInt());
        while (blocks.size() > 1) {
            long eldest = blocks.keySet().iterator().next();
            boolean isSettled = nextWaiting.applyAsLong(eldest * ROWS_OF_A_BLOCK) >= (eldest + 1) * ROWS_OF_A_BLOCK;
            if (blocks.size() <= limit && !isSettled) return;
            blocks.remove(eldest);
        }
    }

    /** Rows whose tags are in one of the chains, in rising order. */
    private final class Block {
        final long start;
        private final int[] hashes = new int[ROWS_OF_A_BLOCK];
        private final short[] following = new short[ROWS_OF_A_BLOCK];
        private final short[] first = new short[CHAINS];
        private final short[] last = new short[CHAINS];
        private long readUpTo;

        Block(long number) {
            this.start = number * ROWS_OF_A_BLOCK;
            this.readUpTo = start;
            Arrays.fill(first, NONE);
        }

        void readUpTo(long end) {
            long upTo = Math.min(end, start + ROWS_OF_A_BLOCK);
            if (readUpTo >= upTo) return;
            rowsRead += (int) (upTo - readUpTo);
            for (long at = nextWaiting.applyAsLong(readUpTo); at < upTo; at = nextWaiting.applyAsLong(at + 1)) {
                add((short) (at - start), tagHashes.applyAsInt(at));
            }
            readUpTo = upTo;
        }

        private void add(short row, int hash) {
            hashes[row] = hash;
            following[row] = NONE;
            int chain = chain(hash);
            if (first[chain] == NONE) first[chain] = row;
            else following[last[chain]] = row;
            last[chain] = row;
        }

        int next(int[] wanted, int from) {
            int next = ROWS_OF_A_BLOCK;
            if (wanted.length <= MOST_CHAINS_FOLLOWED) {
                for (int hash : wanted) next = Math.min(next, next(hash, from));
                return next;
            }
            for (int row = from; row < readUpTo - start; row++) {
                if (Arrays.binarySearch(wanted, hashes[row]) >= 0) return row;
            }
            return next;
        }

        /** Follows the chain from the row before, if that has the same tag, as it has when one after the other is asked for. */
        private int next(int hash, int from) {
            boolean goesOn = from > 0 && hashes[from - 1] == hash && hash != 0;
            int row = goesOn ? following[from - 1] : first[chain(hash)];
            while (row != NONE && (row < from || hashes[row] != hash)) row = following[row];
            return row == NONE ? ROWS_OF_A_BLOCK : row;
        }
    }

    private static int chain(int hash) {
        return (hash ^ hash >>> 10 ^ hash >>> 20) & CHAINS - 1;
    }
}

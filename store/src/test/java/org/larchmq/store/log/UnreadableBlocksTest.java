package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.DiskWrapper;
import org.larchmq.store.io.MemoryDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/** A bad sector costs its own block, and nothing of what stands beside it. */
class UnreadableBlocksTest {
    private static final int BLOCK = 4096;
    /** The last block is a short one. */
    private static final int FILE_BYTES = 8 * BLOCK + 100;
    /** No multiple of a block: blocks are counted from the file's beginning. */
    private static final long BASE = 1_000_008;

    private final DiskFile medium = new MemoryDisk(16L << 20).open("s", true);
    private final Set<Integer> bad = new HashSet<>();
    private final UnreadableBlocks unreadable = new UnreadableBlocks();
    private final DiskFile file = unreadable.readPast(new WithBadBlocks(medium), BASE);
    private StoreError error = StoreError.IO_ERROR;
    private int failedReads;

    private final class WithBadBlocks extends DiskWrapper.File {
        WithBadBlocks(DiskFile whole) {
            super(whole);
        }

        @Override
        public int read(ByteBuffer destination, long position) {
            for (long block = position / BLOCK; block * BLOCK < position + destination.remaining(); block++) {
                if (!bad.contains((int) block)) continue;
                failedReads++;
                destination.put((byte) 0x55); // a read that fails may have come part of the way
                throw new StoreException(error, path(), position, "bad sector", null);
            }
            return super.read(destination, position);
        }
    }

    /** Fills the file; returns its bytes with zeros in the bad blocks. */
    private byte[] fill(Random random) {
        byte[] bytes = new byte[FILE_BYTES];
        random.nextBytes(bytes);
        medium.write(ByteBuffer.wrap(bytes.clone()), 0);
        for (int block : bad) Arrays.fill(bytes, block * BLOCK, Math.min(FILE_BYTES, (block + 1) * BLOCK), (byte) 0);
        return bytes;
    }

    @Test
    void anyReadHasZerosInTheBadBlocksOnly() {
        Random random = new Random(1);
        bad.addAll(List.of(0, 3, 4, 8));
        byte[] model = fill(random);
        for (int step = 0; step < 300; step++) {
            int from = random.nextInt(FILE_BYTES);
            int wanted = 1 + random.nextInt(3 * BLOCK);
            int there = Math.min(wanted, FILE_BYTES - from);
            ByteBuffer into = ByteBuffer.allocate(3 + wanted).position(3);
            assertThat(file.read(into, from)).as("step %d", step).isEqualTo(there);
            assertThat(into.flip().position(3)).as("step %d", step).isEqualTo(ByteBuffer.wrap(model, from, there));
        }
    }

    @Test
    void theDiskIsNotAskedAgainForABadBlock() {
        bad.add(3);
        fill(new Random(1));
        file.read(ByteBuffer.allocate(FILE_BYTES), 0);
        failedReads = 0;
        file.read(ByteBuffer.allocate(FILE_BYTES), 0);
        file.read(ByteBuffer.allocate(2), 3 * BLOCK - 1);
        file.read(ByteBuffer.allocate(1), 4 * BLOCK - 1);
        assertThat(failedReads).isZero();
    }

    @Test
    void overwritingTouchesOnlyBadBlocksAndKeepsTheLength() {
        bad.addAll(List.of(2, 8));
        byte[] model = fill(new Random(1));
        file.read(ByteBuffer.allocate(FILE_BYTES), 0);
        assertThat(unreadable.all())
                .extracting(UnreadableBlocks.Block::physicalOffset)
                .containsExactly(BASE + 2 * BLOCK, BASE + 8 * BLOCK);
        unreadable.all().forEach(UnreadableBlocks.Block::overwrite);
        ByteBuffer after = ByteBuffer.allocate(FILE_BYTES);
        medium.read(after, 0);
        assertThat(after.array()).isEqualTo(model);
        assertThat(medium.size()).isEqualTo(FILE_BYTES);
    }

    @Test
    void tooManyBadBlocksMeanThatTheDiskIsGone() {
        medium.write(ByteBuffer.allocate(257 * BLOCK), 0);
        for (int block = 0; block < 257; block++) bad.add(block);
        assertThat(file.read(ByteBuffer.allocate(256 * BLOCK), 0)).isEqualTo(256 * BLOCK);
        assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), 256 * BLOCK)).isInstanceOf(StoreException.class);
    }

    @Test
    void anotherErrorIsNoBadSector() {
        bad.add(1);
        fill(new Random(1));
        error = StoreError.NO_PERMISSION;
        assertThatThrownBy(() -> file.read(ByteBuffer.allocate(FILE_BYTES), 0)).hasMessageContaining("NO_PERMISSION");
        assertThat(unreadable.all()).isEmpty();
    }
}

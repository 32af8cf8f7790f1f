package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A header decides which bytes of its file are entries, so a wrong one must never be made or believed. */
class SegmentHeaderTest {
    private static final int BITS = SegmentHeader.HEADER_BYTES * Byte.SIZE;

    private final EntryChecksum checksum = EntryChecksum.crc32c();

    private ByteBuffer header(long sizeBytes, int... flippedBits) {
        ByteBuffer header = SegmentHeader.encode(8192, sizeBytes, SegmentHeader.NOT_FIRST, 0x5A17_0001L, checksum);
        for (int bit : flippedBits) header.put(bit / 8, (byte) (header.get(bit / 8) ^ 1 << bit % 8));
        return header;
    }

    @Test
    void anySingleFlippedBitIsCorrected() {
        for (int bit = 0; bit < BITS; bit++) {
            ByteBuffer header = header(4096, bit);
            SegmentHeader.correctOneBit(header, checksum);
            assertThat(header.array()).as("bit %d", bit).isEqualTo(header(4096).array());
        }
    }

    @Test
    void twoFlippedBitsAreLeftAsTheyAre() {
        Random random = new Random(1);
        for (int step = 0; step < 100; step++) {
            int one = random.nextInt(BITS);
            int other = (one + 1 + random.nextInt(BITS - 1)) % BITS;
            ByteBuffer header = header(4096, one, other);
            byte[] found = header.array().clone();
            SegmentHeader.correctOneBit(header, checksum);
            assertThat(header.array()).as("bits %d and %d", one, other).isEqualTo(found);
        }
    }

    @Test
    void aWholeHeaderOfAnotherPlaceIsNotValid() {
        assertThat(SegmentHeader.isValid(header(4096), 8192, checksum)).isTrue();
        assertThat(SegmentHeader.isValid(header(4096), 4096, checksum)).isFalse();
    }

    @Test
    void aWholeHeaderWithAnImpossibleSizeIsNotValid() {
        long largest = SegmentHeader.LARGEST_SEGMENT_BYTES;
        for (long sizeBytes : new long[] {-4096, 0, 64, 4097, largest + 8}) {
            boolean isValid = SegmentHeader.isValid(header(sizeBytes), 8192, checksum);
            assertThat(isValid).as("size %d", sizeBytes).isFalse();
        }
        assertThat(SegmentHeader.isValid(header(largest), 8192, checksum)).isTrue();
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bytes from another machine are entries only as far as each is whole and stands at its own place. */
class RangeEntriesTest {
    private static final SegmentShape SHAPE = new SegmentShape(4096, 4096, 0x1234_5678_9ABC_DEF0L, false);
    private static final long FIRST = 4160;
    /** Without a payload, with padding, and without padding. */
    private static final int[] SIZES = {40, 41, 96};
    /** Where each of them begins in the bytes, and where the last one ends. */
    private static final int[] STARTS = {0, 40, 88, 184};

    private final RangeEntries entries = new RangeEntries(EntryChecksum.crc32c());

    private static ByteBuffer three() {
        ByteBuffer all = ByteBuffer.allocate(STARTS[3]);
        for (int i = 0; i < SIZES.length; i++) all.put(SegmentFixture.message(SHAPE, FIRST + STARTS[i], SIZES[i]));
        return all.flip();
    }

    private static int startOfEntryAt(int position) {
        int start = 0;
        for (int each : STARTS) if (each <= position) start = each;
        return start;
    }

    private void walk(SegmentShape shape, long from, ByteBuffer bytes) {
        entries.reset(shape, from, bytes);
        while (entries.hasEntry()) entries.next();
    }

    @Test
    void eachEntryHasItsPlaceAndAPayloadWithoutPadding() {
        List<String> seen = new ArrayList<>();
        for (entries.reset(SHAPE, FIRST, three()); entries.hasEntry(); entries.next()) {
            assertThat(entries.timestampMillis()).isEqualTo(entries.offset());
            seen.add(entries.offset() + ":" + entries.payload().remaining());
        }
        assertThat(seen).containsExactly("4160:0", "4200:1", "4248:56");
    }

    /** The rest of the entry stands after the limit, where a checksum must not make it readable. */
    @Test
    void bytesThatEndInsideAnEntryAreNoDamage() {
        for (int limit = 0; limit <= STARTS[3]; limit++) {
            ByteBuffer bytes = three().limit(limit);
            walk(SHAPE, FIRST, bytes);
            assertThat(entries.position()).as("limit %d", limit).isEqualTo(startOfEntryAt(limit));
            assertThat(entries.problem()).as("limit %d", limit).isNull();
            assertThat(bytes.remaining()).as("the caller's buffer").isEqualTo(limit);
        }
    }

    @Test
    void anyFlippedBitEndsTheWalkBeforeItsEntry() {
        for (int bit = 0; bit < STARTS[3] * Byte.SIZE; bit++) {
            ByteBuffer bytes = three();
            int at = bit / Byte.SIZE;
            bytes.put(at, (byte) (bytes.get(at) ^ 1 << bit % Byte.SIZE));
            walk(SHAPE, FIRST, bytes);
            assertThat(entries.offset()).as("bit %d", bit).isEqualTo(FIRST + startOfEntryAt(at));
        }
    }

    @Test
    void wholeEntriesOfAnotherPlaceAreAProblem() {
        walk(SHAPE, FIRST + 8, three());
        assertThat(entries.problem()).contains("physicalOffset 4168");
        walk(new SegmentShape(4096, 4096, SHAPE.salt() + 1, false), FIRST, three());
        assertThat(entries.problem()).contains("physicalOffset 4160");
        walk(new SegmentShape(4096, 64 + STARTS[3] - 8, SHAPE.salt(), false), FIRST, three());
        assertThat(entries.problem()).as("past the segment's end").contains("physicalOffset 4248");
        walk(SHAPE, FIRST, three());
        assertThat(entries.problem()).as("of an earlier range").isNull();
    }

    @Test
    void aFillerIsLongerInTheLogThanInMemory() {
        walk(SHAPE, FIRST, SegmentFixture.entry(SHAPE, FIRST, EntryFormat.FILLER, 4032, 1, 0));
        assertThat(entries.offset()).isEqualTo(SHAPE.endOffset());
        assertThat(entries.position()).isEqualTo(EntryFormat.HEADER_BYTES);
    }
}

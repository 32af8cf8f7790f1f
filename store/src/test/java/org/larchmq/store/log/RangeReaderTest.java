package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.StoreException;

/** What a replica gives to others is whole entries of one segment, and never damaged ones. */
class RangeReaderTest {
    private static final long BASE = 4096, FIRST = BASE + 64, END = BASE + 4096;

    private final SegmentFixture log = new SegmentFixture();
    private final Segment segment = log.begin(BASE);
    private final RangeReader reader = new RangeReader(log.files, EntryChecksum.crc32c());

    private long message(long offset, int sizeBytes) {
        return SegmentFixture.write(segment, offset, LogFixture.MESSAGE, sizeBytes, 0);
    }

    /** Writes messages and a filler; returns where each begins, and the segment's end. */
    private List<Long> fill(Random random) {
        List<Long> starts = new ArrayList<>();
        long at = FIRST;
        while (END - at > 600) {
            starts.add(at);
            at = message(at, 40 + random.nextInt(400));
        }
        starts.add(at);
        starts.add(SegmentFixture.write(segment, at, EntryFormat.FILLER, (int) (END - at), 0));
        return starts;
    }

    /** How many bytes the entries from one index to another take in a range: the filler only its header. */
    private static int storedBytes(List<Long> starts, int from, int to) {
        long end = to == starts.size() - 1 ? starts.get(to - 1) + EntryFormat.HEADER_BYTES : starts.get(to);
        return (int) (end - starts.get(from));
    }

    @Test
    void aRangeHasWhatFitsAndAtLeastOneEntry() {
        Random random = new Random(1);
        List<Long> starts = fill(random);
        byte[] file = SegmentFixture.bytesOf(segment);
        for (int step = 0; step < 1000; step++) {
            int from = random.nextInt(starts.size() - 1);
            int to = from + 1 + random.nextInt(starts.size() - 1 - from);
            int maxBytes = random.nextBoolean() ? storedBytes(starts, from, to) - step % 2 : random.nextInt(1500);
            int last = from + 1;
            while (last < to && storedBytes(starts, from, last + 1) <= maxBytes) last++;
            long first = starts.get(from);
            ByteBuffer bytes = ByteBuffer.wrap(file, (int) (first - BASE), storedBytes(starts, from, last));
            assertThat(reader.read(first, starts.get(to), maxBytes))
                    .as("step %d", step)
                    .isEqualTo(new LogRange(SegmentShape.of(segment), first, starts.get(last), bytes));
        }
    }

    @Test
    void aRangeStaysWithinOneSegment() {
        fill(new Random(1));
        long end = SegmentFixture.write(log.begin(END), END + 64, LogFixture.MESSAGE, 96, 0);
        assertThat(reader.read(BASE, end, 1 << 20).to()).isEqualTo(END);
        assertThat(reader.read(END, end, 1 << 20).from()).isEqualTo(END + 64);
        assertThat(reader.read(END, END + 64, 1 << 20)).as("a header alone").isNull();
        assertThat(reader.read(end, end, 1 << 20)).as("the log's end").isNull();
        assertThat(reader.read(64, end, 1 << 20)).as("deleted").isNull();
    }

    @Test
    void entriesBeforeDamageAreGivenAndTheDamageIsReported() {
        long second = message(FIRST, 96);
        long end = message(message(second, 96), 96);
        log.flip(second, 600);
        assertThat(reader.read(FIRST, end, 1000).to()).isEqualTo(second);
        for (int maxBytes : new int[] {0, 1000}) {
            assertThatThrownBy(() -> reader.read(second, end, maxBytes))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("DAMAGED_ENTRY")
                    .hasMessageContaining("physicalOffset " + second);
        }
    }

    @Test
    void anEntryLongerThanTheLogIsDamage() {
        long end = message(FIRST, 96);
        assertThatThrownBy(() -> reader.read(FIRST, end - 8, 1000)).hasMessageContaining("DAMAGED_ENTRY");
    }

    /** A hole of the smallest size is the one after whose header the next entry stands in the file, too. */
    @Test
    void aHoleEndsItsRange() {
        long after = SegmentFixture.write(segment, FIRST, EntryFormat.HOLE, EntryFormat.HEADER_BYTES, 0);
        long end = message(after, 96);
        assertThat(reader.read(FIRST, end, 1000).to()).isEqualTo(after);
    }

    @Test
    void everyOffsetIsAPlaceOrInsideAnEntry() {
        long second = message(FIRST, 41);
        long end = message(second, 96);
        for (long at = FIRST; at < end; at++) {
            boolean isStart = at == FIRST || at == second;
            assertThat(reader.isPlace(at)).as("place %d", at).isEqualTo(isStart);
            assertThat(reader.isInsideEntry(at)).as("inside %d", at).isEqualTo(!isStart);
        }
        assertThat(reader.isInsideEntry(end)).isFalse();
        assertThat(reader.isPlace(BASE)).isTrue();
        assertThat(reader.isPlace(72)).as("deleted").isTrue();
    }

    /** The search goes backwards in windows of 64 KiB, and the header may stand at the edge of any of them. */
    @Test
    void aLongEntryIsFoundFromAnyDistance() {
        SegmentFixture large = new SegmentFixture(1, 1 << 18);
        Segment own = large.begin(0);
        long start = SegmentFixture.write(own, 64, LogFixture.MESSAGE, 960, 0);
        long end = SegmentFixture.write(own, start, LogFixture.MESSAGE, 200_000, 0);
        RangeReader ofLarge = new RangeReader(large.files, EntryChecksum.crc32c());
        for (int windows = 1; windows <= 3; windows++) {
            for (int beside = -48; beside <= 72; beside += 8) {
                long at = start + windows * 65_536L + beside;
                assertThat(ofLarge.isInsideEntry(at)).as("at %d", at).isTrue();
            }
        }
        assertThat(ofLarge.isInsideEntry(end)).isFalse();
    }
}

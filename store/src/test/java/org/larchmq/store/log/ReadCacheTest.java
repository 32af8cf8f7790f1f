package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;

class ReadCacheTest {
    private static final int SEGMENT_BYTES = 1 << 20, RANGE_BYTES = 128 << 10;

    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final RecordingDisk disk = new RecordingDisk(simulated);
    private final SegmentFiles files = new SegmentFiles(disk, "commitlog", SEGMENT_BYTES, new Random(1)::nextLong);
    private final List<Long> offsets = new ArrayList<>();
    private long end;

    /** Entries of 1000 bytes in payload, over two segments. */
    private ReadCache filled(int ranges) {
        files.load();
        for (long base = 0; base < 2 * SEGMENT_BYTES; base += SEGMENT_BYTES) {
            Segment segment = files.begin(files.create(base, SEGMENT_BYTES), false);
            long at = segment.firstEntryOffset();
            while (at + 1040 <= segment.endOffset()) {
                offsets.add(at);
                at = LogFixture.writeEntry(segment, at, 1000, 0);
            }
            end = at;
        }
        return new ReadCache(files, EntryChecksum.crc32c(), RANGE_BYTES, ranges);
    }

    @Test
    void readersThatGoForwardSideBySideKeepARangeEach() {
        ReadCache cache = filled(4);
        long before = simulated.reads();
        for (int i = 0; i < 450; i++) {
            for (int reader = 0; reader < 4; reader++) read(cache, i + reader * 450);
        }
        assertThat(simulated.reads() - before).as("of 1800 entries").isLessThan(40);
    }

    @Test
    void moreReadersThanRangesAreStillRight() {
        ReadCache cache = filled(2);
        Random random = new Random(9);
        int[] at = new int[7];
        for (int i = 0; i < 7; i++) at[i] = random.nextInt(offsets.size());
        for (int i = 0; i < 5000; i++) {
            int reader = random.nextInt(7);
            read(cache, at[reader]);
            at[reader] = random.nextInt(50) == 0 ? random.nextInt(offsets.size()) : (at[reader] + 1) % offsets.size();
        }
    }

    @Test
    void anEntryLargerThanARangeIsReadWithoutTakingOne() {
        ReadCache cache = filled(1);
        Segment third = files.begin(files.create(2 * SEGMENT_BYTES, SEGMENT_BYTES), false);
        long large = third.firstEntryOffset();
        end = LogFixture.writeEntry(third, large, 2 * RANGE_BYTES, 0);
        read(cache, 0);
        long before = simulated.reads();
        assertThat(cache.read(large, 2 * RANGE_BYTES + 40, end).getLong()).isEqualTo(large);
        read(cache, 1);
        assertThat(simulated.reads() - before).isEqualTo(1);
    }

    @Test
    void aReadThatFailedIsTriedAnewAndHarmsNoOther() {
        ReadCache cache = filled(1);
        read(cache, 0);
        disk.refuse("read", StoreError.IO_ERROR);
        assertThatThrownBy(() -> read(cache, 1500)).hasMessageContaining("IO_ERROR");
        read(cache, 0);
        read(cache, 1500);
    }

    @Test
    void aWrongSizeADamagedByteAndACutFileAreDamage() {
        ReadCache cache = filled(1);
        assertDamaged(cache, offsets.get(5), 1032, "no entry of 1032 bytes starts at");
        assertDamaged(cache, offsets.get(5) + 8, 1040, "no entry of 1040 bytes starts at");
        simulated.flipBit("commitlog/" + Segment.fileName(0), (offsets.get(900) + 1039) * 8);
        assertDamaged(cache, offsets.get(900), 1040, "the checksum of the entry");
        disk.open("commitlog/" + Segment.fileName(0), false).truncate(offsets.get(600) + 1032);
        assertDamaged(cache, offsets.get(600), 1040, "the file ends inside the entry");
        read(cache, 599);
    }

    @Test
    void anOffsetAfterTheLastSegmentIsTheCallersFault() {
        ReadCache cache = filled(1);
        assertThatThrownBy(() -> cache.read(files.last().endOffset() + 64, 1040, end))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anEntryOfAMissingFirstFileIsDamaged() {
        ReadCache cache = filled(1);
        read(cache, 1500);
        files.deleteFirst(1, false);
        assertThatThrownBy(() -> read(cache, 0)).hasMessageContainingAll("DAMAGED_ENTRY", "is missing");
        read(cache, 1501);
    }

    private void read(ReadCache cache, int entry) {
        assertThat(cache.read(offsets.get(entry), 1040, end).getLong()).isEqualTo(offsets.get(entry));
    }

    private void assertDamaged(ReadCache cache, long offset, int sizeBytes, String what) {
        assertThatThrownBy(() -> cache.read(offset, sizeBytes, end))
                .hasMessageContaining("DAMAGED_ENTRY")
                .hasMessageContaining(what)
                .hasMessageContaining(Segment.fileName(0) + " offset=" + offset);
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.MemoryDisk;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;

class TailMemoryTest {
    private RecordingDisk disk = new RecordingDisk(new SimulatedDisk(1));

    @Test
    void whatIsAppendedTogetherIsWrittenWithOneCall() {
        CommitLog log = open(64 << 10, 64 << 10);
        LogFixture.append(log, 0, 100); // begins the segment
        LogFixture.flush(log);
        disk.forget();
        for (int i = 1; i < 25; i++) LogFixture.append(log, i, 100); // within one block, so no zeros come first
        log.write();
        assertThat(disk.changes()).containsExactly("write commitlog/" + Segment.fileName(0));
        log.write();
        assertThat(disk.changes()).hasSize(1);
    }

    @Test
    void theEndOfTheLogIsReadWithoutTheDisk() {
        CommitLog log = open(64 << 10, 64 << 10);
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < 300; i++) offsets.add(LogFixture.append(log, i, 100));
        LogFixture.flush(log);
        disk.refuse("read", org.larchmq.store.io.StoreError.IO_ERROR);
        for (int i = 0; i < 300; i++) {
            assertThat(log.read(offsets.get(i), 140).getLong()).isEqualTo(i);
        }
    }

    @Test
    void aTailLargerThanTheDefaultIsKeptInFull() {
        disk = new RecordingDisk(new MemoryDisk(256 << 20)); // a simulated one takes seconds for so much
        CommitLog log = open(64 << 20, 48 << 20);
        long first = LogFixture.append(log, 7, 100);
        while (log.endOffset() < 40 << 20) LogFixture.append(log, 8, 60_000);
        LogFixture.flush(log);
        disk.refuse("read", org.larchmq.store.io.StoreError.IO_ERROR);

        assertThat(log.read(first, 140).getLong()).isEqualTo(7);
    }

    /** Small, large and very large entries, read back at random while chunks come and go. */
    @Test
    void everyEntryIsReadAsItWasWrittenWhereverItIsKept() {
        for (int seed = 1; seed <= (Boolean.getBoolean("soak") ? 20 : 5); seed++) {
            Random random = new Random(seed);
            CommitLog log = open(1 << 20, 4096 << random.nextInt(4));
            List<long[]> entries = new ArrayList<>(); // physicalOffset, size with header
            for (int i = 0; i < 2000; i++) {
                int payloadBytes = 8 + random.nextInt(random.nextInt(20) == 0 ? 20_000 : 300);
                long offset = LogFixture.append(log, i, payloadBytes);
                entries.add(new long[] {offset, log.lastEntrySizeBytes()});
                if (random.nextInt(10) == 0) log.write();
                int back = random.nextInt(random.nextInt(5) == 0 ? entries.size() : Math.min(entries.size(), 20));
                int number = entries.size() - 1 - back;
                long[] entry = entries.get(number);
                if (entry[0] + entry[1] > log.writtenOffset() && back > 20) continue;
                assertSame(log.read(entry[0], (int) entry[1]), number, (int) entry[1], "seed " + seed);
            }
        }
    }

    /** The caller may still use what it read last while the next entry is built. */
    @Test
    void aViewStaysWhatItWasWhileOneMoreEntryIsAppended() {
        CommitLog log = open(1 << 20, 4096);
        for (int i = 0; i < 500; i++) {
            long offset = LogFixture.append(log, i, 400);
            LogFixture.append(log, i, 400);
            log.write();
            ByteBuffer view = log.read(offset, 440);
            ByteBuffer next = log.begin(LogFixture.MESSAGE, 400, 0);
            while (next.remaining() > 8) next.putLong(-1);
            assertSame(view, i, 440, "entry " + i);
            log.end();
        }
    }

    private static void assertSame(ByteBuffer payload, int number, int sizeBytes, String about) {
        assertThat(payload.remaining()).as(about).isEqualTo(sizeBytes - EntryFormat.HEADER_BYTES);
        assertThat(payload.getLong()).as(about).isEqualTo(number);
        while (payload.hasRemaining()) if (payload.get() != (byte) number) throw new AssertionError(about);
    }

    private CommitLog open(int segmentBytes, int tailMemoryBytes) {
        var settings =
                new CommitLogSettings(segmentBytes, tailMemoryBytes, segmentBytes / 4, 0, segmentBytes, 512, 4096, 4);
        CommitLog log = LogFixture.create(disk, settings, SegmentHead.NONE);
        log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
        return log;
    }
}

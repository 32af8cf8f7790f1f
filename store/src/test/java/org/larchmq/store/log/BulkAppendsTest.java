package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.larchmq.store.io.Machine;
import org.larchmq.store.io.PowerLoss;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** The log under a stream of large flushes. */
class BulkAppendsTest {
    private static final int MIB = 1 << 20;
    private static final int AHEAD_BYTES = 2 * MIB;
    private static final int ENTRY_BYTES = 50_000;
    private static final long LARGE_DISK = 2 * BulkAppends.MIN_SPARE_BYTES;
    private static final CommitLogSettings SETTINGS =
            new CommitLogSettings(12 * MIB, MIB, MIB, MIB, AHEAD_BYTES, AHEAD_BYTES / 4, 1024, 4);

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1).capacity(LARGE_DISK);
    private CommitLog log;
    private long appended;
    private long confirmed;

    private void open() {
        log = new CommitLog(
                new Machine(disk, clock, Runnable::run, LogFixture.SALTS), "commitlog", SETTINGS, SegmentHead.NONE);
        LogFixture.recover(log, 0);
    }

    private void flush(int flushes, int entriesEach) {
        for (int i = 0; i < flushes; i++) {
            check();
            for (int entry = 0; entry < entriesEach; entry++) LogFixture.append(log, appended++, ENTRY_BYTES);
            LogFixture.flush(log);
            confirmed = appended;
        }
    }

    private void check() {
        clock.advanceMillis(100);
        assertThat(log.acceptsMessages()).isTrue();
    }

    private long preallocatedBytes() {
        return disk.sizeOf("commitlog/" + Segment.fileName(0)) - log.endOffset();
    }

    private void beginBulk() {
        open();
        flush(12, 10);
        assertThat(preallocatedBytes()).isLessThan(AHEAD_BYTES / 16);
    }

    @Test
    void smallFlushesGetThePreallocationBack() {
        beginBulk();
        flush(2, 1);
        assertThat(preallocatedBytes()).isGreaterThanOrEqualTo(AHEAD_BYTES / 2);
    }

    @Test
    void anIdleLogGetsThePreallocationBack() {
        beginBulk();
        check();
        check();
        assertThat(preallocatedBytes()).isGreaterThanOrEqualTo(AHEAD_BYTES / 2);
    }

    @Test
    void aDiskThatFillsKeepsSpaceForAcknowledgements() {
        beginBulk();
        disk.capacity(BulkAppends.MIN_SPARE_BYTES);
        flush(4, 10);

        disk.capacity(disk.heldBytes());
        clock.advanceMillis(100);
        assertThat(log.acceptsMessages()).isFalse();
        long end = log.endOffset();
        while (log.endOffset() - end < SETTINGS.appendReserveBytes()) LogFixture.append(log, appended++, 100);
        LogFixture.flush(log);
        assertThat(log.flushedOffset()).isEqualTo(log.endOffset());
    }

    @Test
    void aDiskThatIsFullAtOnceRefusesWholeEntriesAndRecovers() {
        beginBulk();
        disk.capacity(disk.heldBytes());
        assertThatThrownBy(() -> LogFixture.append(log, appended, MIB / 2)).hasMessageContaining("DISK_FULL");
        clock.advanceMillis(100);
        assertThat(log.acceptsMessages()).isFalse();

        disk.capacity(LARGE_DISK);
        flush(20, 10);
        assertRecovers(disk.afterPowerLoss());
    }

    static LongStream seeds() {
        return LongStream.range(0, Boolean.getBoolean("soak") ? 300 : 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void aLossOfPowerAtAnyWriteKeepsWhatWasFlushed(long seed) {
        disk = new SimulatedDisk(seed).capacity(LARGE_DISK);
        beginBulk();
        flush(10, 10); // to shortly before the end of the segment
        disk.losePowerAtWrite(1 + new Random(seed).nextInt(60));
        assertThatThrownBy(() -> flush(30, 10)).isInstanceOf(PowerLoss.class);
        assertRecovers(disk.afterPowerLoss());
    }

    private void assertRecovers(SimulatedDisk after) {
        List<Long> numbers = LogFixture.recover(LogFixture.create(after, SETTINGS, SegmentHead.NONE), 0);
        assertThat(numbers).hasSizeGreaterThanOrEqualTo((int) confirmed);
        assertThat(numbers)
                .isEqualTo(LongStream.range(0, numbers.size()).boxed().toList());
    }
}

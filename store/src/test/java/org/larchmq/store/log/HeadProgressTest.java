package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/** When a head is due, and that no segment is deleted before a whole and flushed head stands after it. */
class HeadProgressTest {
    private static final long ALL = Long.MAX_VALUE;

    private final SegmentFixture log = new SegmentFixture();
    private Runnable head;
    private final HeadProgress heads = new HeadProgress(() -> head.run());
    private final LogAppender appender = new LogAppender(
            new SpaceAhead(LogFixture.machine(log.disk, LogFixture.SALTS), log.files, LogFixture.SMALL, e -> {}),
            heads,
            new TailMemory(1024),
            new LogFailure("commitlog"),
            EntryChecksum.crc32c());

    /** Moves the log's end, which is all that is asked of the appender here. */
    private void endAt(long physicalOffset) {
        appender.recovered(null, physicalOffset, 0);
    }

    private void write(long from, long bytes) {
        endAt(from);
        head = () -> endAt(from + bytes);
        heads.write(appender);
    }

    private void writeUntilFull(long from, long bytes) {
        endAt(from);
        head = () -> {
            endAt(from + bytes);
            throw new StoreException(StoreError.DISK_FULL, "commitlog", StoreException.NO_OFFSET, "", null);
        };
        assertThatThrownBy(() -> heads.write(appender)).isInstanceOf(StoreException.class);
    }

    private int unneeded(long before, long flushedOffset) {
        return heads.unneededBefore(before, log.files.all(), flushedOffset);
    }

    @Test
    void aHeadIsDueWhenAsMuchLogHasFollowed() {
        assertThat(heads.isDueAt(0)).isTrue();
        heads.due(log.begin(0));
        write(64, 6000);
        assertThat(heads.isDue()).isFalse();
        assertThat(heads.isDueAt(12_056)).isFalse();
        assertThat(heads.isDueAt(12_064)).isTrue();
    }

    @Test
    void noHeadBeginsInsideAnother() {
        heads.due(log.begin(0));
        head = () -> {
            assertThat(heads.isDue()).isFalse();
            assertThat(heads.isDueAt(4096)).isFalse();
            assertThat(heads.isComplete()).isFalse();
        };
        heads.write(appender);
        assertThat(heads.isComplete()).isTrue();
    }

    /** Otherwise attempts that fail would use up each bit of room that comes free. */
    @Test
    void aFailedHeadStaysDueAndWaitsForMoreRoom() {
        heads.due(log.begin(0));
        writeUntilFull(64, 1000);
        assertThat(heads.isDue()).isTrue();
        assertThat(heads.isDueAt(1064)).isTrue();
        assertThat(heads.expectedBytes()).isEqualTo(2000);
        writeUntilFull(1064, 0);
        assertThat(heads.expectedBytes()).isEqualTo(2000);
        write(1064, 1200);
        assertThat(heads.expectedBytes()).isEqualTo(1200);
    }

    @Test
    void aHeadCountsWhenItsLastPartIsFlushed() {
        log.begin(0);
        heads.due(log.begin(4096));
        log.beginNotFirst(8192);
        write(4160, 5000);
        assertThat(unneeded(ALL, 9152)).isZero();
        assertThat(unneeded(ALL, 9160)).as("the third cannot be the first").isEqualTo(1);
    }

    @Test
    void aSegmentGoesOnlyWhenNothingOfItIsNeeded() {
        for (long base = 0; base <= 8192; base += 4096) {
            heads.due(log.begin(base));
            write(base + 64, 96);
        }
        assertThat(unneeded(4088, ALL)).isZero();
        assertThat(unneeded(4096, ALL)).isEqualTo(1);
        assertThat(unneeded(8192, ALL)).isEqualTo(2);
        assertThat(unneeded(ALL, ALL)).as("the last one stays").isEqualTo(2);
        assertThat(unneeded(ALL, 8192)).as("the last head is not flushed").isEqualTo(1);
    }

    @Test
    void segmentsWithHalfAHeadNeverBecomeTheFirst() {
        log.begin(0);
        heads.due(log.begin(4096));
        write(4160, 96);
        heads.due(log.begin(8192));
        writeUntilFull(8256, 4032);
        heads.due(log.begin(12_288));
        writeUntilFull(12_352, 96);
        assertThat(unneeded(ALL, ALL)).isEqualTo(1);
        write(12_448, 2000);
        assertThat(unneeded(ALL, ALL)).isEqualTo(3);
    }

    @Test
    void halfAHeadIsKnownAfterARestart() {
        for (long base = 0; base <= 8192; base += 4096) log.begin(base);
        log.beginNotFirst(12_288);
        heads.recovered(false, 13_000, log.files.all());
        assertThat(heads.isDue()).isTrue();
        assertThat(unneeded(ALL, 13_000)).isEqualTo(1);
        heads.recovered(true, 13_000, log.files.all());
        assertThat(unneeded(ALL, 13_000)).isEqualTo(2);
    }
}

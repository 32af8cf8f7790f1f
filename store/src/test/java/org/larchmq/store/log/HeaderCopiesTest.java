package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.io.SimulatedDisk;

class HeaderCopiesTest {
    private static final long SECOND = SegmentFixture.SEGMENT_BYTES;

    private final SegmentFixture fixture = new SegmentFixture();
    private final SimulatedDisk disk = fixture.disk;
    private final Segment first = fixture.begin(0);
    private final Segment second = fixture.begin(SECOND);
    private final HeaderCopies copies = new HeaderCopies(disk, "commitlog");

    private void keep(Segment... segments) {
        copies.keep(segments);
    }

    private static String pathOfCopy(Segment segment) {
        return segment.path().replace(".log", ".header");
    }

    @Test
    void aCopyWithAnyFlippedBitIsNotBelieved() {
        keep(first);
        for (int bit = 0; bit < SegmentHeader.HEADER_BYTES * Byte.SIZE; bit++) {
            disk.flipBit(pathOfCopy(first), bit);
            assertThat(copies.read(0)).as("bit %d", bit).isNull();
            disk.flipBit(pathOfCopy(first), bit);
        }
        assertThat(copies.read(0)).isEqualTo(first.header(EntryChecksum.crc32c()));
    }

    @Test
    void theCopyOfAnotherSegmentIsNotBelieved() {
        keep(first, second);
        disk.rename(pathOfCopy(first), pathOfCopy(second));
        assertThat(copies.read(SECOND)).isNull();
    }

    @Test
    void aWholeCopyOfAnEarlierSegmentThereIsReplaced() {
        keep(new SegmentFixture(2, SegmentFixture.SEGMENT_BYTES).begin(0));
        keep(first);
        assertThat(copies.read(0)).isEqualTo(first.header(EntryChecksum.crc32c()));
    }

    @Test
    void aStartWithRightCopiesWritesNothing() {
        keep(first, second);
        long before = disk.changes();
        keep(first, second);
        assertThat(disk.changes()).isEqualTo(before);
    }

    @Test
    void anOrphanedCopyStaysDeletedAfterAPowerLoss() {
        keep(first, second);
        disk.syncDirectory("commitlog");
        keep(first);
        for (int loss = 0; loss < 10; loss++) {
            assertThat(disk.afterPowerLoss().paths()).contains(second.path()).doesNotContain(pathOfCopy(second));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aShortageOnlyPostponesACopyToTheNextStart(boolean ofFiles) {
        keep(first);
        if (ofFiles) disk.noFilesLeft(true);
        else disk.capacity(0);
        copies.write(second);
        disk.noFilesLeft(false).capacity(1L << 40);
        assertThat(copies.read(SECOND)).isNull();
        keep(first, second);
        assertThat(copies.read(SECOND)).isNotNull();
    }

    @Test
    void aFailingDiskIsNotPassedOver() {
        keep(first);
        disk.failWriteAt(1);
        assertThatThrownBy(() -> copies.write(second)).hasMessageContaining("IO_ERROR");
    }
}

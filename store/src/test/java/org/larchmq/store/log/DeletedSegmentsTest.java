package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.store.Warnings;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.PowerLoss;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/** Two segments of two slices each shrink while the power goes, the disk fails, or somebody reads them. */
class DeletedSegmentsTest {
    private static final int SEGMENT_BYTES = DeletedSegments.SLICE_BYTES + (3 << 19);
    private static final long NO_ROOM_FOR_SPARES = Long.MAX_VALUE / 2;
    private static final CommitLogSettings SETTINGS =
            new CommitLogSettings(SEGMENT_BYTES, 1 << 20, 1 << 20, NO_ROOM_FOR_SPARES, 1 << 20, 0, 1024, 4);
    /** Each file is deleted, has that flushed, and is shortened twice. */
    private static final int CHANGES = 2 * 4;

    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final RecordingDisk disk = new RecordingDisk(simulated);
    private final CommitLog log = create(disk);
    private long last;

    private static CommitLog create(Disk disk) {
        return LogFixture.create(disk, SETTINGS, SegmentHead.NONE);
    }

    @BeforeEach
    void fill() {
        LogFixture.recover(log, 0);
        while (log.endOffset() <= 2 * SEGMENT_BYTES) {
            log.begin(LogFixture.MESSAGE, 100_000, 0).putLong(++last);
            log.end();
        }
        LogFixture.flush(log);
    }

    private static void deleteAndFree(CommitLog log, int segments) {
        log.deleteSegmentsBefore((long) segments * SEGMENT_BYTES);
        while (log.deletedSegments().size() > 0) log.deletedSegments().freeSlice();
    }

    /** Leaves a part of the first segment after the reader's first read. */
    private ReadPace shrinkingTheFirst() {
        return bytes -> {
            if (log.startOffset() > 0) return;
            log.deleteSegmentsBefore(SEGMENT_BYTES);
            log.deletedSegments().freeSlice();
        };
    }

    @Test
    void deletedSegmentsMakeRoomForTheMarkerOfACleanClose() {
        simulated.capacity(simulated.heldBytes());
        log.deleteSegmentsBefore(SEGMENT_BYTES);
        assertThat(simulated.usableBytes()).isZero();

        log.close();

        assertThat(create(simulated.afterPowerLoss()).wasCleanlyClosed()).isTrue();
    }

    @Test
    @Tag("slow")
    void aPowerLossAtAnyStepLeavesOnlyWholeSegments() {
        for (int change = 1; change <= CHANGES; change++) {
            SimulatedDisk failing = simulated.copy();
            CommitLog deleting = create(failing);
            LogFixture.recover(deleting, log.endOffset());
            failing.losePowerAtWrite(change);
            assertThatThrownBy(() -> {
                        deleteAndFree(deleting, 1);
                        deleteAndFree(deleting, 2);
                    })
                    .isInstanceOf(PowerLoss.class);

            for (int outcome = 0; outcome < 4; outcome++) {
                List<Long> found = LogFixture.recover(create(failing.afterPowerLoss()), 0);
                assertThat(found).as("change %d", change).endsWith(last).hasSize((int) (last - found.get(0) + 1));
            }
        }
    }

    @Test
    void aBackupOfAShrinkingSegmentFailsAsOvertaken() {
        log.replica().keepProof(log.endOffset());
        try (LogBackup backup = new LogBackup(disk, "commitlog")) {
            assertThatThrownBy(() -> backup.copyTo(new SimulatedDisk(2), shrinkingTheFirst()))
                    .isInstanceOf(StoreException.class);
            assertThat(backup.isOvertaken()).isTrue();
        }
    }

    @Test
    void aBackupThatOpensAnEmptiedSegmentFailsAsOvertaken() {
        log.replica().keepProof(log.endOffset());
        disk.before("read commitlog/" + Segment.fileName(0), () -> deleteAndFree(log, 1));
        try (LogBackup backup = new LogBackup(disk, "commitlog")) {
            assertThatThrownBy(() -> backup.copyTo(new SimulatedDisk(2), ReadPace.NONE))
                    .isInstanceOf(StoreException.class);
            assertThat(backup.isOvertaken()).isTrue();
        }
    }

    @Test
    void theScrubDoesNotTakeAShrinkingSegmentForDamage() {
        log.replica().keepProof(log.endOffset());
        List<VerifyReport.Fault> faults = new ArrayList<>();

        long checkedBytes = log.replica().scrubCommitted().run(shrinkingTheFirst(), faults::add);

        assertThat(faults).isEmpty();
        assertThat(checkedBytes).isBetween((long) SEGMENT_BYTES, log.endOffset() - DeletedSegments.SLICE_BYTES);
    }

    @Test
    void aDiskThatCannotShortenFilesIsReportedOnce() {
        int open = disk.openFiles();
        try (Warnings warnings = new Warnings()) {
            for (int segments = 1; segments <= 2; segments++) {
                disk.refuse("truncate", StoreError.IO_ERROR);
                deleteAndFree(log, segments);
            }
            assertThat(warnings.all()).singleElement().asString().contains("LMQ129", Segment.fileName(0));
        }
        assertThat(disk.openFiles()).isEqualTo(open - 2);
    }

    @Test
    void aDiskTooFullToShortenAFileCausesNoWarning() {
        try (Warnings warnings = new Warnings()) {
            disk.refuse("truncate", StoreError.DISK_FULL);
            deleteAndFree(log, 1);
            assertThat(warnings.all()).isEmpty();
        }
    }
}

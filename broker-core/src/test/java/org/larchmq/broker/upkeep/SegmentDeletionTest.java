package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.journal.MessageEntry.LargePart;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.store.io.DiskWrapper;
import org.larchmq.store.io.MemoryDisk;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.log.CommitLog;

/** The end of a backlog of twenty segments, each of two slices. */
class SegmentDeletionTest {
    private static final long SEGMENT_BYTES = 5 << 20;
    private static final int SEGMENTS = 20, SPARES = 2;
    private static final long END = SEGMENTS * SEGMENT_BYTES;
    private static final BrokerSettings.Store SETTINGS =
            new BrokerSettings.Store(BrokerSettings.Flush.SYNC, 100, SEGMENT_BYTES, 1 << 20, 1, 10_000, 1 << 20, 0);

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedLoop loop = new SimulatedLoop(clock);
    private boolean isFull;
    private final RecordingDisk disk = new RecordingDisk(new DiskWrapper(new MemoryDisk(4 * END), file -> file) {
        @Override
        public long usableBytes() {
            return isFull ? 0 : super.usableBytes();
        }
    });
    private final RecoveredStore store = OpenStore.on(disk, clock, SimulatedBroker.SETTINGS.with(SETTINGS));
    private final CommitLog log = store.log();
    private final ArrayDeque<Runnable> beside = new ArrayDeque<>();
    private final SegmentDeletion deletion = new SegmentDeletion(log, clock, loop, beside::add);
    private final Checkpointer checkpointer = new Checkpointer(SETTINGS, store, clock, loop, Runnable::run, failure -> {
        throw failure;
    });

    @BeforeEach
    void fillAndTakeTheSpares() {
        ByteBuffer bulk = ByteBuffer.allocate(100_000);
        while (log.endOffset() <= END) store.journal().append(new LargePart(bulk, 0, bulk.capacity()));
        log.write();
        log.force();
        checkpointer.safeUpTo(log.flushedOffset());
        log.deleteSegmentsBefore(SPARES * SEGMENT_BYTES);
        disk.forget();
    }

    /** Runs the other thread until the deletion rests or is done, and returns the number of slices. */
    private int free() {
        int slices = 0;
        for (; !beside.isEmpty(); slices++) {
            beside.remove().run();
            loop.runAll();
        }
        return slices;
    }

    private int unfreed() {
        return log.deletedSegments().size();
    }

    @Test
    void anotherThreadFreesDeletedFilesSliceBySlice() {
        int open = disk.openFiles();
        deletion.stepTowards(4 * SEGMENT_BYTES);
        assertThat(deletion.stepTowards(6 * SEGMENT_BYTES - 1)).isEqualTo(6 * SEGMENT_BYTES - 1);

        assertThat(log.startOffset()).isEqualTo(5 * SEGMENT_BYTES);
        assertThat(disk.openFiles()).isEqualTo(open);
        assertThat(beside).hasSize(1);
        assertThat(free()).isEqualTo(6);
        assertThat(disk.openFiles()).isEqualTo(open - 3);
    }

    @Test
    void theDiskRestsAsLongAsASliceTook() {
        disk.before("truncate", () -> clock.advanceMillis(20));
        deletion.stepTowards(END);

        assertThat(free()).isOne();
        loop.advance(19);
        loop.runAll();
        assertThat(beside).isEmpty();
        loop.advance(1);
        loop.runAll();
        assertThat(beside).hasSize(1);
    }

    @Test
    void aFullDiskGetsOneSegmentAtOnceAndNoRest() {
        disk.before("truncate", () -> clock.advanceMillis(20));
        isFull = true;
        clock.advanceMillis(100); // the disk is asked again

        deletion.stepTowards(5 * SEGMENT_BYTES);

        assertThat(unfreed()).isEqualTo(2);
        assertThat(free()).isEqualTo(4);
    }

    /** Followers delete only what their leader has deleted, so it does not rest either. */
    @Test
    void aLeaderWhoseFollowersAreFullFreesNothingOnItsLoop() {
        disk.before("truncate", () -> clock.advanceMillis(20));
        log.heedPressure(() -> CommitLog.REFUSING);

        deletion.stepTowards(5 * SEGMENT_BYTES);

        assertThat(unfreed()).isEqualTo(3);
        assertThat(free()).isEqualTo(6);
    }

    @Test
    void aFileWhoseDeletionMayBeUndoneIsNotShortened() {
        disk.refuse("sync", StoreError.DISK_FULL);

        deletion.stepTowards(3 * SEGMENT_BYTES);

        assertThat(log.startOffset()).isEqualTo(3 * SEGMENT_BYTES);
        assertThat(free()).isZero();
    }

    @Test
    void aFileThatCannotBeShortenedIsClosed() {
        disk.refuse("truncate", StoreError.DISK_FULL);
        deletion.stepTowards(3 * SEGMENT_BYTES);

        assertThat(free()).isOne();
        assertThat(unfreed()).isZero();
    }

    @Test
    void closingTheLogFreesWhatAStopHasLeft() {
        new SegmentDeletion(log, clock, loop, task -> {
                    throw new RejectedExecutionException();
                })
                .stepTowards(END);
        assertThat(unfreed()).isEqualTo(16);

        log.close();

        assertThat(unfreed()).isZero();
    }

    @Test
    void aSlowDiskIsFreedInStepsThoughNothingIsWritten() {
        disk.before("delete commitlog", () -> clock.advanceMillis(10));
        checkpointer.stateIsOf(() -> 1000);
        checkpointer.checkpointIfDue(); // starts a timer of the usual interval
        checkpointer.stateIsOf(log::endOffset);
        checkpointer.checkpointIfDue();
        loop.runAll();
        assertThat(log.startOffset()).isEqualTo((SPARES + 8) * SEGMENT_BYTES);

        for (int step = 0; step < 2; step++) {
            loop.advance(250);
            loop.runAll();
        }
        assertThat(log.startOffset()).isEqualTo(END);
        assertThat(unfreed()).isZero();
    }

    /** Nothing is written on a full disk, so no further checkpoint would make room. */
    @Test
    void aFullDiskRetriesARefusedDeletionThoughNothingIsWritten() {
        checkpointer.keepForOthers(() -> 3 * SEGMENT_BYTES);
        log.heedPressure(() -> CommitLog.REFUSING);
        disk.refuse("delete commitlog", StoreError.DISK_FULL);
        checkpointer.checkpointIfDue();
        loop.runAll();
        assertThat(log.startOffset()).isEqualTo(SPARES * SEGMENT_BYTES);

        loop.advance(250);
        loop.runAll();

        assertThat(log.startOffset()).isEqualTo(3 * SEGMENT_BYTES);
    }

    @Test
    void theLastCheckpointLeavesNoStepForLater() {
        checkpointer.last();

        assertThat(log.startOffset()).isEqualTo(END);
    }
}

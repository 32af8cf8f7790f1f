package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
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
import org.larchmq.store.log.CommitLog;

/** The end of a backlog of thirty segments. */
class SegmentDeletionTest {
    private static final long SEGMENT_BYTES = SimulatedBroker.SETTINGS.store().segmentSizeBytes();
    private static final int SEGMENTS = 30, SPARES = 2;
    private static final long END = SEGMENTS * SEGMENT_BYTES;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedLoop loop = new SimulatedLoop(clock);
    private long deleteMillis;
    private final RecordingDisk disk = new RecordingDisk(new DiskWrapper(new MemoryDisk(4 * END), file -> file) {
        @Override
        public void delete(String path) {
            clock.advanceMillis(deleteMillis);
            super.delete(path);
        }
    });
    private final RecoveredStore store = OpenStore.on(disk, clock);
    private final CommitLog log = store.log();
    private final List<Runnable> beside = new ArrayList<>();
    private final SegmentDeletion deletion = new SegmentDeletion(log, clock, beside::add);
    private final Checkpointer checkpointer =
            new Checkpointer(BrokerSettings.Store.DEFAULT, store, clock, loop, Runnable::run, failure -> {
                throw failure;
            });
    private int openBefore;

    @BeforeEach
    void fill() {
        ByteBuffer bulk = ByteBuffer.allocate(100_000);
        while (log.endOffset() <= END) store.journal().append(new LargePart(bulk, 0, bulk.capacity()));
        log.write();
        log.force();
        checkpointer.safeUpTo(log.flushedOffset());
        openBefore = disk.openFiles();
    }

    @Test
    void anotherThreadClosesTheDeletedFiles() {
        assertThat(deletion.stepTowards(END + 8)).isEqualTo(END + 8);

        assertThat(log.startOffset()).isEqualTo(END);
        assertThat(disk.openFiles()).isEqualTo(openBefore - SPARES);
        beside.forEach(Runnable::run);
        assertThat(disk.openFiles()).isEqualTo(openBefore - SEGMENTS);
    }

    @Test
    void aSegmentWithANeededByteStays() {
        deletion.stepTowards(END - 1);

        assertThat(log.startOffset()).isEqualTo(END - SEGMENT_BYTES);
    }

    @Test
    void aStoppingBrokerClosesTheFilesItself() {
        new SegmentDeletion(log, clock, task -> {
                    throw new RejectedExecutionException();
                })
                .stepTowards(END);

        assertThat(disk.openFiles()).isEqualTo(openBefore - SEGMENTS);
    }

    @Test
    void aFullDiskGetsTheRoomOfOneSegmentAtOnce() {
        deletion.stepTowards(SPARES * SEGMENT_BYTES);
        log.heedPressure(() -> CommitLog.REFUSING);

        deletion.stepTowards(END);

        assertThat(disk.openFiles()).isEqualTo(openBefore - SPARES - 1);
    }

    @Test
    void aSlowDiskIsFreedInStepsThoughNothingIsWritten() {
        deleteMillis = 10;
        checkpointer.checkpointIfDue();
        loop.runAll();
        assertThat(log.startOffset()).isEqualTo(8 * SEGMENT_BYTES);

        for (int step = 0; step < 3; step++) {
            loop.advance(250);
            loop.runAll();
        }
        assertThat(log.startOffset()).isEqualTo(END);
    }

    @Test
    void theLastCheckpointLeavesNoStepForLater() {
        deleteMillis = 10;

        checkpointer.last();

        assertThat(log.startOffset()).isEqualTo(END);
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.Machine;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

class SpaceAheadTest {
    private static final int SEGMENT_BYTES = 64 << 10, AHEAD_BYTES = 16 << 10, RESERVED_BYTES = 1 << 20;
    private static final CommitLogSettings SETTINGS = new CommitLogSettings(
            SEGMENT_BYTES, 8192, SEGMENT_BYTES / 4, RESERVED_BYTES, AHEAD_BYTES, AHEAD_BYTES / 4, 1024, 4);

    private final SimulatedDisk simulated = new SimulatedDisk(1).capacity(100L << 20);
    private final RecordingDisk disk = new RecordingDisk(simulated);
    private final SegmentFiles files = new SegmentFiles(disk, "commitlog", SEGMENT_BYTES, () -> 7);
    private final SimulatedClock clock = new SimulatedClock();
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<StoreException> failures = new ArrayList<>();

    @Test
    void spaceIsPreparedInTheBackgroundBeforeItIsNeeded() {
        SpaceAhead space = following(tasks::add);
        Segment segment = files.last();
        runTasks();
        assertThat(segment.allocatedTo()).isGreaterThanOrEqualTo(64 + AHEAD_BYTES);
        space.topUp(64 + AHEAD_BYTES / 4);
        assertThat(tasks).as("more than half is left").isEmpty();
        space.topUp(64 + AHEAD_BYTES * 3 / 4);
        space.topUp(64 + AHEAD_BYTES * 3 / 4);
        assertThat(tasks).as("one task at a time").hasSize(1);
        disk.forget();
        runTasks();
        assertThat(segment.allocatedTo()).isGreaterThanOrEqualTo(64 + AHEAD_BYTES * 3 / 4 + AHEAD_BYTES);
        assertThat(disk.changes())
                .as("written, then synced")
                .startsWith("write " + segment.path(), "force " + segment.path());
    }

    @Test
    void zerosAreNotSyncedWhileALargeFlushIsToCome() {
        SpaceAhead space = following(tasks::add);
        Segment segment = files.last();
        runTasks();
        disk.forget();
        space.topUp(64 + AHEAD_BYTES + 8);
        runTasks();
        assertThat(disk.changes()).containsOnly("write " + segment.path());

        space.flushed(segment.allocatedTo() - 8);
        space.topUp(segment.allocatedTo() - 8);
        disk.forget();
        runTasks();
        assertThat(disk.changes()).startsWith("write " + segment.path(), "force " + segment.path());
    }

    @Test
    void theNextSegmentIsReadyBeforeTheCurrentOneIsFull() {
        SpaceAhead space = following(tasks::add);
        runTasks();
        space.topUp(SEGMENT_BYTES - 1000);
        runTasks();
        assertThat(simulated.paths()).contains("commitlog/" + Segment.fileName(SEGMENT_BYTES));
        disk.forget();
        space.prepareNext(SEGMENT_BYTES, 100);
        Segment next = space.advance(false);
        assertThat(disk.changes()).as("nothing is left to do").isEmpty();
        assertThat(next.baseOffset()).isEqualTo(SEGMENT_BYTES);
        assertThat(files.last()).isSameAs(next);
    }

    @Test
    void thatASegmentHasNoHeadIsDurableBeforeItsFirstEntry() {
        SpaceAhead space = following(tasks::add);
        space.prepareNext(SEGMENT_BYTES, 100);
        disk.forget();
        Segment next = space.advance(true);
        assertThat(disk.changes()).containsExactly("write " + next.path(), "force " + next.path());
    }

    /** Alone it would be an empty log that ends where it begins, and a leader would go on from there. */
    @Test
    void aPreparedSegmentIsDurablyGoneBeforeTheOnlyOneIsDeleted() {
        SpaceAhead space = following(tasks::add);
        space.prepareNext(SEGMENT_BYTES, 100);
        disk.forget();
        space.discardAfter(0);
        assertThat(disk.changes().stream().map(change -> change.split(" ")[0]))
                .containsExactly("delete", "sync", "delete", "sync");
    }

    @Test
    void theOwnerHelpsItselfWhenNobodyPrepares() {
        for (Executor executor : new Executor[] {
            task -> {},
            task -> {
                throw new RejectedExecutionException("shut down");
            }
        }) {
            SegmentFiles own = new SegmentFiles(disk, "own", SEGMENT_BYTES, () -> 7);
            SpaceAhead space = new SpaceAhead(machine(executor), own, SETTINGS, failures::add);
            space.follow(null, 0);
            space.prepareNext(0, 30_000);
            Segment segment = space.advance(false);
            space.require(60_000);
            assertThat(segment.allocatedTo()).isGreaterThanOrEqualTo(60_000);
            simulated.delete(segment.path());
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void aFullDiskIsNoFailureAndIsTriedAgainWhenTheNextLookIsDue() {
        SpaceAhead space = following(tasks::add);
        simulated.capacity(simulated.heldBytes());
        runTasks();
        assertThatThrownBy(() -> space.require(60_000)).hasMessageContaining("DISK_FULL");
        assertThat(failures).isEmpty();
        space.topUp(1000);
        assertThat(tasks).as("not at once").isEmpty();
        simulated.capacity(100L << 20);
        clock.advanceMillis(100);
        assertThat(space.acceptsMessages(1000)).as("not before there is some").isFalse();
        runTasks();
        assertThat(space.acceptsMessages(1000)).isTrue();
    }

    @Test
    void anyOtherFailureEndsTheLogWhoeverMeetsIt() {
        SpaceAhead space = following(tasks::add);
        disk.refuse("force", StoreError.FLUSH_FAILED);
        runTasks();
        assertThat(failures).extracting(StoreException::error).containsExactly(StoreError.FLUSH_FAILED);
        disk.refuse("write", StoreError.IO_ERROR);
        assertThatThrownBy(() -> space.require(60_000)).isInstanceOf(StoreException.class);
        assertThat(failures)
                .extracting(StoreException::error)
                .containsExactly(StoreError.FLUSH_FAILED, StoreError.IO_ERROR);
    }

    @Test
    void pressureRisesInStepsAsTheDiskFills() {
        SpaceAhead space = following(Runnable::run);
        long held = simulated.heldBytes();
        long near = RESERVED_BYTES / 2;
        long[] above = {near, near - 1, near / 2 - 1, near / 4 - 1, near / 8 - 1, -1};
        int[] expected = {0, 1, 2, 3, 4, 4};
        for (int i = 0; i < above.length; i++) {
            simulated.capacity(held + RESERVED_BYTES + above[i]);
            clock.advanceMillis(100);
            assertThat(space.pressure(64)).as("%d bytes above", above[i]).isEqualTo(expected[i]);
            assertThat(space.acceptsMessages(64)).isEqualTo(above[i] >= 0);
        }
    }

    @Test
    void filesKeptForLaterAreGivenUpWhenTheDiskIsShort() {
        SpaceAhead space = following(Runnable::run);
        simulated.open("commitlog/spare-1", true).close();
        simulated.capacity(simulated.heldBytes() + RESERVED_BYTES - 1);
        assertThat(space.hasRoomForSpares()).isFalse();
        clock.advanceMillis(100);
        assertThat(space.acceptsMessages(64)).isFalse();
        assertThat(simulated.exists("commitlog/spare-1")).isFalse();
    }

    @Test
    void nothingIsPreparedAfterTheEnd() {
        SpaceAhead space = following(tasks::add);
        assertThat(tasks).isNotEmpty();
        space.close();
        disk.forget();
        runTasks();
        assertThat(disk.changes()).isEmpty();
        files.close();
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void aSegmentForAnotherPlaceIsNeverBegun() {
        SpaceAhead space = following(Runnable::run);
        space.prepareNext(SEGMENT_BYTES, 8);
        assertThatThrownBy(() -> space.prepareNext(2 * SEGMENT_BYTES, 8)).isInstanceOf(IllegalStateException.class);
    }

    /** In the first segment, with nothing appended. */
    private SpaceAhead following(Executor executor) {
        files.load();
        SpaceAhead space = new SpaceAhead(machine(executor), files, SETTINGS, failures::add);
        files.begin(files.create(0, 512), false);
        space.follow(files.last(), 64);
        return space;
    }

    private Machine machine(Executor background) {
        return new Machine(disk, clock, background, () -> 7);
    }

    private void runTasks() {
        List<Runnable> now = List.copyOf(tasks);
        tasks.clear();
        now.forEach(Runnable::run);
    }
}

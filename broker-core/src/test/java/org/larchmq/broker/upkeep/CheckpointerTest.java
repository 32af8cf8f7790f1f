package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.journal.MessageEntry.LargePart;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;

class CheckpointerTest {
    private static final BrokerSettings.Store SETTINGS = SimulatedBroker.SETTINGS.store();

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final RecoveredStore store = OpenStore.on(disk, clock);
    private final SimulatedLoop loop = new SimulatedLoop(clock);
    private final ArrayDeque<Runnable> beside = new ArrayDeque<>();
    private final List<RuntimeException> failures = new ArrayList<>();
    private final Checkpointer checkpointer =
            new Checkpointer(SETTINGS, store, clock, loop, beside::add, failures::add);
    private int flushRequests;

    private int create(String name) {
        int id = store.state().nextId();
        store.journal().append(new DestinationCreated(id, DestinationKind.QUEUE, name));
        return id;
    }

    private void flush() {
        store.log().write();
        store.log().force();
        checkpointer.safeUpTo(store.log().flushedOffset());
    }

    private void pass(long millis) {
        loop.advance(millis);
        loop.runAll();
    }

    /** Takes a checkpoint from the beginning to the end, and returns whether one was due. */
    private boolean take() {
        checkpointer.checkpointIfDue();
        if (checkpointer.wantsFlush()) flush();
        boolean isDue = !beside.isEmpty();
        write();
        return isDue;
    }

    private void write() {
        while (!beside.isEmpty()) beside.remove().run();
        loop.runAll();
    }

    /** What a start finds in the checkpoint and the log after it, when the log before it is of no use. */
    private List<String> namesAfterPowerLoss() {
        return OpenStore.on(disk.afterPowerLoss(), clock).state().destinations().stream()
                .map(Destination::name)
                .toList();
    }

    @Test
    void withoutAnythingNewNoneIsTaken() {
        pass(3_600_000);
        assertThat(take()).isFalse();
    }

    @Test
    void whatIsNewIsWrittenWhenTheIntervalIsOver() {
        checkpointer.onFlushWanted(() -> flushRequests++);
        create("orders");
        pass(SETTINGS.checkpointIntervalMillis() - 1);
        assertThat(take()).isFalse();
        pass(1);
        assertThat(flushRequests)
                .as("its timer asks for the flush that it waits for")
                .isEqualTo(1);
        assertThat(checkpointer.wantsFlush()).isTrue();
    }

    @Test
    void oneThatIsAskedForIsTakenAtOnceAndOnce() {
        create("orders");
        checkpointer.takeSoon();
        assertThat(take()).isTrue();
        create("others");
        assertThat(take()).isFalse();
    }

    @Test
    void nothingIsWrittenBeforeTheLogIsFlushedUpToIt() {
        create("orders");
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        long end = store.log().endOffset();
        checkpointer.safeUpTo(end - 1);
        assertThat(beside).isEmpty();
        flush();
        assertThat(beside).hasSize(1);
        assertThat(checkpointer.wantsFlush()).isFalse();
    }

    @Test
    void oneIsTakenAtATimeAndTheNextHasWhatCameMeanwhile() {
        create("orders");
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        flush();
        create("others");
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        flush();
        assertThat(beside).hasSize(1);
        write();
        assertThat(take()).isTrue();
        assertThat(namesAfterPowerLoss()).containsExactlyInAnyOrder("orders", "others");
    }

    /** The changes of one that was not written are in the next, also when they were taken back meanwhile. */
    @Test
    void oneForWhichTheDiskHasNoRoomIsMadeUpForByTheNext() {
        int[] made = new int[4];
        for (int i = 0; i < made.length; i++) made[i] = create("q" + i);
        assertThat(takeSoon()).isTrue();
        create("late");
        store.journal().append(new DestinationDeleted(made[0]));
        disk.capacity(0);
        assertThat(takeSoon()).isTrue();
        store.journal().append(new DestinationDeleted(made[1]));
        create("q0");
        disk.capacity(1L << 40);
        assertThat(takeSoon()).isTrue();
        assertThat(failures).isEmpty();
        assertThat(namesAfterPowerLoss()).containsExactlyInAnyOrder("q0", "q2", "q3", "late");
    }

    /** On a full disk nothing is stored before a checkpoint has freed segments. */
    @Test
    void oneThatCouldNotBeWrittenIsTriedAgainThoughNothingIsNew() {
        create("orders");
        disk.noFilesLeft(true);
        assertThat(takeSoon()).isTrue();
        assertThat(disk.list("catalog")).isEmpty();
        for (int attempts = 0; attempts < 3; attempts++) {
            assertThat(take()).as("before its time").isFalse();
            pass(SETTINGS.checkpointIntervalMillis());
            assertThat(beside).hasSize(1);
            disk.noFilesLeft(attempts < 2);
            write();
        }
        assertThat(disk.list("catalog")).contains("anchor");
        pass(3_600_000);
        assertThat(beside).as("after one that was written").isEmpty();
    }

    /** Relocation moves what waits in the oldest segment, unless a client is sending or receiving something before its end. */
    @Test
    void onAFullDiskTheOldestSegmentIsLookedAtAgainWhenNothingKeepsItInPlace() {
        int[] looks = new int[1];
        checkpointer.onSegmentsDeleted(() -> looks[0]++);
        create("orders");
        store.state().logPins().pin(0);
        store.log().heedPressure(() -> CommitLog.REFUSING);
        assertThat(takeSoon()).isTrue();
        pass(5_000);
        assertThat(looks[0]).isEqualTo(1);
        store.state().logPins().unpin(0);
        pass(1_000);
        pass(1_000);
        assertThat(looks[0]).isEqualTo(2);
        pass(10_000);
        assertThat(looks[0]).as("what had no room then may have some now").isEqualTo(3);
        assertThat(beside).as("checkpoints without news").isEmpty();
    }

    /** A failure here would end the shard before it has stored its non-persistent messages. */
    @Test
    void oneThatComesDueDuringAStopIsLeftToTheLast() {
        Executor shutDown = task -> {
            throw new RejectedExecutionException();
        };
        Checkpointer stopping = new Checkpointer(SETTINGS, store, clock, loop, shutDown, failures::add);
        create("orders");
        flush();
        stopping.safeUpTo(store.log().flushedOffset());
        stopping.checkpointIfDue();

        pass(SETTINGS.checkpointIntervalMillis());
        stopping.last();

        assertThat(failures).isEmpty();
        assertThat(disk.list("catalog")).contains("anchor");
        assertThat(namesAfterPowerLoss()).containsExactly("orders");
    }

    @Test
    void nothingIsDeletedForALastCheckpointThatFailed() {
        create("early");
        takeSoon();
        create("late");
        checkpointer.checkpointIfDue(); // starts the timer
        fillTwoSegments();
        disk.noFilesLeft(true).capacity(0);
        for (int i = 0; i < 1000; i++) create("q" + i);
        flush();
        checkpointer.last();
        disk.noFilesLeft(false);

        pass(10_000);

        assertThat(store.log().startOffset()).isZero();
    }

    @Test
    void aCheckpointFromBeforeTheLogsStartIsNotTrusted() {
        create("early");
        takeSoon();
        create("late");
        fillTwoSegments();
        store.log().deleteSegmentsBefore(store.log().endOffset());

        assertThat(namesAfterPowerLoss()).containsExactlyInAnyOrder("early", "late");
    }

    private void fillTwoSegments() {
        ByteBuffer bulk = ByteBuffer.allocate(50_000);
        while (store.log().endOffset() < 2 * SETTINGS.segmentSizeBytes()) {
            store.journal().append(new LargePart(bulk, 0, bulk.capacity()));
        }
        flush();
    }

    private boolean takeSoon() {
        checkpointer.takeSoon();
        return take();
    }

    @Test
    void aDiskThatFailsEndsTheBroker() {
        create("orders");
        checkpointer.takeSoon();
        checkpointer.checkpointIfDue();
        flush();
        disk.failWriteAt(1);
        write();
        assertThat(failures).hasSize(1);
    }

    @Test
    void segmentsGoOnlyAfterACheckpointThatDoesNotNeedThem() {
        List<Long> starts = new ArrayList<>();
        checkpointer.onSegmentsDeleted(() -> starts.add(store.log().startOffset()));
        long twoSegments = 2 * store.logSettings().segmentSizeBytes();
        for (int i = 0; store.log().endOffset() < twoSegments; i++) {
            store.journal().append(new DestinationDeleted(create("q" + i)));
            if (i % 1000 == 0) store.log().write();
        }
        flush();
        assertThat(store.log().startOffset()).isZero();
        assertThat(takeSoon()).isTrue();
        assertThat(starts).singleElement().satisfies(start -> assertThat(start).isPositive());
        assertThat(namesAfterPowerLoss()).isEmpty();
    }
}

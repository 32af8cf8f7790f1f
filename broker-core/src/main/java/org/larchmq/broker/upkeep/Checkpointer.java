package org.larchmq.broker.upkeep;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.larchmq.broker.commit.Checkpoints;
import org.larchmq.broker.find.Indexer;
import org.larchmq.broker.loop.Alarm;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.CheckpointCodec;
import org.larchmq.store.catalog.CatalogKey;
import org.larchmq.store.catalog.CatalogUpdate;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes checkpoints: collects what changed on the shard's loop, waits until the log is flushed that far, has it written
 * beside the loop, and then deletes the segments that nothing needs any more. One at a time. Shard thread, but for what
 * runs on the checkpoint thread.
 */
public final class Checkpointer implements Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

    private static final long WHEN_FULL_MILLIS = 250;
    private static final long LOOK_WHEN_FULL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Segments written since the last checkpoint that ask for one at once, so that small disks are not filled by it. */
    private static final int MOST_SEGMENTS = 4;

    private final BrokerSettings.Store settings;
    private final long logBytes;
    private final RecoveredStore store;
    private final Clock clock;
    private final ShardLoop loop;
    private final Executor checkpointThread;
    private final SegmentDeletion deletion;
    private final Alarm alarm;
    private final Indexer indexer;
    private final Consumer<RuntimeException> failed;

    private final Map<CatalogKey, byte[]> puts = new HashMap<>();
    private final Set<CatalogKey> deletes = new HashSet<>();
    private Pending pending;
    private boolean writing;
    /** Set by the last checkpoint and by a failing disk: what was collected since may not be durable. */
    private boolean hasEnded;

    private boolean soon;
    private boolean hasMoreToDelete;
    /** Checkpoints in a row that could not be written. */
    private long failures;

    private Runnable flushRequest = () -> {};
    private Runnable segmentsDeleted = () -> {};
    private LongSupplier stateOffset;
    private LongSupplier neededByOthers = () -> Long.MAX_VALUE;
    private BooleanSupplier keepsTooMuch = () -> false;
    /** The log is flushed and committed up to here. */
    private long safeOffset;

    private long lastOffset;
    /** From where on the last durable checkpoint needs the log. One that is under way permits no deletion. */
    private long durableNeeded;

    private long deletedBefore;
    private long lastImmovable;
    private long releasesSeen;
    private long lastNanos;
    private long lastLookNanos;

    private record Pending(CatalogUpdate update, long oldestNeeded) {}

    public Checkpointer(
            BrokerSettings.Store settings,
            RecoveredStore store,
            Clock clock,
            ShardLoop loop,
            Executor checkpointThread,
            Consumer<RuntimeException> failed) {
        this.settings = settings;
        this.store = store;
        this.clock = clock;
        this.loop = loop;
        this.checkpointThread = checkpointThread;
        this.deletion = new SegmentDeletion(store.log(), clock, loop, checkpointThread);
        this.alarm = new Alarm(loop, clock::nanoTime, WHEN_FULL_MILLIS, this::wake);
        this.failed = failed;
        this.indexer = new Indexer(store.log(), store.logSettings().segmentSizeBytes(), loop, checkpointThread, clock);
        this.stateOffset = store.log()::endOffset;
        this.lastNanos = clock.nanoTime();
        this.lastLookNanos = lastNanos - LOOK_WHEN_FULL_NANOS;
        this.lastOffset = store.log().endOffset();
        this.safeOffset = store.log().flushedOffset();
        this.logBytes = Math.min(
                settings.checkpointLogBytes(),
                MOST_SEGMENTS * store.logSettings().segmentSizeBytes());
    }

    @Override
    public boolean wantsFlush() {
        return pending != null && store.log().flushedOffset() < pending.update.physicalOffset();
    }

    /** Whether what a checkpoint describes can be neither lost nor taken back. */
    private boolean isSafe(Pending checkpoint) {
        return safeOffset >= checkpoint.update.physicalOffset();
    }

    @Override
    public void checkpointIfDue() {
        if (pending != null || writing || hasEnded) return;
        long end = stateOffset.getAsLong();
        boolean hasNews = end != lastOffset || failures > 0;
        boolean keepsUnneeded = deletedBefore < durableNeeded; // for other replicas, or for the next step
        boolean hasReleased = store.state().softReleases() != releasesSeen;
        boolean mayFree = soon || hasReleased || keepsUnneeded || keepsTooMuch.getAsBoolean();
        if (!hasNews && !mayFree && store.log().acceptsMessages()) return;
        long sinceMillis = (clock.nanoTime() - lastNanos) / 1_000_000;
        long intervalMillis = intervalMillis();
        boolean isDue = soon || sinceMillis >= intervalMillis || end - lastOffset >= logBytes;
        if (isDue && (hasNews || freesSegments(end))) {
            begin();
            return;
        }
        if (isDue) { // it is looked again after another interval
            soon = false;
            releasesSeen = store.state().softReleases();
            lastNanos = clock.nanoTime();
            // other replicas may have let go of the log since the last checkpoint, or the disk has refused a deletion
            if (unneededBefore() > deletedBefore || unneededBefore() >= firstSegmentEnd()) deleteUnneeded();
            boolean isUnpinned = store.state().oldestImmovable() > lastImmovable;
            if (isUnpinned || hasReleased || keepsTooMuch.getAsBoolean() || isRestOld()) lookAtTheRest();
        }
        alarm.ringWithin(isDue ? intervalMillis : intervalMillis - sinceMillis);
    }

    /** Nothing is written on a full disk, but what kept a segment may be gone: a client that was sending a large message. */
    private boolean freesSegments(long end) {
        long needed = store.state().oldestNeeded(end);
        return needed > durableNeeded && needed >= firstSegmentEnd();
    }

    private long firstSegmentEnd() {
        return store.log().segmentEnd(store.log().startOffset());
    }

    private void wake() {
        checkpointIfDue();
        if (wantsFlush()) flushRequest.run();
    }

    /** While the disk is at its high-water mark only a checkpoint can free space. A long deletion goes on at the same pace. */
    private long intervalMillis() {
        long usual = settings.checkpointIntervalMillis();
        return store.log().acceptsMessages() && !hasMoreToDelete ? usual : Math.min(usual, WHEN_FULL_MILLIS);
    }

    /** What is to happen after a checkpoint, when the segments that nothing needs any more are gone. */
    public void onSegmentsDeleted(Runnable then) {
        segmentsDeleted = then;
    }

    /** Where the log ends that the state has; the end of the log unless somebody says otherwise. */
    public void stateIsOf(LongSupplier logOffset) {
        stateOffset = logOffset;
    }

    /** Says that the store has no checkpoint, so that all of its log is news. */
    void startWithoutCheckpoint() {
        lastOffset = 0;
    }

    /** From where on other replicas need the log, so that it is kept for them. */
    public void keepForOthers(LongSupplier logOffset) {
        neededByOthers = logOffset;
    }

    /** As long as this holds, the log has segments that nothing waits in, and they are looked at though nothing is written. */
    void keepsTooMuchWhile(BooleanSupplier holds) {
        keepsTooMuch = holds;
    }

    /** See {@link #keepForOthers}. */
    long neededByOthers() {
        return neededByOthers.getAsLong();
    }

    /** What asks the shard for a cycle that flushes. */
    public void onFlushWanted(Runnable request) {
        flushRequest = request;
    }

    /** The next cycle takes a checkpoint, which may be the one that frees segments. */
    public void takeSoon() {
        soon = true;
        flushRequest.run();
    }

    private void begin() {
        soon = false;
        pending = collect();
        writeIfSafe();
    }

    private Pending collect() {
        store.queues().checkpointBegun();
        long end = stateOffset.getAsLong();
        CheckpointCodec.Changed changed = store.state().drainChanged();
        puts.putAll(changed.puts());
        puts.keySet().removeAll(changed.deletes());
        deletes.removeAll(changed.puts().keySet());
        deletes.addAll(changed.deletes());
        lastOffset = end;
        releasesSeen = store.state().softReleases();
        lastNanos = clock.nanoTime();
        CatalogUpdate update = new CatalogUpdate(end, Map.copyOf(puts), Set.copyOf(deletes));
        return new Pending(update, Math.min(end, store.state().oldestNeeded(end)));
    }

    @Override
    public void safeUpTo(long logOffset) {
        safeOffset = logOffset;
        indexer.safeUpTo(logOffset);
        writeIfSafe();
    }

    private void writeIfSafe() {
        if (pending == null || writing || !isSafe(pending)) return;
        writing = true;
        Pending checkpoint = pending;
        try {
            checkpointThread.execute(() -> writeBeside(checkpoint));
        } catch (RejectedExecutionException stopping) {
            writing = false; // the last checkpoint has these changes, too
        }
    }

    private void writeBeside(Pending checkpoint) {
        RuntimeException failure = null;
        try {
            write(checkpoint);
        } catch (RuntimeException e) {
            failure = e;
        } catch (Error e) { // otherwise no other checkpoint would ever begin
            failure = new IllegalStateException("a checkpoint could not be written: " + e, e);
        }
        RuntimeException result = failure;
        loop.execute(() -> written(checkpoint, result));
    }

    private void write(Pending checkpoint) {
        store.queues().force();
        store.catalog().write(checkpoint.update);
    }

    private void written(Pending checkpoint, RuntimeException failure) {
        writing = false;
        pending = null;
        if (failure != null) {
            notWritten(failure);
            return;
        }
        if (failures > 0) LOG.info("Checkpoints have resumed after {} failures", failures);
        failures = 0;
        try {
            puts.clear();
            deletes.clear();
            store.queues().checkpointDurable();
            durableNeeded = checkpoint.oldestNeeded;
            deleteUnneeded();
            lookAtTheRest();
            checkpointIfDue(); // on a full disk the next one may be due without anything new
        } catch (RuntimeException e) {
            failed.accept(e);
        }
    }

    private long unneededBefore() {
        return Math.min(durableNeeded, neededByOthers.getAsLong());
    }

    private void deleteUnneeded() {
        long unneededBefore = unneededBefore();
        deletedBefore = deletion.stepTowards(unneededBefore);
        hasMoreToDelete = deletedBefore < unneededBefore;
        indexer.segmentsDeleted();
    }

    /** What could not be moved may have room by now, though nobody has written anything. */
    private boolean isRestOld() {
        return clock.nanoTime() - lastLookNanos >= LOOK_WHEN_FULL_NANOS;
    }

    /** What is left in the oldest segments may be moved. */
    private void lookAtTheRest() {
        lastImmovable = store.state().oldestImmovable();
        lastLookNanos = clock.nanoTime();
        segmentsDeleted.run();
    }

    /** What it should have said goes with the next one; until then the log is kept from the last one on. */
    private void notWritten(RuntimeException failure) {
        if (!isPassing(failure)) {
            hasEnded = true;
            failed.accept(failure);
            return;
        }
        if (failures++ == 0) {
            LOG.warn(
                    "LMQ106 A checkpoint could not be written. It is retried silently until it succeeds;"
                            + " meanwhile the last checkpoint pins the log: {}",
                    failure.getMessage());
        } else {
            LOG.debug("Checkpoint {} in a row could not be written", failures, failure);
        }
        checkpointIfDue(); // also when nothing is written any more: a full disk may wait for what this one frees
    }

    /**
     * Whether the next checkpoint may succeed. After a failed flush a second one says yes to what was never written, and
     * what a disk that reports other errors holds is not known, so nothing is tried again then.
     */
    private static boolean isPassing(RuntimeException failure) {
        return failure instanceof StoreException known && known.error().isPassing();
    }

    /** A checkpoint on the calling thread, when nothing else runs any more and the log is flushed and committed. */
    public void last() {
        hasEnded = true;
        Pending checkpoint = collect();
        try {
            write(checkpoint);
            store.queues().checkpointDurable();
            durableNeeded = checkpoint.oldestNeeded;
            store.log().deleteSegmentsBefore(unneededBefore());
        } catch (StoreException e) {
            LOG.warn(
                    "LMQ107 The last checkpoint could not be written; the next start replays more of the log: {}",
                    e.getMessage());
        }
    }

    /** The key index, which shares the checkpoint thread and likewise outlives a change of role. */
    public Indexer indexer() {
        return indexer;
    }
}

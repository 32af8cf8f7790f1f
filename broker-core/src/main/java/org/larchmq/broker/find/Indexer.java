package org.larchmq.broker.find;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.Clock;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.LogIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log index of a leader or follower up to date. It waits a minute before it indexes a range, because most
 * segments are deleted sooner. Called on the shard's event loop; the index itself is confined to the worker.
 */
@NullMarked
public final class Indexer {
    private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);
    private static final int DELAY_MILLIS = 60_000;

    /** All replicas index the same range at the same time, and at full speed their reads delay every flush. */
    private static final int REST_PER_WORK = 3;

    private static final long MAX_REST_MILLIS = 1_000;

    private final Clock clock;
    private final CommitLog log;
    private final LogIndex index;
    private final ShardLoop loop;
    private final Executor worker;
    private final long runBytes;
    private long safeOffset;
    private long targetOffset;
    private long prunedOffset;
    private boolean isTimerSet;
    private boolean isBuilding;

    /** @param worker runs one task at a time */
    public Indexer(CommitLog log, long segmentBytes, ShardLoop loop, Executor worker, Clock clock) {
        this.clock = clock;
        this.log = log;
        this.index = log.index(new EntryKeys());
        this.loop = loop;
        this.worker = worker;
        this.runBytes = Math.min(LogIndex.RUN_BYTES, segmentBytes);
    }

    /** Reports that the log is flushed and committed up to an offset. */
    public void safeUpTo(long offset) {
        safeOffset = offset;
        if (isTimerSet || offset - targetOffset < runBytes) return;
        isTimerSet = true;
        loop.executeLater(
                () -> {
                    isTimerSet = false;
                    buildUpTo(offset);
                    safeUpTo(safeOffset);
                },
                DELAY_MILLIS);
    }

    /** Deletes the index files of deleted segments. */
    public void segmentsDeleted() {
        if (targetOffset == 0 || prunedOffset == log.startOffset()) return;
        prunedOffset = log.startOffset();
        submit(
                each -> {
                    each.prune();
                    return true;
                },
                done -> {},
                Indexer::logFailure);
    }

    /** Indexes without the delay, so that the next search need not scan. */
    void buildNow() {
        buildUpTo(safeOffset);
    }

    private void buildUpTo(long offset) {
        targetOffset = Math.max(targetOffset, offset);
        if (!isBuilding) continueBuilding(true);
    }

    private void continueBuilding(boolean hasMore) {
        isBuilding = hasMore && log.isOpen() && log.acceptsMessages() && log.spacePressure() == 0;
        if (!isBuilding) return;
        long end = targetOffset;
        long beganNanos = clock.nanoTime();
        submit(
                each -> each.build(end),
                more -> rest(beganNanos, () -> continueBuilding(more || end < targetOffset)),
                failure -> {
                    isBuilding = false;
                    logFailure(failure);
                });
    }

    private void rest(long beganNanos, Runnable nextStep) {
        long millis = Math.min(
                MAX_REST_MILLIS, TimeUnit.NANOSECONDS.toMillis(REST_PER_WORK * (clock.nanoTime() - beganNanos)));
        if (millis == 0) nextStep.run();
        else loop.executeLater(nextStep, millis);
    }

    private static void logFailure(RuntimeException failure) {
        LOG.debug("The log index was not updated; searches scan the log meanwhile", failure);
    }

    /** Runs a task on the worker, then one of the callbacks on the event loop. */
    <T> void submit(Function<LogIndex, T> task, Consumer<T> onResult, Consumer<RuntimeException> onFailure) {
        try {
            worker.execute(() -> loop.execute(run(task, onResult, onFailure)));
        } catch (RejectedExecutionException e) {
            onFailure.accept(stopping());
        }
    }

    private <T> Runnable run(Function<LogIndex, T> task, Consumer<T> onResult, Consumer<RuntimeException> onFailure) {
        try {
            if (!log.isOpen()) throw stopping();
            T result = task.apply(index);
            return () -> onResult.accept(result);
        } catch (RuntimeException e) {
            return () -> onFailure.accept(e);
        }
    }

    static ProtocolException stopping() {
        return new ProtocolException(ErrorCode.STOPPING, "the broker is stopping or is no longer the leader");
    }
}

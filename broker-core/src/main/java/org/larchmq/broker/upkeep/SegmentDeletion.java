package org.larchmq.broker.upkeep;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.store.io.Clock;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.DeletedSegments;

/**
 * Deletes the oldest segments in short steps, however large the backlog was that has ended. Another thread frees their space in
 * slices, and leaves the disk to others for half of the time unless space is short (decision 43). Shard thread only.
 */
final class SegmentDeletion {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Segments of a step, however slow the disk is: twice as many as ask for a checkpoint. */
    private static final int FEWEST_OF_A_STEP = 8;
    /** Deleted files that may take space, which a listing of the directory does not show. */
    private static final int UNFREED_LIMIT = 16;

    private static final long LONGEST_REST_MILLIS = 100;

    private final CommitLog log;
    private final DeletedSegments deleted;
    private final Clock clock;
    private final ShardLoop loop;
    private final Executor beside;
    private boolean isFreeing;
    private boolean isSpaceShort;

    SegmentDeletion(CommitLog log, Clock clock, ShardLoop loop, Executor beside) {
        this.log = log;
        this.deleted = log.deletedSegments();
        this.clock = clock;
        this.loop = loop;
        this.beside = beside;
    }

    /**
     * Deletes segments that end at or before an offset, as {@link CommitLog#deleteSegmentsBefore} does.
     *
     * @return that offset; a smaller one when another step is needed
     */
    long stepTowards(long physicalOffset) {
        long reached = deleteSome(physicalOffset);
        if (deleted.size() == 0) return reached;
        isSpaceShort = log.spacePressure() > 0;
        // on a full disk, relocation needs the room of one segment before it empties the next
        log.freeDeletedIfFull();
        if (!isFreeing) freeNext();
        return reached;
    }

    private long deleteSome(long physicalOffset) {
        long untilNanos = clock.nanoTime() + STEP_NANOS;
        long reached = log.startOffset();
        for (int done = 0; ; done++) {
            long end = log.segmentEnd(reached);
            if (end > physicalOffset || end <= reached) return physicalOffset;
            boolean isTimeOver = done >= FEWEST_OF_A_STEP && clock.nanoTime() - untilNanos >= 0;
            if (isTimeOver || deleted.size() >= UNFREED_LIMIT) return reached;
            log.deleteSegmentsBefore(end);
            reached = end;
        }
    }

    private void freeNext() {
        isFreeing = deleted.size() > 0;
        try {
            if (isFreeing) beside.execute(this::freeSliceBeside);
        } catch (RejectedExecutionException stopping) {
            isFreeing = false; // closing the log frees the rest
        }
    }

    private void freeSliceBeside() {
        long began = clock.nanoTime();
        deleted.freeSlice();
        long restMillis = Math.min(LONGEST_REST_MILLIS, TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - began));
        loop.execute(() -> {
            if (isSpaceShort || restMillis == 0) freeNext();
            else loop.executeLater(this::freeNext, restMillis);
        });
    }
}

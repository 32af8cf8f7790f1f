package org.larchmq.broker.upkeep;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.CommitLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the oldest segments in short steps, however large the backlog was that has ended. The operating system frees a deleted
 * file when it is closed, which can take most of a second for each GiB; another thread does that. Shard thread only.
 */
final class SegmentDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentDeletion.class);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** Segments of a step, however slow the disk is: twice as many as ask for a checkpoint. */
    private static final int FEWEST_OF_A_STEP = 8;

    private final CommitLog log;
    private final Clock clock;
    private final Executor beside;

    /** @param beside closes the files */
    SegmentDeletion(CommitLog log, Clock clock, Executor beside) {
        this.log = log;
        this.clock = clock;
        this.beside = beside;
    }

    /**
     * Deletes segments that end at or before an offset, as {@link CommitLog#deleteSegmentsBefore} does.
     *
     * @return that offset; a smaller one when another step is needed
     */
    long stepTowards(long physicalOffset) {
        long untilNanos = clock.nanoTime() + STEP_NANOS;
        long reached = log.startOffset();
        for (int done = 0; done < FEWEST_OF_A_STEP || clock.nanoTime() - untilNanos < 0; done++) {
            long end = log.segmentEnd(reached);
            if (end > physicalOffset || end <= reached) return physicalOffset;
            // on a full disk, relocation needs the room of one segment before it empties the next
            boolean isNeededNow = done == 0 && !log.acceptsMessages();
            log.deleteSegmentsBefore(end, isNeededNow ? SegmentDeletion::close : this::closeBeside);
            reached = end;
        }
        return reached;
    }

    private void closeBeside(Runnable closing) {
        try {
            beside.execute(() -> close(closing));
        } catch (RejectedExecutionException stopping) {
            close(closing);
        }
    }

    private static void close(Runnable closing) {
        try {
            closing.run();
        } catch (StoreException e) {
            LOG.debug("A deleted segment could not be closed", e); // nothing in it is needed
        }
    }
}

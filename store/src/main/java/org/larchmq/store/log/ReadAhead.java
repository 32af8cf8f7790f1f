package org.larchmq.store.log;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the part of the log into the operating system's cache that a replica will ask for soon, so that the owner thread does
 * not wait for the disk while that replica catches up. The bytes are thrown away, and nothing depends on them.
 */
final class ReadAhead {
    private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);
    static final int DISTANCE_BYTES = 8 << 20, MOST_WAITING = 8;
    private static final int BUFFER_BYTES = 256 << 10;

    private final SegmentFiles files;
    private final Executor background;
    private final Semaphore places = new Semaphore(MOST_WAITING);
    private ByteBuffer buffer; // guarded by this; null until it is needed

    ReadAhead(SegmentFiles files, Executor background) {
        this.files = files;
        this.background = background;
    }

    /** Has as many bytes read as a range has, some way after it. Does nothing near the end, or while too many reads wait. */
    void after(LogRange range, long logEnd) {
        long from = range.from() + DISTANCE_BYTES;
        long to = from + range.bytes().remaining();
        if (to > logEnd || !places.tryAcquire()) return;
        try {
            background.execute(() -> read(from, to));
        } catch (RejectedExecutionException shutDown) {
            places.release();
        }
    }

    private synchronized void read(long from, long to) {
        try {
            if (buffer == null) buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
            for (long offset = from; offset < to; offset += BUFFER_BYTES) {
                Segment segment = files.find(offset);
                if (segment != null) segment.read(buffer.clear(), offset);
            }
        } catch (StoreException e) {
            LOG.debug("The log was not read ahead; a lasting fault is reported when the entries are needed", e);
        } finally {
            places.release();
        }
    }
}

package org.larchmq.store.log;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.larchmq.store.io.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps deleted segments open and gives their space back in slices. Closing a deleted file frees all its blocks at once, and on
 * a disk that is told of free blocks, every flush waits for that (decision 43). The end of the process frees what is left. Safe
 * from any thread.
 */
public final class DeletedSegments {
    static final int SLICE_BYTES = 4 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(DeletedSegments.class);

    private final Queue<Segment> open = new ConcurrentLinkedQueue<>();
    private boolean hasWarned; // guarded by this

    DeletedSegments() {}

    /** Takes a segment whose deletion is durable: a file that came back after a loss of power must be whole. */
    void add(Segment segment) {
        if (segment.allocatedTo() - segment.baseOffset() <= SLICE_BYTES) segment.close();
        else open.add(segment);
    }

    /** The number of deleted files that still take space. */
    public int size() {
        return open.size();
    }

    /** Frees 4 MiB of the oldest file, if there is one. Never throws. */
    public synchronized void freeSlice() {
        Segment oldest = open.peek();
        if (oldest == null) return;
        try {
            if (oldest.shorten(SLICE_BYTES) == 0) freeFile();
        } catch (StoreException e) {
            report(e);
            freeFile();
        }
    }

    /** Frees all of the oldest file, if there is one. Never throws. */
    public synchronized void freeFile() {
        Segment oldest = open.poll();
        try {
            if (oldest != null) oldest.close();
        } catch (StoreException e) {
            report(e); // nothing in the file is needed, and its descriptor is released all the same
        }
    }

    /** A full disk is no fault here: some file systems need room to shorten a file. */
    private void report(StoreException failure) {
        if (hasWarned || failure.error().isPassing()) {
            LOG.debug("A deleted segment could not be shortened or closed", failure);
            return;
        }
        hasWarned = true;
        LOG.warn(
                "LMQ129 A deleted segment could not be shortened or closed. Nothing is lost, and further cases are not"
                        + " reported: {}",
                failure.finding());
    }

    void freeAll() {
        while (!open.isEmpty()) freeFile();
    }
}

package org.larchmq.store.log;

import org.jspecify.annotations.NullMarked;

/**
 * Decides when the log grows without preallocation. Preallocating makes the disk write every byte twice, which is worth it for small
 * flushes, and keeps space for acknowledgements on a disk that fills. Under a steady stream of large flushes to a disk with much free
 * space, neither reason holds.
 */
@NullMarked
final class BulkAppends {
    /** From this size on, growing the file costs a flush less than the zeros do. */
    static final int MIN_FLUSH_BYTES = 256 << 10;

    /** Beyond the reserve. No writer fills this between two checks of the disk. */
    static final long MIN_SPARE_BYTES = 4L << 30;

    /** The steps in which the file grows. The rest of the last one is all that a flush writes twice. */
    private static final int STEP_BYTES = 64 << 10;

    private volatile long typicalFlushBytes;
    private volatile boolean isAllowed;
    private long checkedEndOffset;

    /** Notes a flush. One thread at a time. */
    void flushed(long bytes) {
        typicalFlushBytes = (3 * typicalFlushBytes + Math.min(bytes, 4L * MIN_FLUSH_BYTES)) / 4;
    }

    /** Notes a periodic check of the disk. A log that has become idle gets its preallocated space back. Owner thread. */
    void checked(long endOffset, long spareBytes) {
        isAllowed = endOffset - checkedEndOffset >= MIN_FLUSH_BYTES && spareBytes >= MIN_SPARE_BYTES;
        checkedEndOffset = endOffset;
    }

    /** Any thread. */
    boolean isOn() {
        return isAllowed && typicalFlushBytes >= MIN_FLUSH_BYTES;
    }

    /** Returns the end of the step that contains an offset. */
    static long stepEnd(long offset) {
        return (offset + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
    }
}

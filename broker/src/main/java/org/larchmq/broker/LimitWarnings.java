package org.larchmq.broker;

import java.util.function.Consumer;
import org.larchmq.store.log.CommitLog;

/**
 * Says in the log when the broker comes to a limit that clients feel, and when it is away from it again: the disk's
 * high-water mark, near which senders are slowed and at which they are refused, and the memory for messages that are not in
 * the log. Looked at now and then on the shard's thread; says each change once.
 */
final class LimitWarnings {
    /** Used memory, in percent of the budget, at which a warning is due, and below which all is well again. */
    private static final int MEMORY_HIGH_PERCENT = 95, MEMORY_LOW_PERCENT = 80;

    private static final int HIGHEST_PRESSURE = 4;

    private final Consumer<String> warn;
    private DiskState disk = DiskState.FAR;
    private boolean memoryIsShort;

    private enum DiskState {
        FAR,
        SLOWING,
        REFUSING
    }

    /** @param warn takes one line */
    LimitWarnings(Consumer<String> warn) {
        this.warn = warn;
    }

    /** @param log whose disk is looked at */
    void look(CommitLog log, long memoryUsedBytes, long memoryLimitBytes) {
        boolean accepts = log.acceptsMessages();
        lookAtDisk(accepts ? log.spacePressure() : HIGHEST_PRESSURE, accepts, log.usableBytes(), log.reservedBytes());
        lookAtMemory(memoryUsedBytes, memoryLimitBytes);
    }

    /** @param pressure from 0 to 4, see {@link CommitLog#spacePressure} */
    void lookAtDisk(int pressure, boolean accepts, long usableBytes, long reservedBytes) {
        DiskState now = !accepts ? DiskState.REFUSING : pressure > 0 ? DiskState.SLOWING : DiskState.FAR;
        if (now == disk) return;
        disk = now;
        String figures = mebibytes(usableBytes) + " of the data directory's disk are free, " + mebibytes(reservedBytes)
                + " are reserved (store.reserved)";
        if (now == DiskState.REFUSING && usableBytes >= reservedBytes) {
            warn.accept("Messages are refused although " + figures + ". The log cannot be extended, or the disks of"
                    + " other replicas are full. Check those disks, the limit of open files (ulimit -n), free inodes"
                    + " and disk quotas: sending resumes automatically");
            return;
        }
        warn.accept(
                switch (now) {
                    case REFUSING ->
                        "The disk is at its high-water mark: messages are refused, acknowledgements are still accepted; "
                                + figures
                                + ". Free space, or let consumers drain queues: sending resumes automatically";
                    case SLOWING ->
                        "The disk is near its high-water mark: producers are throttled; " + figures
                                + ". Free space, or let consumers drain queues";
                    case FAR -> "The disk is below its high-water mark: producers are no longer throttled; " + figures;
                });
    }

    void lookAtMemory(long usedBytes, long limitBytes) {
        long percent = limitBytes == 0 ? 0 : 100 * usedBytes / limitBytes;
        if (!memoryIsShort && percent >= MEMORY_HIGH_PERCENT) {
            memoryIsShort = true;
            warn.accept("The memory budget for non-persistent messages is exhausted: " + mebibytes(usedBytes) + " of "
                    + mebibytes(limitBytes)
                    + " (limits.memoryBudget); further messages spill to the log. Let consumers drain their"
                    + " queues, or raise it");
        } else if (memoryIsShort && percent < MEMORY_LOW_PERCENT) {
            memoryIsShort = false;
            warn.accept("Non-persistent messages are within their memory budget again: " + mebibytes(usedBytes) + " of "
                    + mebibytes(limitBytes) + " are used (limits.memoryBudget)");
        }
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}

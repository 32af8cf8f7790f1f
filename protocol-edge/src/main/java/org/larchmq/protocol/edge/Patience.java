package org.larchmq.protocol.edge;

import java.util.concurrent.TimeUnit;

/**
 * Notices a connection that keeps from others what it makes no use of: output that it does not read, or part of a frame
 * whose rest does not come. Shard thread, but for the part that is told by the connection's loop.
 */
public final class Patience {
    /** A connection that gets no further for so long goes while others want what it keeps. */
    private static final long LONGEST_STUCK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile long partSinceNanos; // 0: nothing large has arrived in part
    private long lastTakenBytes;
    private long untakenSinceNanos;

    /** Part of a large frame has arrived, or more of it. */
    public void partArrived(long nowNanos) {
        if (partSinceNanos == 0) partSinceNanos = nowNanos;
    }

    /** No part of a large frame waits for its rest. */
    public void noPart() {
        partSinceNanos = 0;
    }

    /** Whether the rest of a frame has not come for too long. */
    public boolean isPartLate(long nowNanos) {
        long since = partSinceNanos;
        return since != 0 && nowNanos - since > LONGEST_STUCK_NANOS;
    }

    /**
     * Whether the client has not taken anything of what waits for it for too long. To be asked now and then while output waits.
     *
     * @param allTakenAtNanos a time at which nothing waited, so that the time before it does not count
     */
    public boolean isOutputStuck(long takenBytes, long waitingBytes, long allTakenAtNanos, long nowNanos) {
        if (takenBytes != lastTakenBytes || waitingBytes == 0) {
            lastTakenBytes = takenBytes;
            untakenSinceNanos = nowNanos;
        }
        return Math.min(nowNanos - untakenSinceNanos, nowNanos - allTakenAtNanos) > LONGEST_STUCK_NANOS;
    }
}

package org.larchmq.broker.door;

/**
 * Says how large a batch may grow before those who fill it are held, see {@link BatchShare}. The shard's thread writes a batch in
 * one piece, and everybody's answers wait for it. So the limit is higher only while hardly anybody else writes to the log. Shard
 * thread only.
 */
public final class BatchLimit {
    /** The usual limit: it takes a few milliseconds to write this much. */
    public static final long USUAL_BYTES = 1 << 20;

    /** The limit among few writers. Two senders with a thousand messages of 1 KiB in flight fit into one batch. */
    static final long AMONG_FEW_BYTES = 4 << 20;

    static final int FEW_WRITERS = 4;

    /** Writers are counted over stretches of so many batches. */
    static final int STRETCH_BATCHES = 256;

    private long stretch;
    private int writers;
    private int writersBefore = Integer.MAX_VALUE; // not known yet

    /** Counts a session that writes to a batch. @param earlierBatch the last one that it wrote to; negative for none */
    void writes(long batch, long earlierBatch) {
        if (batch / STRETCH_BATCHES != stretch) {
            stretch = batch / STRETCH_BATCHES;
            writersBefore = writers;
            writers = 0;
        }
        if (earlierBatch < stretch * STRETCH_BATCHES) writers++;
    }

    /** Returns the limit that is in force, in bytes. */
    public long bytes() {
        return Math.max(writers, writersBefore) <= FEW_WRITERS ? AMONG_FEW_BYTES : USUAL_BYTES;
    }
}

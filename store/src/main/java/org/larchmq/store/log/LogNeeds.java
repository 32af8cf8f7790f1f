package org.larchmq.store.log;

/**
 * Says what a checkpoint expects of its log.
 *
 * @param oldestOffset  where the oldest entry starts that is needed; {@link #ANYWHERE} when the log may begin anywhere
 * @param flushedOffset everything below had been flushed; 0 when that is not known
 */
public record LogNeeds(long oldestOffset, long flushedOffset) {
    public static final long ANYWHERE = Long.MAX_VALUE;

    /** Nothing is known of the log's beginning. */
    public static LogNeeds flushedTo(long flushedOffset) {
        return new LogNeeds(ANYWHERE, flushedOffset);
    }
}

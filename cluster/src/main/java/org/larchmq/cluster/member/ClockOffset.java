package org.larchmq.cluster.member;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how far another broker's clock is ahead of this one's, from the times in its reports. A report may arrive late,
 * never early. So a clock that looks ahead is ahead, while one that looks behind may belong to a busy machine, or be read by
 * one. On the shard's loop.
 */
final class ClockOffset {
    /** Messages are delivered, and expire, by the clock of the leader. */
    static final long MOST_APART_MILLIS = 500;

    /** The least delay of so many reports in a row is close to none. */
    private static final int REPORTS = 8;

    /** Delayed reports arrive in a burst, so their number proves nothing: they have to look late for this long. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final long[] aheadMillis = new long[REPORTS];
    private long reports;
    private boolean looksBehind;
    private long behindSinceNanos;
    private boolean isInDoubt;

    /** @param reportedAheadMillis the time in a report, less this broker's time when the report was read */
    void heard(long reportedAheadMillis, long nowNanos) {
        aheadMillis[(int) (reports++ % REPORTS)] = reportedAheadMillis;
        boolean isLate = reportedAheadMillis < -MOST_APART_MILLIS;
        if (isLate && !looksBehind) behindSinceNanos = nowNanos;
        looksBehind = isLate;
        isInDoubt = mostMillis() < -MOST_APART_MILLIS && nowNanos - behindSinceNanos < DOUBT_NANOS;
    }

    /** Whether the other clock looks too far behind, and late reports may still be the reason. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Returns the offset, negative for a clock that is behind; 0 while it is in doubt. Needs one report. */
    long aheadMillis() {
        return isInDoubt ? 0 : mostMillis();
    }

    private long mostMillis() {
        long most = Long.MIN_VALUE;
        for (int i = 0; i < Math.min(reports, REPORTS); i++) most = Math.max(most, aheadMillis[i]);
        return most;
    }
}

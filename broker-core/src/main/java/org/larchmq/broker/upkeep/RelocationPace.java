package org.larchmq.broker.upkeep;

import java.util.function.LongSupplier;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;

/**
 * Says whether it is worth it to move what waits at the beginning of the log to its end, and how much may be moved now: by
 * what others have written, and by how much of the log is settled. Shard thread only.
 */
final class RelocationPace {
    /** Settled bytes that are not worth a copy, in segments. */
    private static final int LEFT_ALONE_SEGMENTS = 1;
    /** What may be settled before it gets urgent, in segments, beside {@link #URGENT_SHARE}. */
    private static final int MOST_SEGMENTS = 1;
    /** What may be settled for each unsettled byte. Below 1, so that a log whose cleaning lags stays below twice the unsettled. */
    private static final double URGENT_SHARE = 0.75;
    /** What may be settled, for each unsettled byte and in segments, before the copies stop sparing senders. */
    private static final double LATE_SHARE = 0.875, LATE_SEGMENTS = 1.5;
    /** What others have written and nothing was moved for counts up to so much, in segments. */
    private static final int CREDIT_SEGMENTS = 4;
    /** The count of what is unsettled holds while the log grows by less than this part of it. */
    private static final int COUNT_AGAIN_PART = 8;
    /** A log that is full or being drained hardly grows: then it is counted again after so long. */
    private static final long COUNT_AGAIN_MILLIS = 5_000;
    /** While the disk has room, the time between two counts is so many times longer than the last one took. */
    private static final int REST_PER_COUNT = 50;
    /** Of the room that is kept on a full disk, what a copy may take. */
    private static final int PART_OF_RESERVE = 8;
    /** Of that room, what an urgent copy leaves for acknowledgements. */
    private static final int PART_LEFT_OF_RESERVE = 4;

    private static final long QUICK_BYTES = 4 << 20;

    private final CommitLog log;
    private final CommitLogSettings settings;
    private final LongSupplier clockMillis;
    private long unsettledBytes;
    private long oldestUnsettledBytes;
    private long oldestOutcomeBytes;
    private long countedAtEnd = Long.MIN_VALUE;
    private long countedAtMillis;
    private long countBeganAtEnd;
    private long countBeganAtMillis;
    private long countedFrom;
    private long startSeen;
    /** Where the log would end if it had grown by no more than consumers have freed. */
    private long endKeptUpWith;

    private long endSeen;
    private long credit;
    private long replicaReadSeen;

    RelocationPace(CommitLog log, CommitLogSettings settings, LongSupplier clockMillis) {
        this.log = log;
        this.settings = settings;
        this.clockMillis = clockMillis;
        this.startSeen = log.startOffset();
        this.endSeen = log.endOffset();
        this.endKeptUpWith = log.startOffset(); // a restart must not excuse what has piled up before
    }

    /** Bytes of so many segments. */
    long segments(int number) {
        return number * settings.segmentSizeBytes();
    }

    /** Bytes of the log from an offset on. */
    long size(long fromOffset) {
        return log.endOffset() - fromOffset;
    }

    // ---- what others write

    /** What others have written since the last call is what allows to move. */
    void noteGrowth() {
        credit = Math.min(segments(CREDIT_SEGMENTS), credit + log.endOffset() - endSeen);
        endSeen = log.endOffset();
    }

    /** So many bytes at the end of the log are copies, and not written by others. */
    void moved(long bytes) {
        credit -= bytes;
        endSeen += bytes;
    }

    /**
     * Whether the log has grown by a segment more than consumers have freed. What they keep up with needs no copying.
     *
     * @param emptiedBefore what was moved last stood before this offset, so that a log which begins there or earlier was
     *                      not freed by consumers
     */
    boolean isStuck(long emptiedBefore) {
        long start = log.startOffset();
        long freed = Math.max(0, start - Math.max(startSeen, emptiedBefore));
        endKeptUpWith = Math.min(log.endOffset(), endKeptUpWith + freed);
        // what was moved earlier is gone: consumers cannot be further behind than the log is long
        if (freed > 0) endKeptUpWith = Math.max(endKeptUpWith, start);
        startSeen = start;
        return log.endOffset() - endKeptUpWith >= segments(1) || !log.acceptsMessages();
    }

    // ---- how much is unsettled

    /** Whether so little was counted as unsettled that moving it takes only a few steps. */
    boolean isQuick() {
        return unsettledBytes < QUICK_BYTES;
    }

    /** Whether the last count still says how much is unsettled. */
    boolean isCounted(long from) {
        if (countedAtEnd == Long.MIN_VALUE) return false;
        if (size(countedAtEnd) >= Math.max(segments(1), size(log.startOffset()) / COUNT_AGAIN_PART)) return false;
        if (log.acceptsMessages()) return !isCountBehind() || millisUntilNextCount() > 0;
        return clockMillis.getAsLong() - countedAtMillis <= COUNT_AGAIN_MILLIS && from == countedFrom;
    }

    /** Whether the log has entries, such as acknowledgements, that the last count may not know. */
    boolean isCountBehind() {
        return log.endOffset() != countBeganAtEnd;
    }

    /** Notes that messages were released without an entry. */
    void countIsBehind() {
        countBeganAtEnd = Long.MIN_VALUE;
    }

    /** Time until a count that is behind is repeated; 0 when that is due. */
    long millisUntilNextCount() {
        long rest = Math.max(COUNT_AGAIN_MILLIS, REST_PER_COUNT * (countedAtMillis - countBeganAtMillis));
        return Math.max(0, countedAtMillis + rest - clockMillis.getAsLong());
    }

    void countBegins() {
        countBeganAtEnd = log.endOffset();
        countBeganAtMillis = clockMillis.getAsLong();
    }

    /** Takes over a count of what is unsettled: in the whole log, and in the segment at {@code from}. */
    void counted(long allBytes, long oldestBytes, long from) {
        unsettledBytes = allBytes;
        oldestUnsettledBytes = oldestBytes;
        countedAtEnd = log.endOffset();
        countedAtMillis = clockMillis.getAsLong();
        countedFrom = from;
    }

    /** Adds the remembered outcomes to the last count: they are moved as if they were unsettled. */
    void countedOutcomes(long allBytes, long oldestBytes) {
        unsettledBytes += allBytes;
        oldestOutcomeBytes = oldestBytes;
    }

    /**
     * Whether the segment at {@code from} should be emptied now, after so many bytes were moved in this run. Forgets what others
     * have written while there was nothing to gain.
     */
    boolean isWorthIt(long from, long movedInRun) {
        long settled = size(from) - unsettledBytes;
        boolean isUrgent = isUrgent(from);
        boolean sparesReplica = hasReplicaCaughtUpFurther();
        if (!log.acceptsMessages()) {
            // a full disk has little room for this, and nothing else makes room on it
            return movedInRun == 0 && settled > segments(1) && hasRoomForOldest(from, isUrgent);
        }
        if (movedInRun >= segments(1)) return false; // a checkpoint frees what was emptied, then it goes on
        if (isUrgent) return true;
        // a backlog that has grown since it was counted looks settled by so much, and copying it would free nothing
        long perhapsUnsettled = unsettledBytes / (COUNT_AGAIN_PART - 1);
        if (settled > segments(LEFT_ALONE_SEGMENTS) + perhapsUnsettled) return credit >= segments(1) && !sparesReplica;
        credit = Math.min(credit, 0); // the bytes that built a backlog must not pay for copying it while it is drained
        return false;
    }

    /** Whether the disk is full, and has room to copy all that is unsettled. */
    boolean isFullWithRoomForAll(long from) {
        return !log.acceptsMessages() && unsettledBytes <= roomWhenFull(from, isUrgent(from));
    }

    /** Nobody can settle outcomes, so nothing is gained by waiting: they may always take the room of an urgent copy. */
    private boolean hasRoomForOldest(long from, boolean isUrgent) {
        return oldestUnsettledBytes <= roomWhenFull(from, isUrgent)
                && oldestUnsettledBytes + oldestOutcomeBytes <= roomWhenFull(from, true);
    }

    /**
     * Whether a replica that is a segment behind has fetched entries since the last call. It needs the disks, and would have to
     * fetch every copy too (decision 47).
     */
    private boolean hasReplicaCaughtUpFurther() {
        if (!log.isReplica()) return false;
        long before = replicaReadSeen;
        replicaReadSeen = log.replica().readFromFilesTo();
        return replicaReadSeen != before && size(replicaReadSeen) >= segments(1);
    }

    /** Whether the log is so near its bound, or the disk so full, that the copies go before the senders. */
    boolean isLate(long from) {
        return excessBytes(from) > 0 || log.spacePressure() > 0;
    }

    /** The settled bytes from an offset on, less those at which relocation is late. */
    long excessBytes(long from) {
        return size(from) - unsettledBytes - (long) (LATE_SHARE * unsettledBytes + LATE_SEGMENTS * segments(1));
    }

    /** How far {@link #excessBytes} may grow within the log's bound. */
    long marginBytes() {
        return (long) ((1 - LATE_SHARE) * unsettledBytes) + segments(1) / 2;
    }

    /** Whether so much is settled from an offset on that relocation must not wait for other writes. */
    boolean isUrgent(long from) {
        return size(from) - unsettledBytes > URGENT_SHARE * unsettledBytes + segments(MOST_SEGMENTS);
    }

    /** Bytes that the copy of a segment may take on a full disk. */
    private long roomWhenFull(long from, boolean isUrgent) {
        long reserve = settings.reservedBytes();
        long usual = reserve / PART_OF_RESERVE;
        // the full disk may be a follower's, of which no more than the reserve is known
        long spare = Math.max(0, Math.min(log.usableBytes(), reserve) - reserve / PART_LEFT_OF_RESERVE);
        boolean mayFreeNothing = from != log.startOffset(); // an older segment may have to stay
        if (mayFreeNothing) return isUrgent ? spare : Math.min(usual, spare);
        return isUrgent ? Math.max(usual, spare) : usual;
    }
}

package org.larchmq.upgrade;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The consume queue of one priority of a destination, rebuilt in memory at about ten bytes per message. */
@NullMarked
final class Format1Queue {
    private static final int PAGE_ROWS = 64;
    /** Physical offsets are multiples of 8, so their lowest bit is free. */
    private static final long VOLATILE_BIT = 1;

    private final Map<Long, long[]> pages = new HashMap<>();
    private final Map<Long, DeadLetter> deadLetters = new HashMap<>();
    private long endOffset;
    private long volatileLostBelow;

    /** Which subscription dead-lettered a message, and when. */
    record DeadLetter(int subscriptionId, int attempts, long atMillis) {
        /** Format 1 forgets these details when it relocates a dead letter. */
        static final DeadLetter UNKNOWN = new DeadLetter(0, 0, 0);
    }

    void put(long queueOffset, long physicalOffset, boolean isVolatile) {
        long[] page = pages.computeIfAbsent(queueOffset / PAGE_ROWS, number -> new long[PAGE_ROWS]);
        page[(int) (queueOffset % PAGE_ROWS)] = isVolatile ? physicalOffset | VOLATILE_BIT : physicalOffset;
        extendTo(queueOffset + 1);
    }

    void putDeadLetter(long queueOffset, long physicalOffset, DeadLetter details) {
        put(queueOffset, physicalOffset, false);
        deadLetters.put(queueOffset, details);
    }

    void extendTo(long queueOffset) {
        endOffset = Math.max(endOffset, queueOffset);
    }

    void loseVolatileBelow(long queueOffset) {
        volatileLostBelow = queueOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /** Returns 0, where no entry starts, if the log does not have the message. */
    long physicalOffset(long queueOffset) {
        return row(queueOffset) & ~VOLATILE_BIT;
    }

    boolean isVolatile(long queueOffset) {
        return (row(queueOffset) & VOLATILE_BIT) != 0;
    }

    /** Non-persistent messages are delivered at most once, so a crash discards them. */
    boolean isDiscarded(long queueOffset) {
        return queueOffset < volatileLostBelow && isVolatile(queueOffset);
    }

    DeadLetter deadLetter(long queueOffset) {
        return deadLetters.getOrDefault(queueOffset, DeadLetter.UNKNOWN);
    }

    private long row(long queueOffset) {
        long[] page = pages.get(queueOffset / PAGE_ROWS);
        return page == null ? 0 : page[(int) (queueOffset % PAGE_ROWS)];
    }
}

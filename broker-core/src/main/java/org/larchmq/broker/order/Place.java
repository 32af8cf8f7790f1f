package org.larchmq.broker.order;

/**
 * Where a message is in a destination, in one number: its offset, and its lane in the lowest {@value #LANE_BITS} bits
 * (priority, and whether it is in memory).
 */
public final class Place {
    static final int LANE_BITS = 5;
    private static final int LANE = (1 << LANE_BITS) - 1;

    private Place() {}

    public static long of(int priority, long queueOffset, boolean inMemory) {
        return queueOffset << LANE_BITS | priority << 1 | (inMemory ? 1 : 0);
    }

    public static long queueOffset(long place) {
        return place >>> LANE_BITS;
    }

    public static int priority(long place) {
        return (int) (place & LANE) >>> 1;
    }

    public static boolean inMemory(long place) {
        return (place & 1) != 0;
    }

    /** The same number for all messages that stand in one row. */
    static int lane(long place) {
        return (int) (place & LANE);
    }

    /** A place in the other lane of the same priority: in the log for one in memory, and in memory for one in the log. */
    static long beside(long place) {
        return place ^ 1;
    }
}

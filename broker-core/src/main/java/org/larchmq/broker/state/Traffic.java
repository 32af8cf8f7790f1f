package org.larchmq.broker.state;

/** Counts what happens to the messages of one destination, or of all, while this broker serves them. Shard thread only. */
public final class Traffic {
    /** What is counted. */
    public enum Event {
        IN,
        OUT,
        ACKNOWLEDGED,
        REDELIVERED,
        DEAD_LETTERED,
        EXPIRED,
        DROPPED
    }

    private static final int EVENTS = Event.values().length;

    private final long[] counts = new long[EVENTS];

    public long of(Event event) {
        return counts[event.ordinal()];
    }

    void add(Event event, long messages) {
        counts[event.ordinal()] += messages;
    }
}

package org.larchmq.broker.access;

import java.util.List;

/** Records who did what. Safe from any thread. */
@FunctionalInterface
public interface Audit {
    /** A page of events. @param next where the next page begins, whatever is recorded meanwhile; empty on the last page */
    record Lines(List<String> lines, String next) {}

    /** Records an event with the current time. Never blocks and never throws. */
    void record(AuditEvent event);

    /**
     * Returns recorded events, the newest first, each as a JSON object with the fields time, user, address, via, action,
     * target, count, result and detail. Reads files: not for an event loop.
     *
     * @param containing text that a line must contain; empty for all lines
     * @param after      {@link Lines#next} of the page before; empty for the first page
     * @throws IllegalArgumentException when no page ends there, or its events are no longer kept
     */
    default Lines newest(String containing, String after, int limit) {
        return new Lines(List.of(), "");
    }

    /** Returns how many logins have ended in a way since the start, including those that the rate limit left out. */
    default long logins(AuditEvent.Result result) {
        return 0;
    }

    /** Waits a few seconds at most until everything that was recorded is written. Not for an event loop. */
    default void flush() {}
}

package org.larchmq.broker.access;

import java.util.List;

/** Records who did what. Safe from any thread. */
@FunctionalInterface
public interface Audit {
    /** Records an event with the current time. Never blocks and never throws. */
    void record(AuditEvent event);

    /**
     * Returns recorded events, the newest first, each as a JSON object with the fields time, user, address, via, action,
     * target, count, result and detail. Reads files: not for an event loop.
     *
     * @param containing text that a line must contain; empty for all lines
     * @param skip       how many such lines to leave out first
     */
    default List<String> newest(String containing, int skip, int limit) {
        return List.of();
    }

    /** Returns how many logins have ended in a way since the start, including those that the rate limit left out. */
    default long logins(AuditEvent.Result result) {
        return 0;
    }

    /** Waits a few seconds at most until everything that was recorded is written. Not for an event loop. */
    default void flush() {}
}

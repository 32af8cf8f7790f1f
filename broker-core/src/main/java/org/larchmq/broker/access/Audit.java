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
}

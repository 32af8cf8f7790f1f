package org.larchmq.server.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.larchmq.broker.access.AddressGroup;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Caller;

/**
 * Limits the events that clients can cause at will, so that a flood of them does not push the administrators' changes out of
 * the audit file. Not thread-safe.
 */
final class AuditRate {
    private static final long WINDOW_MILLIS = 60_000;
    private static final int PER_SOURCE = 20;
    private static final int REFUSALS = 100;
    private static final int OTHERS = 1_000;

    /** What messaging clients and viewers do, as opposed to changes. {@link RepeatedCalls} bounds looks. */
    private static final Set<String> ROUTINE =
            Set.of(AuditEvent.LOGIN, "console", "create", "delete", "unsubscribe", "cancel", "rewind");

    private final Map<List<String>, Integer> bySource = new HashMap<>();
    private long window;
    private int refusals;
    private int others;

    static boolean isRoutine(AuditEvent event) {
        return ROUTINE.contains(event.action());
    }

    /** True also for a job that has failed half way, and for a call without an answer: refusals must not crowd them out. */
    static boolean mayHaveTakenEffect(AuditEvent event) {
        if (event.result() != AuditEvent.Result.FAILED) return event.result() == AuditEvent.Result.OK;
        return event.count() > 0 || "no-answer".equals(event.detail());
    }

    /** Counts an event, and returns whether it is to be written. */
    boolean admits(AuditEvent event, long nowMillis) {
        boolean isRefusal = !mayHaveTakenEffect(event);
        if (!isRefusal && !isRoutine(event)) return true;
        if (nowMillis / WINDOW_MILLIS != window) {
            window = nowMillis / WINDOW_MILLIS;
            bySource.clear();
            refusals = others = 0;
        }
        if (isRefusal ? refusals >= REFUSALS : others >= OTHERS) return false;
        Caller caller = event.caller();
        boolean isStranger = isRefusal && event.action().equals(AuditEvent.LOGIN); // who can claim any name
        List<String> source = List.of(
                AddressGroup.of(caller),
                isStranger ? "" : caller.user(),
                event.action(),
                event.result().name());
        if (bySource.merge(source, 1, Integer::sum) > PER_SOURCE) return false;
        if (isRefusal) refusals++;
        else others++;
        return true;
    }
}

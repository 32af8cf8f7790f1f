package org.larchmq.jms.internal.error;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.larchmq.message.Trail;
import org.slf4j.Logger;

/**
 * Logs what applications throw: with its stack trace the first time that it comes from a place, in one line after that. So a
 * database that is down does not fill the log. Safe from any thread.
 */
public final class ApplicationFailures {
    private static final int MOST_PLACES = 100;
    private static final int MAX_CAUSE_DEPTH = 100;
    private static final Pattern LINE_END = Pattern.compile("\\s*\\R\\s*");

    private final Logger log;
    private final Set<String> places = ConcurrentHashMap.newKeySet();

    public ApplicationFailures(Logger log) {
        this.log = log;
    }

    /** @param what an id of docs/reference/log-messages.md, and a sentence that says what failed, and what happens now */
    public void warn(String what, Throwable thrown) {
        try {
            if (isNew(thrown)) {
                log.warn(what, thrown);
                return;
            }
        } catch (Throwable e) {
            // what an application throws may fail when it is asked what it is
        }
        log.warn("{}: {}", what, LINE_END.matcher(describe(thrown)).replaceAll(" "));
    }

    private boolean isNew(Throwable thrown) {
        StackTraceElement[] trace = thrown.getStackTrace();
        String place = thrown.getClass().getName() + (trace.length == 0 ? "" : " " + trace[0]);
        return places.size() < MOST_PLACES && places.add(place);
    }

    /** Describes an exception and its root cause, so that both fit into the cause of a dead letter. */
    public static String describeWithRootCause(Throwable thrown) {
        Throwable root = thrown;
        try {
            for (int depth = 0; depth < MAX_CAUSE_DEPTH && root.getCause() != null; depth++) root = root.getCause();
        } catch (Throwable e) {
            // an application's getCause() may throw; use the deepest cause found
        }
        String outer = describe(thrown);
        if (root == thrown) return outer;
        String inner = describe(root);
        if (outer.length() <= Trail.CAUSE_CHARS && outer.contains(inner)) return outer;
        String suffix = "; root cause: " + inner;
        return Trail.cut(outer, Math.max(Trail.CAUSE_CHARS / 2, Trail.CAUSE_CHARS - suffix.length())) + suffix;
    }

    /** Describes an object of an application, such as what it has thrown, whatever its own description does. */
    public static String describe(Object foreign) {
        try {
            return String.valueOf(foreign.toString());
        } catch (Throwable e) {
            return foreign.getClass().getName();
        }
    }
}

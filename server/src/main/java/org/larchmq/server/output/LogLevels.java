package org.larchmq.server.output;

import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Changes what the broker logs while it runs. */
public final class LogLevels {
    /** The levels that can be chosen. */
    public enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

    private LogLevels() {}

    /** Sets the level of LarchMQ's own classes. Libraries keep theirs, since their debug output has passwords and bodies. */
    public static void set(Level level) {
        if (LoggerFactory.getLogger("org.larchmq") instanceof Logger ours)
            ours.setLevel(ch.qos.logback.classic.Level.toLevel(level.name()));
    }
}

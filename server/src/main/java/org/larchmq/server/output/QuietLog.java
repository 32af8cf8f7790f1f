package org.larchmq.server.output;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Keeps a broker's INFO lines out of the output of a command that runs a part of the broker. */
@NullMarked
public final class QuietLog extends TurboFilter {
    private final Thread thread = Thread.currentThread();

    private QuietLog() {}

    /** Affects only the calling thread, and nothing if the log level is DEBUG. */
    public static <T> T during(Supplier<T> task) {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext log)
                || log.getLogger(Logger.ROOT_LOGGER_NAME).isDebugEnabled()) return task.get();
        QuietLog filter = new QuietLog();
        log.addTurboFilter(filter);
        try {
            return task.get();
        } finally {
            log.getTurboFilterList().remove(filter);
        }
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
        return Level.INFO.equals(level) && thread.equals(Thread.currentThread())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}

package org.larchmq.server.security;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

final class LoggedLines {
    private LoggedLines() {}

    /** Returns the warnings and errors that a class logs during an action. */
    static List<String> of(Class<?> source, Runnable action) {
        var logger = (Logger) LoggerFactory.getLogger(source);
        var events = new ListAppender<ILoggingEvent>();
        Level before = logger.getLevel();
        events.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(events);
        try {
            action.run();
        } finally {
            logger.detachAppender(events);
            logger.setLevel(before);
        }
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}

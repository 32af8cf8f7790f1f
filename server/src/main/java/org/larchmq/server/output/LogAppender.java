package org.larchmq.server.output;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import org.slf4j.LoggerFactory;

/**
 * The log on standard error. Whoever logs never waits for who reads it: a pipe that nobody reads costs lines of the log,
 * and neither the broker nor its stop.
 */
public final class LogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final long MOST_BYTES = 4 << 20;
    private static final long LONGEST_FLUSH_MILLIS = 2_000;
    private static final boolean IS_JSON = "json".equalsIgnoreCase(System.getenv(LogConfigurator.FORMAT_VARIABLE));

    /** Writes to the file descriptor itself: System.err has a lock that a full pipe would keep from everybody else. */
    private final BoundedOutput output = new BoundedOutput(
            "larchmq-log", new FileOutputStream(FileDescriptor.err)::write, MOST_BYTES, LogAppender::lossNotice);

    @Override
    protected void append(ILoggingEvent event) {
        output.write(format(event));
    }

    private static byte[] format(ILoggingEvent event) {
        return SystemdJournal.entry(event.getLevel(), IS_JSON ? LogLine.json(event) : LogLine.of(event));
    }

    /** Waits a moment for what has been logged to be written. */
    @Override
    public void stop() {
        super.stop();
        try {
            output.flush(LONGEST_FLUSH_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the log of this process: waits for what has been logged, at most two seconds. */
    public static void closeLog() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) context.stop();
    }

    private static byte[] lossNotice(long lines) {
        String message = "LMQ313 " + lines
                + (lines == 1 ? " line" : " lines")
                + " of the log were dropped here, because standard error was not read in time. Remedy: read"
                + " it, or send it to a file";
        LoggingEvent notice = new LoggingEvent();
        notice.setTimeStamp(System.currentTimeMillis());
        notice.setLevel(Level.WARN);
        notice.setLoggerName(LogAppender.class.getName());
        notice.setMessage(message);
        return format(notice);
    }
}

package org.larchmq.server.sql;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.Units;

/**
 * How long one query may plan and run. The default grows with the time it takes to read each message once, so a single pass
 * over any number of messages fits, and work that grows faster than the data does not. Time spent waiting for the reader of
 * the output does not count. Thread-safe.
 */
@NullMarked
public final class TimeLimit {
    static final int BASE_SECONDS = 10;
    static final int READ_FACTOR = 5;

    private final @Nullable Duration fixed;
    private final LongSupplier nanoTime;
    private long beganNanos;
    private long readNanos;
    private boolean isReading;
    private long writtenNanos;
    private boolean isWriting;
    private long sinceNanos;
    private boolean isExceeded;

    /** @param fixed replaces the default; zero for no limit */
    public TimeLimit(@Nullable Duration fixed) {
        this(fixed, System::nanoTime);
    }

    TimeLimit(@Nullable Duration fixed, LongSupplier nanoTime) {
        this.fixed = fixed;
        this.nanoTime = nanoTime;
    }

    synchronized void start() {
        beganNanos = nanoTime.getAsLong();
    }

    synchronized void beginRead() {
        isReading = true;
        sinceNanos = nanoTime.getAsLong();
    }

    /** @param isFirst whether the query has not read this before */
    synchronized void endRead(boolean isFirst) {
        isReading = false;
        if (isFirst) readNanos += nanoTime.getAsLong() - sinceNanos;
    }

    /** Once true, it stays true. The default waits for a read in progress, which has the HTTP client's timeouts. */
    synchronized boolean isExceeded() {
        long usedNanos = (isWriting || isReading && fixed == null ? sinceNanos : nanoTime.getAsLong())
                - beganNanos
                - writtenNanos;
        isExceeded |= allowedMillis() > 0 && TimeUnit.NANOSECONDS.toMillis(usedNanos) > allowedMillis();
        return isExceeded;
    }

    private long allowedMillis() {
        return fixed != null
                ? fixed.toMillis()
                : TimeUnit.SECONDS.toMillis(BASE_SECONDS) + TimeUnit.NANOSECONDS.toMillis(READ_FACTOR * readNanos);
    }

    synchronized SQLException refusal() {
        String limit = fixed != null
                ? Units.duration(fixed.toMillis())
                : allowedMillis() / 1000 + " s (" + BASE_SECONDS + " s plus " + READ_FACTOR
                        + " times the time to read its messages once)";
        return new SQLException("it exceeded the time limit of " + limit
                + "; use fewer joins, subqueries and WITH clauses, or raise the limit with --timeout");
    }

    /** Returns a writer whose waits do not count, and which fails once the limit is exceeded. */
    public PrintWriter excluding(PrintWriter out) {
        return new PrintWriter(new Writer() {
            @Override
            public void write(char[] text, int from, int length) throws IOException {
                beginWrite();
                try {
                    out.write(text, from, length);
                    if (out.checkError()) throw new IOException("cannot write");
                } finally {
                    endWrite();
                }
            }

            @Override
            public void flush() {} // each write flushes

            @Override
            public void close() {}
        });
    }

    private synchronized void beginWrite() throws IOException {
        if (isExceeded) throw new IOException("the query was abandoned");
        isWriting = true;
        sinceNanos = nanoTime.getAsLong();
    }

    private synchronized void endWrite() {
        isWriting = false;
        writtenNanos += nanoTime.getAsLong() - sinceNanos;
    }
}

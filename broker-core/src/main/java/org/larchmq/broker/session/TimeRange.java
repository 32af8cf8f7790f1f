package org.larchmq.broker.session;

import org.jspecify.annotations.NullMarked;

/** The message times in {@code [fromMillis, beforeMillis)}, in ms since 1970. */
@NullMarked
public record TimeRange(long fromMillis, long beforeMillis) {
    public static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

    public boolean isBounded() {
        return fromMillis != Long.MIN_VALUE || beforeMillis != Long.MAX_VALUE;
    }

    /** @param millis 0 for a message without a time, which no bounded range contains */
    public boolean contains(long millis) {
        return !isBounded() || (millis != 0 && millis >= fromMillis && millis < beforeMillis);
    }
}

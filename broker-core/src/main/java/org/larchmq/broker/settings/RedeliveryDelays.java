package org.larchmq.broker.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.larchmq.message.TextValues;
import org.larchmq.message.Units;

/**
 * How long a message waits before each redelivery: the first delay after the first failed attempt, and so on; the last one
 * repeats.
 *
 * @param millis at least one, at most {@link #MOST}
 */
public record RedeliveryDelays(List<Long> millis) {
    /** Delays that a list may have. */
    public static final int MOST = 100;

    public static final long LONGEST_MILLIS = 30L * 86_400_000;

    public RedeliveryDelays {
        millis = List.copyOf(millis);
        if (millis.isEmpty() || millis.size() > MOST) {
            throw new IllegalArgumentException("must have 1 to " + MOST + " delays");
        }
        for (long delay : millis) {
            if (delay < 0 || delay > LONGEST_MILLIS) throw new IllegalArgumentException("must have delays up to 30d");
        }
    }

    /** Reads durations with commas between them. @throws IllegalArgumentException saying what is expected */
    static RedeliveryDelays parse(String text) {
        if (text.matches("(?s)(.*,)?\\s*,.*")) { // skipping it would shift the later delays
            throw new IllegalArgumentException("has an empty item; each must be a duration such as 100ms");
        }
        List<Long> millis = new ArrayList<>();
        for (String delay : TextValues.list(text)) millis.add(Units.durationMillis(delay));
        return new RedeliveryDelays(millis);
    }

    /** Returns {@code firstMillis * multiplier^n}, up to the maximum. */
    public static RedeliveryDelays exponential(long firstMillis, double multiplier, long maxMillis) {
        List<Long> delays = new ArrayList<>();
        while (delays.size() < MOST) {
            long delay = (long) Math.min(firstMillis * Math.pow(multiplier, delays.size()), (double) maxMillis);
            delays.add(delay);
            if (delay == maxMillis || firstMillis == 0 || multiplier == 1) break;
        }
        return new RedeliveryDelays(delays);
    }

    /** Formats the delays as the value of {@code redelivery.delays}. */
    public String text() {
        return millis.stream().map(Units::duration).collect(Collectors.joining(", "));
    }

    /** @param failedAttempts from 1 on */
    public long after(int failedAttempts) {
        return millis.get(Math.min(Math.max(1, failedAttempts), millis.size()) - 1);
    }
}

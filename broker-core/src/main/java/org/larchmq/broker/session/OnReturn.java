package org.larchmq.broker.session;

import java.util.Objects;

/**
 * What an application says about a delivery that it gives back after an attempt.
 *
 * @param retryAfterMillis how long the message waits before it is delivered again; {@link #AS_SET} for what is set for its
 *                         destination
 * @param deadLetterReason why it is to be given up now, whatever attempts are left; empty when it is not
 * @param cause            what has failed; empty for nothing
 * @param unlessExcused whether the dead letter is not wanted if the transaction fails for a refused send
 */
public record OnReturn(long retryAfterMillis, String deadLetterReason, String cause, boolean unlessExcused) {
    public static final long AS_SET = -1;

    /** Waits longer than this are cut. */
    public static final long LONGEST_MILLIS = 30L * 86_400_000;

    /** An application that says nothing. */
    public static final OnReturn NOTHING_SAID = new OnReturn(AS_SET, "", "");

    public OnReturn {
        Objects.requireNonNull(deadLetterReason, "deadLetterReason");
        Objects.requireNonNull(cause, "cause");
        retryAfterMillis = Math.min(Math.max(AS_SET, retryAfterMillis), LONGEST_MILLIS);
    }

    public OnReturn(long retryAfterMillis, String deadLetterReason, String cause) {
        this(retryAfterMillis, deadLetterReason, cause, false);
    }

    public static OnReturn causedBy(String cause) {
        return new OnReturn(AS_SET, "", cause);
    }

    public boolean isDeadLetter() {
        return !deadLetterReason.isEmpty();
    }
}

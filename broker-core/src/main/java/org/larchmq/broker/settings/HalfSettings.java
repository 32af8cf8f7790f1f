package org.larchmq.broker.settings;

import java.util.Objects;

/**
 * How half messages are decided whose sender says nothing.
 *
 * @param checkAfterMillis     time until somebody is asked, and until the next question at first
 * @param executeTimeoutMillis how long the sender's local transaction may run undisturbed while its connection lives
 * @param maxChecks            answers that did not decide it, after which {@code undecided} does
 * @param undecided            what becomes of it then
 * @param max messages of halves that may wait for a decision
 */
public record HalfSettings(
        int checkAfterMillis, int executeTimeoutMillis, int maxChecks, Undecided undecided, int max) {
    public static final HalfSettings DEFAULT = new HalfSettings(10_000, 120_000, 20, Undecided.DEAD_LETTER, 1_000_000);

    /** What becomes of a half that nobody could decide. */
    public enum Undecided {
        /** Its messages go to the dead-letter queues of their destinations. */
        DEAD_LETTER("deadLetter"),
        /** It waits until an operator decides. */
        KEEP("keep"),
        ROLLBACK("rollback");

        private final String text;

        Undecided(String text) {
            this.text = text;
        }

        /** As it is written in settings. */
        public String text() {
            return text;
        }
    }

    public HalfSettings {
        Objects.requireNonNull(undecided, "undecided");
        inRange("transactional.checkAfter", checkAfterMillis, 10, 3_600_000);
        inRange("transactional.executeTimeout", executeTimeoutMillis, 0, 86_400_000);
        inRange("transactional.maxChecks", maxChecks, 1, 10_000);
        inRange("transactional.max", max, 0, 10_000_000);
    }

    private static void inRange(String name, long value, long lowest, long highest) {
        if (value < lowest || value > highest) {
            throw new IllegalArgumentException(name + " must be from " + lowest + " to " + highest + ", is " + value);
        }
    }
}

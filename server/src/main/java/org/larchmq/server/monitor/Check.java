package org.larchmq.server.monitor;

/**
 * The verdict on one aspect of a broker's health.
 *
 * @param remedy empty when it passes
 */
public record Check(Name name, Status status, String detail, String remedy) {
    /** What is checked. */
    public enum Name {
        READY,
        DISK,
        MEMORY,
        CERTIFICATE,
        DEAD_LETTERS,
        LAG,
        OLDEST,
        CONNECTIONS
    }

    /** The ordinal is the exit code of {@code larchmq check}. */
    public enum Status {
        OK,
        WARNING,
        CRITICAL
    }

    static Check of(Name name, boolean warns, boolean isCritical, String detail, String remedy) {
        if (isCritical) return new Check(name, Status.CRITICAL, detail, remedy);
        return warns ? new Check(name, Status.WARNING, detail, remedy) : new Check(name, Status.OK, detail, "");
    }
}

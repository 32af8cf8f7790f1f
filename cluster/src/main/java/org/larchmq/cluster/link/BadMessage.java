package org.larchmq.cluster.link;

/** Says that bytes from another machine are no message. Its connection is to be closed, and its name to be told. */
public final class BadMessage extends RuntimeException {
    BadMessage(String why, Throwable cause) {
        super(
                "Another replica sent a malformed message: " + why
                        + ". Check that all brokers of the cluster have the same version",
                cause);
    }
}

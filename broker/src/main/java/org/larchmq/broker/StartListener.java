package org.larchmq.broker;

/** Follows the start of a broker. Called on the thread that starts it. */
@FunctionalInterface
public interface StartListener {
    /** The port and the data directory are this broker's; recovery comes next, and clients that connect meanwhile wait. */
    void starting(int port) throws BrokerStartException;

    /** Recovery has read so much of at most so many bytes of the log. */
    default void recovering(long readBytes, long allBytes) {}
}

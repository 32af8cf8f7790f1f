package org.larchmq.server.bridge;

import jakarta.jms.JMSException;
import org.jspecify.annotations.NullMarked;

/** A queue of the other broker would lose or repeat messages without an error. The message includes the remedy. */
@NullMarked
final class UnsuitableQueueException extends JMSException {
    private static final long serialVersionUID = 1;

    UnsuitableQueueException(String queue, String problem, String remedy) {
        super("queue '" + queue + "' " + problem + ". Remedy: " + remedy);
    }
}

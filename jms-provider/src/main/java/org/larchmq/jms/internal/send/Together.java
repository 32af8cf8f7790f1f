package org.larchmq.jms.internal.send;

import java.util.List;
import org.larchmq.jms.internal.link.ProducerIdentity;
import org.larchmq.jms.internal.link.SendTarget;

/**
 * Encoded messages of one producer whose numbers follow each other, for a request that carries them.
 *
 * @param firstSequence number of the first message
 */
public record Together(ProducerIdentity producer, long firstSequence, List<Part> parts) {
    public Together {
        parts = List.copyOf(parts);
    }

    /** One message, and where it goes. */
    public record Part(SendTarget destination, byte[] message) {}
}

package org.larchmq.server.monitor;

import org.larchmq.broker.session.Views;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/** A queue or topic as an administrator names it: {@code topic://NAME}, {@code queue://NAME}, or the bare name of a queue. */
public record Address(boolean isTopic, String name) {
    /** @throws AdminException BAD_REQUEST when no destination can have this name */
    public static Address parse(String text) {
        boolean isTopic = text.startsWith("topic://");
        try {
            return new Address(
                    isTopic,
                    Names.checkName(
                            isTopic || text.startsWith("queue://") ? text.substring("queue://".length()) : text));
        } catch (ProtocolException e) {
            throw AdminError.BAD_REQUEST.because(
                    e.getMessage(), "use 1 to " + Names.MAX_NAME_BYTES + " bytes without control characters");
        }
    }

    public DestinationKind kind() {
        return isTopic ? DestinationKind.TOPIC : DestinationKind.QUEUE;
    }

    /** Returns the name. @throws AdminException BAD_REQUEST for a topic */
    public String queue() {
        if (!isTopic) return name;
        throw AdminError.BAD_REQUEST.because(
                this + " is a topic, whose messages belong to its subscriptions", "name a queue");
    }

    @Override
    public String toString() {
        return Views.address(isTopic, name);
    }
}

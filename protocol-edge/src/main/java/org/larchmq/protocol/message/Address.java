package org.larchmq.protocol.message;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;

/** The kind and name of a destination. */
@NullMarked
public record Address(DestinationKind kind, String name) {
    public static Address queue(String name) {
        return new Address(DestinationKind.QUEUE, name);
    }

    public static Address topic(String name) {
        return new Address(DestinationKind.TOPIC, name);
    }
}

package org.larchmq.protocol.amqp.message;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.DestinationKind;

/**
 * An address without its prefix.
 *
 * @param kind null for a bare name, which may mean a queue or a topic
 */
@NullMarked
public record NodeName(@Nullable DestinationKind kind, String name) {
    /** Applies a capability or annotation, unless the kind is already decided. */
    public NodeName or(@Nullable DestinationKind wanted) {
        return kind != null || wanted == null ? this : new NodeName(wanted, name);
    }
}

package org.larchmq.jms.message;

import static java.util.Objects.requireNonNull;

import java.io.Serializable;
import javax.naming.Reference;
import javax.naming.Referenceable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.jms.destination.DestinationReference;
import org.larchmq.wire.DestinationKind;

/**
 * A destination with its former class name and serialized form. It equals the destination that it stands for.
 *
 * @deprecated use {@link org.larchmq.jms.destination.LarchDestination}
 */
@Deprecated
@NullMarked
public abstract class LarchDestination implements DestinationReference, Serializable, Referenceable {
    public static final String PHYSICAL_NAME = org.larchmq.jms.destination.LarchDestination.PHYSICAL_NAME;

    private static final long serialVersionUID = 1;

    private final DestinationKind kind;
    private final String name;

    LarchDestination(DestinationKind kind, String name) {
        this.kind = kind;
        this.name = requireNonNull(name, "name");
    }

    public static LarchDestination of(DestinationKind kind, String name) {
        if (kind.isTemporary()) return new LarchDestination(kind, name) {};
        return kind.isTopic() ? new LarchTopic(name) : new LarchQueue(name);
    }

    public DestinationKind kind() {
        return kind;
    }

    public String name() {
        return name;
    }

    @Override
    public org.larchmq.jms.destination.LarchDestination destination() {
        return org.larchmq.jms.destination.LarchDestination.of(
                org.larchmq.message.DestinationKind.of(kind.number()), name);
    }

    @Override
    public Reference getReference() {
        Reference current = destination().getReference();
        return new Reference(getClass().getName(), current.get(PHYSICAL_NAME), current.getFactoryClassName(), null);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return destination().equals(other);
    }

    @Override
    public int hashCode() {
        return destination().hashCode();
    }

    @Override
    public String toString() {
        return destination().toString();
    }
}

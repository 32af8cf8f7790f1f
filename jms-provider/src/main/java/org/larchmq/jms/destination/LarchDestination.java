package org.larchmq.jms.destination;

import jakarta.jms.Destination;
import java.io.Serializable;
import java.util.Objects;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.StringRefAddr;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;

/**
 * A queue or topic. Two are equal when kind and name are. Immutable. Can be stored in a directory by value, since it is
 * serializable, or as a reference.
 */
public abstract class LarchDestination implements Destination, Serializable, Referenceable {
    /** The address in a reference that holds the name. */
    public static final String PHYSICAL_NAME = "physicalName";

    /** The class that makes destinations of references. This package does not depend on it. */
    private static final String OBJECT_FACTORY = "org.larchmq.jms.LarchObjectFactory";

    private static final long serialVersionUID = 1;

    private final DestinationKind kind;
    private final String name;

    LarchDestination(DestinationKind kind, String name) {
        this.kind = Objects.requireNonNull(kind, "kind");
        this.name = Objects.requireNonNull(name, "name");
    }

    static String withoutPrefix(String name, boolean isTopic) {
        try {
            return Names.withoutPrefix(Objects.requireNonNull(name, "name"), isTopic);
        } catch (ProtocolException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns a destination that a message refers to. A temporary one cannot be deleted through it. */
    public static LarchDestination of(DestinationKind kind, String name) {
        return of(kind, name, null);
    }

    /** @param owner deletes the destination if it is a temporary one; null when it was made by another connection */
    public static LarchDestination of(DestinationKind kind, String name, TemporaryOwner owner) {
        return switch (kind) {
            case QUEUE -> new LarchQueue(kind, name);
            case TOPIC -> new LarchTopic(kind, name);
            case TEMPORARY_QUEUE -> new LarchTemporaryQueue(name, owner);
            case TEMPORARY_TOPIC -> new LarchTemporaryTopic(name, owner);
        };
    }

    /** Returns this provider's destination that an application has named; null for another provider's, and for null. */
    public static LarchDestination behind(Destination named) {
        if (named instanceof DestinationReference reference) return reference.destination();
        return named instanceof LarchDestination own ? own : null;
    }

    public DestinationKind kind() {
        return kind;
    }

    /** The name by which the broker knows the destination. */
    public String name() {
        return name;
    }

    @Override
    public Reference getReference() {
        String address = name.contains("://") ? toString() : name;
        return new Reference(getClass().getName(), new StringRefAddr(PHYSICAL_NAME, address), OBJECT_FACTORY, null);
    }

    @Override
    public boolean equals(Object other) {
        if (other instanceof DestinationReference) return other.equals(this); // keeps equality symmetric
        return other instanceof LarchDestination that && kind == that.kind && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode() * 31 + kind.hashCode();
    }

    /** Returns kind and name, for example {@code queue://orders}. */
    @Override
    public String toString() {
        return (kind.isTemporary() ? "temp-" : "") + (kind.isTopic() ? "topic://" : "queue://") + name;
    }
}

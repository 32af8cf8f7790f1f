package org.larchmq.ra;

import jakarta.jms.Queue;
import java.io.Serializable;
import java.util.Objects;
import org.larchmq.jms.destination.DestinationReference;
import org.larchmq.jms.destination.LarchQueue;

/** A queue that an administrator defines in a server: a bean with the broker's name of the queue. */
public final class AdministeredQueue implements Queue, DestinationReference, Serializable {
    private static final long serialVersionUID = 1;

    private volatile String name;

    public String getName() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
    }

    public String getDestinationName() {
        return name;
    }

    /** Sets the name, as Open Liberty does for a {@code JMSDestinationDefinition}. An empty value changes nothing. */
    public void setDestinationName(String given) {
        if (given != null && !given.isBlank()) name = given;
    }

    @Override
    public LarchQueue destination() {
        if (name == null || name.isBlank()) {
            throw new IllegalStateException("the administered queue has no name; set its property \"name\"");
        }
        return new LarchQueue(name);
    }

    @Override
    public String getQueueName() {
        return name;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AdministeredQueue that && Objects.equals(name, that.name);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(name);
    }

    @Override
    public String toString() {
        return "queue://" + name;
    }
}

package org.larchmq.ra;

import jakarta.jms.Topic;
import java.io.Serializable;
import java.util.Objects;
import org.larchmq.jms.destination.DestinationReference;
import org.larchmq.jms.destination.LarchTopic;

/** A topic that an administrator defines in a server: a bean with the broker's name of the topic. */
public final class AdministeredTopic implements Topic, DestinationReference, Serializable {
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
    public LarchTopic destination() {
        if (name == null || name.isBlank()) {
            throw new IllegalStateException("the administered topic has no name; set its property \"name\"");
        }
        return new LarchTopic(name);
    }

    @Override
    public String getTopicName() {
        return name;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AdministeredTopic that && Objects.equals(name, that.name);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(name);
    }

    @Override
    public String toString() {
        return "topic://" + name;
    }
}

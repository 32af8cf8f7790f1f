package org.larchmq.jms.destination;

import jakarta.jms.Topic;
import org.larchmq.message.DestinationKind;

/** A topic. */
public final class LarchTopic extends LarchDestination implements Topic {
    private static final long serialVersionUID = 1;

    /**
     * @param name with or without the prefix {@code topic://}
     * @throws IllegalArgumentException if it starts with {@code queue://}
     */
    public LarchTopic(String name) {
        this(DestinationKind.TOPIC, withoutPrefix(name, true));
    }

    LarchTopic(DestinationKind kind, String exactName) {
        super(kind, exactName);
    }

    @Override
    public String getTopicName() {
        return name();
    }
}

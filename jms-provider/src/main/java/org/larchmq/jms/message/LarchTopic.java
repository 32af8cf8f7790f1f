package org.larchmq.jms.message;

import jakarta.jms.Topic;
import org.jspecify.annotations.NullMarked;
import org.larchmq.wire.DestinationKind;

/**
 * A topic with its former class name.
 *
 * @deprecated use {@link org.larchmq.jms.destination.LarchTopic}
 */
@Deprecated
@NullMarked
public final class LarchTopic extends LarchDestination implements Topic {
    private static final long serialVersionUID = 1;

    public LarchTopic(String name) {
        super(DestinationKind.TOPIC, name);
    }

    @Override
    public String getTopicName() {
        return name();
    }
}

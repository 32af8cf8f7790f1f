package org.larchmq.jms.destination;

import jakarta.jms.Queue;
import org.larchmq.message.DestinationKind;

/** A queue. */
public final class LarchQueue extends LarchDestination implements Queue {
    private static final long serialVersionUID = 1;

    /**
     * @param name with or without the prefix {@code queue://}
     * @throws IllegalArgumentException if it starts with {@code topic://}
     */
    public LarchQueue(String name) {
        this(DestinationKind.QUEUE, withoutPrefix(name, false));
    }

    LarchQueue(DestinationKind kind, String exactName) {
        super(kind, exactName);
    }

    @Override
    public String getQueueName() {
        return name();
    }
}

package org.larchmq.jms.message;

import jakarta.jms.Queue;
import org.jspecify.annotations.NullMarked;
import org.larchmq.wire.DestinationKind;

/**
 * A queue with its former class name.
 *
 * @deprecated use {@link org.larchmq.jms.destination.LarchQueue}
 */
@Deprecated
@NullMarked
public final class LarchQueue extends LarchDestination implements Queue {
    private static final long serialVersionUID = 1;

    public LarchQueue(String name) {
        super(DestinationKind.QUEUE, name);
    }

    @Override
    public String getQueueName() {
        return name();
    }
}

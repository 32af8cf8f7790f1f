package org.larchmq.jms.internal.send;

import jakarta.jms.Message;
import org.larchmq.jms.destination.LarchDestination;
import org.larchmq.jms.internal.link.SendTarget;
import org.larchmq.jms.internal.message.SendOptions;

/** One message of a batch, before it is encoded. */
public record BatchMessage(SendTarget target, Message message, SendOptions how) {
    /** Creates a message that is not routed yet. */
    public BatchMessage(LarchDestination destination, Message message, SendOptions how) {
        this(SendTarget.unplaced(destination), message, how);
    }

    public LarchDestination destination() {
        return target.destination();
    }
}

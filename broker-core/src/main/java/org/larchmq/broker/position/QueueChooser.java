package org.larchmq.broker.position;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.message.ByteReader;
import org.larchmq.message.GroupId;
import org.larchmq.message.ImplicitGroup;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.OptionalHeaders;
import org.larchmq.message.ProtocolException;

/** Chooses the queue of a stored message, so that messages whose order matters share one. */
@NullMarked
final class QueueChooser {
    private final GroupId groupIds = new GroupId();
    private final ByteReader in = new ByteReader();
    private final int writeQueues;
    private final int readQueues;
    private final boolean isOrdered;

    QueueChooser(DestinationPolicy policy, Destination topic) {
        this.writeQueues = TopicQueues.writeQueues(policy, topic);
        this.readQueues = TopicQueues.readQueues(policy, topic);
        this.isOrdered = policy.of(topic, DestinationSettings.ORDERING) == DestinationSettings.Ordering.KEY;
    }

    /** @param turn grows by one with each message */
    int queueOf(ByteBuffer message, int at, long turn) {
        int chosen = ImplicitGroup.queueId(message, at, -1);
        if (chosen >= 0) return chosen < readQueues ? chosen : chosen % writeQueues;
        String group = groupIds.read(message, at);
        if (group != null) return Math.floorMod(group.hashCode(), writeQueues);
        // JMS and AMQP promise the order of a producer's messages, and RocketMQ does not
        return isOrdered && !isFromRocketMq(message, at) ? 0 : (int) (turn % writeQueues);
    }

    private boolean isFromRocketMq(ByteBuffer message, int at) {
        try {
            return OptionalHeaders.find(message, at, MessageLayout.HAS_OPAQUE, in)
                    && in.getUnsignedByte() == OptionalHeaders.ROCKETMQ;
        } catch (ProtocolException malformed) {
            return false;
        }
    }
}

package org.larchmq.protocol.routing;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.MessageBodies;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

/** A delivery as one shard numbers it. Its message is valid only during the call, unless it is a {@link #copy}. */
@NullMarked
record ShardDelivery(
        long sequence,
        int deliveryCount,
        MessageRef message,
        @Nullable Trail trail,
        MessageBodies.@Nullable Body body) {
    ShardDelivery copy() {
        return new ShardDelivery(sequence, deliveryCount, MessageList.copy(message), trail, body);
    }

    int creditBytes() {
        return message.size() + (body == null ? 0 : body.bytes());
    }

    void passOn(RouterHost host, int consumerId, long clientSequence) {
        host.deliver(consumerId, clientSequence, deliveryCount, message, trail, body);
    }

    void discard() {
        if (body != null) body.close();
    }
}

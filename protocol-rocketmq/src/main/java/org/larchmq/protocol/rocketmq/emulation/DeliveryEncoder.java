package org.larchmq.protocol.rocketmq.emulation;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.message.RocketMessage;

/** Encodes a delivery before its offset is known. */
@NullMarked
public interface DeliveryEncoder {
    /** Where the offset goes in the encoded message. */
    int QUEUE_OFFSET_AT = 20;

    /** @throws org.larchmq.message.ProtocolException if the protocol cannot carry the message */
    ByteBuffer encode(String topic, RocketMessage message, int queueId, long token, int reconsumeTimes);
}

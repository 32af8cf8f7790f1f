package org.larchmq.protocol.rocketmq.message;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Units;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.protocol.session.DeliveryBody;

/** Converts the messages that were read by position. */
@NullMarked
public final class PositionedMessages {
    private PositionedMessages() {}

    /** @throws ProtocolException if the message is malformed, or too large for RocketMQ clients */
    public static RocketMessage read(PositionAnswer.Message message) {
        MessageRef stored =
                new MessageRef(message.encoded(), 0, message.encoded().limit());
        MessageReader reader = new MessageReader(stored, message.trail());
        ByteBuffer largeBody = message.largeBody();
        if (largeBody != null) reader.replaceBody(largeBody);
        else if (stored.isLarge()) throw tooLarge();
        if (stored.isCompressed()) reader.replaceBody(expand(stored, reader.body()));
        RocketMessage read = StoredForm.read(reader);
        read.properties().remove(SystemProperties.TRANSACTIONAL); // sending it on must not start a transaction
        return new RocketMessage(
                read.properties(),
                read.body(),
                read.flag(),
                read.queueId(),
                read.bornAddress(),
                read.bornMillis(),
                message.timeMillis(),
                read.deliveryMillis());
    }

    private static ByteBuffer expand(MessageRef stored, ByteBuffer body) {
        int expandedBytes = body.remaining() < MessageLayout.COMPRESSED_PREFIX_BYTES ? 0 : body.getInt(0);
        if (expandedBytes < 1) throw ProtocolException.malformed("the compressed body does not state its size");
        if (expandedBytes > RocketMessage.MAX_BODY_BYTES) throw tooLarge();
        return DeliveryBody.decompress(stored.compression(), body);
    }

    private static ProtocolException tooLarge() {
        return new ProtocolException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "RocketMQ clients take a body of at most " + Units.size(RocketMessage.MAX_BODY_BYTES));
    }
}

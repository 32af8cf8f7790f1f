package org.larchmq.protocol.rocketmq.client;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.routing.ReceiptHandle;

/** The pending response to a {@link ReceiveRequest}, in either protocol. */
@NullMarked
public interface ReceiveReply extends Reply {
    /** Adds a message. A {@code ProtocolException} dead-letters one that the protocol cannot carry. */
    void add(ReceiptHandle handle, PositionAnswer.At position, int attempt, RocketMessage message);

    /** Ends the response, with or without messages. */
    void finish();

    /** Runs a task when the client cancels the request; at once if it already has. */
    default void onCancel(Runnable task) {}
}

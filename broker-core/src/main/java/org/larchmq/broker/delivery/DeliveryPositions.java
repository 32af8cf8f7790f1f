package org.larchmq.broker.delivery;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.state.Destination;

/** Finds the position in a RocketMQ queue of a logged message that is being delivered. */
@NullMarked
public interface DeliveryPositions {
    /** Returns null if the message has none. */
    PositionAnswer.@Nullable At find(Destination destination, int priority, long queueOffset);
}

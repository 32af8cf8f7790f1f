package org.larchmq.broker.session;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One stored copy of a message.
 *
 * @param subscriptions its state in the subscriptions that select it, unsettled ones first
 * @param omittedSubscriptions further subscriptions, which were not looked at
 * @param position its RocketMQ queue and offset, if it has them
 */
@NullMarked
public record Found(
        String id,
        String destination,
        MessageState state,
        List<DeliveryStatus> subscriptions,
        int omittedSubscriptions,
        Views.StoredView message,
        Optional<PositionAnswer.At> position) {
    /** {@code UNDECIDED}: a half message, or one sent by a prepared XA branch. {@code RETAINED}: settled by all. */
    public enum MessageState {
        PENDING,
        DEAD,
        RETAINED,
        DELAYED,
        UNDECIDED
    }
}

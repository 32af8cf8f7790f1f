package org.larchmq.broker.session;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One stored copy of a message.
 *
 * @param subscriptions its state in the subscriptions that select it, unsettled ones first
 * @param omittedSubscriptions further subscriptions, which were not looked at
 */
@NullMarked
public record Found(
        String id,
        String destination,
        MessageState state,
        List<DeliveryStatus> subscriptions,
        int omittedSubscriptions,
        Views.StoredView message) {
    /** {@code UNDECIDED}: a half message, or one sent by a prepared XA branch. {@code RETAINED}: settled by all. */
    public enum MessageState {
        PENDING,
        DEAD,
        RETAINED,
        DELAYED,
        UNDECIDED
    }
}

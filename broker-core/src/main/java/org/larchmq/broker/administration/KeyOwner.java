package org.larchmq.broker.administration;

import org.larchmq.broker.query.Listings;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * The queue, or the subscription of a topic, whose keys (JMSXGroupID) are meant.
 *
 * @param client client id of a subscription; empty for none
 */
public record KeyOwner(boolean isSubscription, String name, String client) {
    Subscription in(ShardState state) {
        if (!isSubscription) return Listings.find(state, false, name).onlySubscription();
        Subscription durable = state.findSubscription(true, client, name);
        Subscription found = durable != null ? durable : state.findSubscription(false, client, name);
        if (found != null) return found;
        throw new ProtocolException(ErrorCode.SUBSCRIPTION_UNKNOWN, "there is no subscription '" + name + "'");
    }
}

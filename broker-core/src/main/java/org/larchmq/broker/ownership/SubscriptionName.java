package org.larchmq.broker.ownership;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ProtocolException;

/**
 * Identifies a durable subscription in the whole cluster.
 *
 * @param owner the client id; empty for none
 */
@NullMarked
public record SubscriptionName(String owner, String name) {
    public static SubscriptionName of(Subscription subscription) {
        return new SubscriptionName(
                subscription.terms().owner(), subscription.terms().name());
    }

    /** Tells a {@link #key} from a destination's name. */
    public static boolean isKey(String text) {
        return text.indexOf('\n') >= 0;
    }

    /** The inverse of {@link #key}. */
    public static SubscriptionName ofKey(String key) {
        int separator = key.indexOf('\n');
        if (separator < 0) throw ProtocolException.malformed("not the key of a subscription");
        return new SubscriptionName(key.substring(0, separator), key.substring(separator + 1));
    }

    /** Unlike any destination name, since those and client ids have no control characters. */
    public String key() {
        return owner + "\n" + name;
    }

    public @Nullable Subscription findIn(ShardState state) {
        return state.findSubscription(true, owner, name);
    }

    @Override
    public String toString() {
        return "subscription '" + name + "'" + (owner.isEmpty() ? "" : " of client id '" + owner + "'");
    }
}

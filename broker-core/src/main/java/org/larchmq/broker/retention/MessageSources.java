package org.larchmq.broker.retention;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Retention;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** Resolves a {@link MessageSource} to the subscription that holds its messages. */
@NullMarked
public final class MessageSources {
    private MessageSources() {}

    /** @throws ProtocolException if the destination, the subscription or the retention does not exist */
    public static Subscription resolve(ShardState state, MessageSource source) {
        Destination destination = state.find(source.isTopic(), source.name());
        if (destination == null) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "there is no " + (source.isTopic() ? "topic" : "queue") + " '" + source.name() + "'");
        }
        if (source.retained()) return retentionOf(destination).subscription();
        return source.isTopic() ? durableSubscription(destination, source) : destination.onlySubscription();
    }

    static Retention retentionOf(Destination destination) {
        if (destination.retention() != null) return destination.retention();
        String address = Views.address(destination.isTopic(), destination.name());
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                address + " has no retention; to retain future messages, run 'larchmq destination set " + address
                        + " retention.time 7d'");
    }

    private static Subscription durableSubscription(Destination topic, MessageSource source) {
        List<Subscription> matches = topic.subscriptions().stream()
                .filter(each -> each.isDurable() && each.terms().name().equals(source.subscription()))
                .filter(each ->
                        source.client().map(each.terms().owner()::equals).orElse(true))
                .toList();
        if (matches.isEmpty()) {
            String owner = source.client()
                    .map(id -> id.isEmpty() ? " without a client id" : " with client id '" + id + "'")
                    .orElse("");
            throw new ProtocolException(ErrorCode.SUBSCRIPTION_UNKNOWN, "there is no durable " + source + owner);
        }
        if (matches.size() > 1) {
            throw new ProtocolException(
                    ErrorCode.ILLEGAL_STATE,
                    matches.size() + " clients have a " + source
                            + "; give the client id too, as 'larchmq subscription list' shows it");
        }
        return matches.get(0);
    }
}

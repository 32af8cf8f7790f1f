package org.larchmq.broker.retention;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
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
        Destination destination = destinationOf(state, source);
        if (destination == null) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "there is no " + (source.isTopic() ? "topic" : "queue") + " '" + source.name() + "'");
        }
        if (source.retained() && destination.retention() == null) refuseIfOnlyPatternsRetain(state, destination);
        if (source.retained()) return retentionOf(destination).subscription();
        return source.isTopic() ? durableSubscription(destination, source) : destination.onlySubscription();
    }

    /** Returns the wildcard patterns that retain a topic's messages, in addition to the topic itself. */
    public static List<Destination> retainingPatterns(ShardState state, Destination topic) {
        return state.patterns().matching(topic).stream()
                .filter(pattern -> pattern.retention() != null)
                .toList();
    }

    /** Like {@link #retainingPatterns}, as addresses. */
    public static List<String> addressesOfRetainingPatterns(ShardState state, Destination topic) {
        return retainingPatterns(state, topic).stream()
                .map(pattern -> Views.address(true, pattern.name()))
                .toList();
    }

    private static void refuseIfOnlyPatternsRetain(ShardState state, Destination topic) {
        List<String> patterns = addressesOfRetainingPatterns(state, topic);
        if (patterns.isEmpty()) return;
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                Views.address(true, topic.name()) + " has no retention of its own, but its messages are retained by "
                        + String.join(" and ", patterns) + "; name the pattern instead");
    }

    /** A wildcard pattern takes precedence over a literal topic of the same name, if it has the source. */
    private static @Nullable Destination destinationOf(ShardState state, MessageSource source) {
        Destination literal = state.find(source.isTopic(), source.name());
        Destination pattern = source.isTopic() ? state.patterns().find(source.name()) : null;
        if (pattern == null) return literal;
        boolean hasSource = source.retained()
                ? pattern.retention() != null
                : !matching(pattern, source).isEmpty();
        return hasSource || literal == null ? pattern : literal;
    }

    static Retention retentionOf(Destination destination) {
        if (destination.retention() != null) return destination.retention();
        String address = Views.address(destination.isTopic(), destination.name());
        throw new ProtocolException(
                ErrorCode.ILLEGAL_STATE,
                address + " has no retention; to retain future messages, run 'larchmq destination set " + address
                        + " retention.time 7d'"
                        + (destination.isOnDemand()
                                ? ". For MQTT's retained messages, use 'larchmq mqtt retained'"
                                : ""));
    }

    private static List<Subscription> matching(Destination topic, MessageSource source) {
        return topic.subscriptions().stream()
                .filter(each -> each.isDurable() && each.terms().name().equals(source.subscription()))
                .filter(each ->
                        source.client().map(each.terms().owner()::equals).orElse(true))
                .toList();
    }

    private static Subscription durableSubscription(Destination topic, MessageSource source) {
        List<Subscription> matches = matching(topic, source);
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

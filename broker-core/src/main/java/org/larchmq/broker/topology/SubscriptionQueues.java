package org.larchmq.broker.topology;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.guard.SessionGuard;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.session.ConsumerRequest.Source;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Wildcards;

/**
 * The rules for subscriptions that are consumed like queues; see {@link ActiveMqName}. A consumer's selector chooses among the
 * subscription's messages and leaves the others for other consumers. Shard thread only.
 */
@NullMarked
public final class SubscriptionQueues {
    private final ShardState state;
    private final Ownership ownership;
    private final Destinations destinations;

    SubscriptionQueues(ShardState state, Ownership ownership, Destinations destinations) {
        this.state = state;
        this.ownership = ownership;
        this.destinations = destinations;
    }

    /**
     * Returns the source that joins the subscription as it is, or creates it without a selector.
     *
     * @throws ProtocolException if the consumer can do neither
     */
    public Source sourceFor(SessionGuard guard, Source asked, String name) {
        if (asked.kind() != DestinationKind.TOPIC)
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "only a permanent topic has subscription queues");
        String topic = Names.checkName(asked.name());
        // first, so that the other refusals reveal nothing
        if (Wildcards.isPattern(topic)) guard.requirePattern(Permission.CONSUME, topic);
        else guard.require(Permission.CONSUME, DestinationKind.TOPIC, topic);
        destinations.requireSubscriptionQueues();
        SubscriptionDefinition existing = find(new SubscriptionName("", name));
        if (existing == null) checkCreatable(topic, name);
        else checkJoinable(existing, topic);
        destinations.names().subscriptionOpened(topic, name);
        return new Source(
                asked.kind(), topic, existing == null ? "" : existing.terms().selector(), asked.allowsWildcards());
    }

    private @Nullable SubscriptionDefinition find(SubscriptionName name) {
        SubscriptionDefinition defined = ownership.definition(name);
        if (defined != null) return defined.state() == SubscriptionDefinition.State.DELETING ? null : defined;
        Subscription local = name.findIn(state);
        return local == null ? null : SubscriptionDefinition.of(local);
    }

    private void checkCreatable(String topic, String name) {
        String create = "run: larchmq subscription create '" + topic + "' '" + name + "'";
        if (state.find(false, topic) != null && state.find(true, topic) == null)
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "'" + name + "' would subscribe to a new topic, but '" + topic
                            + "' is a queue; consume from that queue, or " + create);
        if (!destinations.createsOnFirstUse())
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "the subscription '" + name + "' does not exist, and destinations.createOnFirstUse is off; "
                            + create);
    }

    private static void checkJoinable(SubscriptionDefinition existing, String topic) {
        if (existing.topic().equals(topic) && !existing.isGroup()) return;
        throw new ProtocolException(
                ErrorCode.SUBSCRIPTION_CONFLICT,
                "the durable " + existing.name()
                        + " belongs to another topic or to a consumer group; choose another name, or"
                        + " delete it and its messages with 'larchmq subscription delete'");
    }

    /** Delivery asks only one selector about a message, so that of a consumer must include that of its subscription. */
    public static String selectorOfConsumer(String own, String ofSubscription) {
        return own.isBlank() || ofSubscription.isBlank() ? own : "(" + ofSubscription + ") AND (" + own + ")";
    }
}

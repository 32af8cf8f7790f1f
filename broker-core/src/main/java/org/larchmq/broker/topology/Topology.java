package org.larchmq.broker.topology;

import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.guard.SessionGuard;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.QueueReporter;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.DormantTopics.Lifetime;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** What there is of destinations and subscriptions, as all sessions share it. Shard thread only. */
public final class Topology {
    private final Destinations destinations;
    private final TemporaryDestinations temporaries;
    private final DestinationRemoval removal;
    private final TopicSubscriptions subscriptions;
    private final PatternLifecycle patterns;
    private final Feeds feeds;
    private final ShardState state;
    private final Ownership ownership;
    private final MissingPartitions missingPartitions;
    private final DestinationLookup lookup;
    private final QueueReporter queueReporter;
    private final Namesakes namesakes;

    public Topology(
            BrokerSettings settings,
            ShardState state,
            Destinations destinations,
            DestinationRemoval removal,
            TopicSubscriptions subscriptions,
            PatternLifecycle patterns,
            Feeds feeds,
            Ownership ownership,
            MissingPartitions missingPartitions,
            DestinationLookup lookup,
            QueueReporter queueReporter,
            RemoteNamesakes remoteNamesakes) {
        this.queueReporter = queueReporter;
        removal.onTopicDeleted(queueReporter::check);
        this.lookup = lookup;
        this.missingPartitions = missingPartitions;
        this.ownership = ownership;
        this.destinations = destinations;
        this.temporaries =
                new TemporaryDestinations(settings.limits(), state, destinations, removal.holders(), ownership.self());
        this.removal = removal;
        this.subscriptions = subscriptions;
        this.patterns = patterns;
        this.feeds = feeds;
        this.state = state;
        this.namesakes = new Namesakes(state, ownership, subscriptions.policy(), destinations, remoteNamesakes);
        remoteNamesakes.serve(namesakes::warningOfQueue);
    }

    /** What a new session opens. */
    public SessionDestinations of(Client client, SessionGuard guard, CommitCycle cycle) {
        return new SessionDestinations(client, guard, this, state, cycle);
    }

    public Destinations destinations() {
        return destinations;
    }

    public DestinationRemoval removal() {
        return removal;
    }

    public TopicSubscriptions subscriptions() {
        return subscriptions;
    }

    public SubscriptionQueues subscriptionQueues() {
        return new SubscriptionQueues(namesakes, destinations);
    }

    Namesakes namesakes() {
        return namesakes;
    }

    public Ownership ownership() {
        return ownership;
    }

    /** Creates this shard's part of a durable subscription that main has defined, and its topic if necessary. */
    public void createSubscription(SubscriptionDefinition definition) {
        Destination topic = openTopicOf(definition);
        Subscription existing = definition.name().findIn(state);
        // a group that is already active gets all messages of a new partition, whatever its consumers' start rule
        boolean isNewPartition = existing == null && definition.state() == SubscriptionDefinition.State.ACTIVE;
        ConsumerRequest.GroupStart start =
                isNewPartition && definition.groupStart() == ConsumerRequest.GroupStart.POSITIONS
                        ? ConsumerRequest.GroupStart.EARLIEST
                        : definition.groupStart();
        if (definition.isGroup()) subscriptions.openGroup(topic, definition.terms(), existing, start);
        else if (existing != null && definition.fits(existing))
            subscriptions.selectorChanges().apply(existing, definition.terms());
        else subscriptions.create(topic, definition.terms(), "");
        if (topic.isPattern()) destinations.patternBecameDurable(topic);
    }

    private Destination openTopicOf(SubscriptionDefinition definition) {
        if (definition.isPattern()) {
            // an active subscription has been admitted, and must get its new partitions
            boolean isActive = definition.state() == SubscriptionDefinition.State.ACTIVE;
            String client =
                    isActive ? ArrangementLimit.NO_CLIENT : definition.terms().owner();
            return ownership.isSharded()
                    ? patterns.openAdmitted(definition.topic(), client, definition.user())
                    : patterns.open(definition.topic(), client, definition.user());
        }
        return destinations.openTopic(
                definition.topic(), definition.terms().isManaged() ? Lifetime.ON_DEMAND : Lifetime.BY_SETTINGS);
    }

    /** Throws SUBSCRIPTION_UNKNOWN if a durable subscription must first be created or replaced through main. */
    public void requireDefined(Client client, Destination topic, ConsumerRequest request) {
        if (!ownership.isSharded()) return;
        TopicSubscriptions.checkRequest(client, topic.kind(), request.terms());
        SubscriptionDefinition wanted = SubscriptionDefinition.of(client, request.source(), request.terms());
        SubscriptionDefinition defined = ownership.definition(wanted.name());
        if (defined == null && wanted.isOnlyOnMain(ownership.routes())) return;
        if (defined != null
                && defined.state() == SubscriptionDefinition.State.ACTIVE
                && defined.admits(wanted, request.source().widens())) {
            Subscription local = defined.name().findIn(state);
            defined.requireNoConflict(local, ownership.self());
            // a shard that has failed to follow the definition must not go by the consumer's selector instead
            if (!defined.terms().earlierSelectors().isEmpty() && (local == null || defined.fits(local)))
                createSubscription(defined);
            return;
        }
        throw new ProtocolException(
                ErrorCode.SUBSCRIPTION_UNKNOWN,
                "the durable " + wanted.name()
                        + " spans shards, and must be defined or unsubscribed through shard 'main' first");
    }

    public Holders holders() {
        return removal.holders();
    }

    MissingPartitions missingPartitions() {
        return missingPartitions;
    }

    public QueueReporter queueReporter() {
        return queueReporter;
    }

    public DestinationLookup lookup() {
        return lookup;
    }

    public PatternLifecycle patterns() {
        return patterns;
    }

    TemporaryDestinations temporaries() {
        return temporaries;
    }

    boolean isConsumed(Subscription subscription) {
        return feeds.feed(subscription).hasConsumers();
    }

    /** Opens a wildcard pattern without a subscription. */
    public Destination openPattern(String name) {
        return patterns.open(name, ArrangementLimit.NO_CLIENT, "");
    }
}

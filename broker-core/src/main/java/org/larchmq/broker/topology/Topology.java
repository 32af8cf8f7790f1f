package org.larchmq.broker.topology;

import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.delivery.Dispatcher;
import org.larchmq.broker.guard.SessionGuard;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;

/** What there is of destinations and subscriptions, as all sessions share it. Shard thread only. */
public final class Topology {
    private final Destinations destinations;
    private final TemporaryDestinations temporaries;
    private final DestinationRemoval removal;
    private final TopicSubscriptions subscriptions;
    private final PatternLifecycle patterns;
    private final Dispatcher dispatcher;
    private final ShardState state;

    public Topology(
            BrokerSettings settings,
            ShardState state,
            Destinations destinations,
            DestinationRemoval removal,
            TopicSubscriptions subscriptions,
            PatternLifecycle patterns,
            Dispatcher dispatcher) {
        this.destinations = destinations;
        this.temporaries = new TemporaryDestinations(settings.limits(), state, destinations, removal.holders());
        this.removal = removal;
        this.subscriptions = subscriptions;
        this.patterns = patterns;
        this.dispatcher = dispatcher;
        this.state = state;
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

    public Holders holders() {
        return removal.holders();
    }

    PatternLifecycle patterns() {
        return patterns;
    }

    TemporaryDestinations temporaries() {
        return temporaries;
    }

    boolean isConsumed(Subscription subscription) {
        return dispatcher.feed(subscription).hasConsumers();
    }
}

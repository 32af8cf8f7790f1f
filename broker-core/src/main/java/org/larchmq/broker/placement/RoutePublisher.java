package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.door.OpenSession;
import org.larchmq.broker.door.Sessions;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.SessionRoutes;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.larchmq.store.io.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies placement changes to the open sessions: pushes routes, collects confirmations, and ends consumers that cannot go on. */
@NullMarked
final class RoutePublisher {
    private static final Logger LOG = LoggerFactory.getLogger(RoutePublisher.class);
    private static final int CONFIRM_SECONDS = 10;

    private final Sessions sessions;
    private final Ownership ownership;
    private final Clock clock;
    private final QueueDiscovery discovery;

    RoutePublisher(Sessions sessions, Ownership ownership, Clock clock, QueueDiscovery discovery) {
        this.discovery = discovery;
        this.sessions = sessions;
        this.ownership = ownership;
        this.clock = clock;
    }

    void routesChanged() {
        for (OpenSession session : sessions.all())
            routesOf(session).routesChanged(session.destinations().opened());
    }

    void publish(Routes routes) {
        for (OpenSession session : List.copyOf(sessions.all())) {
            SessionRoutes own = routesOf(session);
            if (own.follows()) {
                session.client().output().routes(routes);
                continue;
            }
            session.consumers().endWhere(ErrorCode.UNSUPPORTED, subscription -> {
                Destination source = subscription.destination();
                return own.isWhollyHere(routes, source.kind(), source.name())
                        ? Optional.empty()
                        : Optional.of(own.needsRouting(source.name()));
            });
        }
    }

    /** Ends consumers that attached between the check that a subscription is unused and its deletion. */
    void definitionChanged(SubscriptionName name) {
        SubscriptionDefinition definition = ownership.definition(name);
        if (definition == null || definition.state() != SubscriptionDefinition.State.DELETING) return;
        for (OpenSession session : List.copyOf(sessions.all())) {
            session.consumers()
                    .endWhere(
                            ErrorCode.SUBSCRIPTION_UNKNOWN,
                            subscription -> subscription.isDurable()
                                            && SubscriptionName.of(subscription).equals(name)
                                    ? Optional.of(name + " was deleted")
                                    : Optional.empty());
        }
    }

    /** Answers {@link ShardQuery.Kind#CONFIRMED}, and disconnects clients that are overdue. */
    void awaitConfirmations(ShardQuery query, Consumer<ShardReport> reply) {
        ownership.whenPublished(() -> reply.accept(
                ShardReport.ofObstacles(unconfirmed(ownership.routes().ruleFor(query.subject())))));
    }

    private List<String> unconfirmed(PlacementRule rule) {
        List<String> waiting = new ArrayList<>(discovery.obstacles(rule));
        for (OpenSession session : List.copyOf(sessions.all())) {
            SessionRoutes own = routesOf(session);
            if (!own.follows() || own.hasConfirmed(rule.version()) || !mustConfirm(session, rule)) continue;
            Client client = session.client();
            waiting.add(client.describe() + " has not confirmed the new routes");
            if (own.awaitedNanos(rule.version(), clock.nanoTime()) < TimeUnit.SECONDS.toNanos(CONFIRM_SECONDS))
                continue;
            String why = "it did not attach to the new shards of '" + rule.pattern() + "' within " + CONFIRM_SECONDS
                    + " s. Check that it can reach them";
            LOG.warn("LMQ280 {} is disconnected: {}", client, why);
            client.output().close(ErrorCode.STALE_ROUTE, "the client is disconnected: " + why);
        }
        return waiting;
    }

    /** Queues and durable subscriptions keep their messages for consumers that attach late. */
    private boolean mustConfirm(OpenSession session, PlacementRule rule) {
        Stream<Destination> subscribed =
                consumed(session).filter(Subscription::endsWithItsConsumers).map(Subscription::destination);
        return Stream.concat(subscribed, session.destinations().opened().stream())
                .anyMatch(destination ->
                        Partitions.givesSlots(ownership.self(), ownership.routes(), rule.pattern(), destination));
    }

    /** Describes the connected clients that do not follow routes and would lose a destination. */
    List<String> cutOffBy(Routes next) {
        List<String> cutOff = new ArrayList<>();
        for (OpenSession session : sessions.all()) {
            SessionRoutes own = routesOf(session);
            if (own.follows()) continue;
            Stream<Destination> read = consumed(session)
                    .map(Subscription::destination)
                    .filter(source -> !own.isWhollyHere(next, source.kind(), source.name()));
            Stream<Destination> written = session.destinations().opened().stream()
                    .filter(target -> staysHere(ownership.routes(), target) && !staysHere(next, target));
            Stream.concat(read, written)
                    .findFirst()
                    .ifPresent(lost -> cutOff.add("older " + session.client() + " ("
                            + session.client().product() + ") loses " + lost));
        }
        return ShardReport.abridge(cutOff, Function.identity());
    }

    private boolean staysHere(Routes routes, Destination destination) {
        return routes.route(destination.name()).finalOwners().equals(List.of(ownership.self()));
    }

    private static Stream<Subscription> consumed(OpenSession session) {
        return session.consumers().all().stream()
                .filter(consumer -> !consumer.isClosed())
                .map(consumer -> consumer.feed().subscription());
    }

    private static SessionRoutes routesOf(OpenSession session) {
        return session.destinations().routes();
    }
}

package org.larchmq.broker.placement;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Wildcards;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;

/** A partition is this shard's part of a queue or durable subscription. */
@NullMarked
final class Partitions {
    private static final String UNDECIDED = "\0";

    private Partitions() {}

    /** Names a partition alike on all shards. */
    static String key(Subscription subscription) {
        return subscription.destination().isTopic()
                ? SubscriptionName.of(subscription).key()
                : subscription.destination().name();
    }

    /** Stands for all subscriptions of a topic with undecided messages, future ones included. Unlike any {@link #key}. */
    static String undecidedKey(Destination topic) {
        return UNDECIDED + topic.name();
    }

    static boolean isUndecidedKey(String key) {
        return key.startsWith(UNDECIDED);
    }

    static String describe(Subscription subscription) {
        Destination destination = subscription.destination();
        return destination.isTopic()
                ? SubscriptionName.of(subscription) + " of " + destination
                : destination.toString();
    }

    /** A cheap test that rules out most destinations. */
    static boolean mayAffect(String pattern, Destination destination) {
        if (destination.isTraceTopic() || destination.isGroupTopic()) return false;
        return RulePatterns.covers(pattern, destination.name())
                || (destination.isTopic() && Wildcards.isPattern(destination.name()));
    }

    /** Returns the moves by which the change of one rule affects a destination. */
    static List<Route.Move> moves(Routes routes, String pattern, Destination destination) {
        if (!mayAffect(pattern, destination)) return List.of();
        List<Route> sources = destination.isPattern()
                ? routes.sources(DestinationKind.TOPIC, destination.name())
                : List.of(routes.route(destination.name()));
        return sources.stream()
                .filter(route -> route.rule().pattern().equals(pattern))
                .flatMap(route -> route.moves().stream())
                .toList();
    }

    static boolean givesSlots(String shard, Routes routes, String pattern, Destination destination) {
        return mayAffect(pattern, destination)
                && moves(routes, pattern, destination).stream()
                        .anyMatch(move -> move.from().equals(shard));
    }

    /** Dead-letter queues have no order across shards, and often no consumer that would drain them. */
    static boolean keepsOrder(DestinationPolicy policy, Destination destination) {
        return policy.of(destination, DestinationSettings.ORDERING) == DestinationSettings.Ordering.KEY
                && !policy.isDeadLetterQueue(destination);
    }
}

package org.larchmq.broker.placement;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.delivery.Pauses;
import org.larchmq.broker.journal.PlacementEntry.PartitionsReleased;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ReleasedPartitions;
import org.larchmq.broker.state.Subscription;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.PlacementRule.Phase;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;

/**
 * The new owner's side of a release: holds back a partition until each shard that gave it slots has reported it drained.
 * It asks those shards directly, so a release does not need main.
 */
@NullMarked
final class PartitionHolds {
    private static final int IDS_PER_ENTRY = 1_000;

    private final Foundation core;
    private final ReleasedPartitions released;
    private final Ownership ownership;
    private final DestinationPolicy policy;
    private final ShardQueries queries;
    private final Pauses pauses;
    private final Map<Seal, IncomingChange> changes = new LinkedHashMap<>();
    private Routes routes;

    PartitionHolds(
            Foundation core, Ownership ownership, DestinationPolicy policy, ShardQueries queries, Pauses pauses) {
        this.core = core;
        this.released = core.state().released();
        this.ownership = ownership;
        this.policy = policy;
        this.queries = queries;
        this.pauses = pauses;
        this.routes = ownership.holdingRoutes();
    }

    boolean isHeld(Subscription subscription) {
        if (changes.isEmpty()) return false;
        for (IncomingChange change : changes.values()) {
            if (change.concerns(subscription) && !change.isDrained(subscription))
                return Partitions.keepsOrder(policy, subscription.destination());
        }
        return false;
    }

    /** Returns the selectors whose consumers may read a held queue. One rule covers a queue, so one change holds it. */
    Set<String> releasedSelectors(Subscription queue, Set<String> selectors) {
        if (queue.destination().isTopic()) return Set.of(); // the old owners search only queues
        for (IncomingChange change : changes.values())
            if (change.concerns(queue) && change.giversOf(queue).stream().noneMatch(this::hasLateBatchFor))
                return change.selectorsOf(queue).among(selectors);
        return Set.of();
    }

    /** Until the last batch of a stopped move has arrived, its receiver cannot report it as backlog. */
    private boolean hasLateBatchFor(String giver) {
        return ownership.move() == null && core.state().moves().isSendingTo(giver);
    }

    int count() {
        return changes.isEmpty()
                ? 0
                : (int) subscriptions(RulePatterns.ALL).filter(this::isHeld).count();
    }

    private Stream<Subscription> subscriptions(String pattern) {
        return core.state().destinations().stream()
                .filter(destination -> Partitions.mayAffect(pattern, destination))
                .flatMap(destination -> destination.subscriptions().stream());
    }

    void routesChanged() {
        routes = ownership.holdingRoutes();
        Set<Seal> running = new HashSet<>();
        for (PlacementRule rule : routes.rules()) {
            if (rule.phase() != Phase.RELEASING || !rule.route().takers().contains(ownership.self())) continue;
            if (ownership.movesMessages(rule)) continue;
            running.add(Seal.of(rule));
            IncomingChange change = new IncomingChange(rule);
            if (changes.putIfAbsent(Seal.of(rule), change) == null)
                giversIn(rule.route().moves()).forEach(giver -> change.poll(giver, 0));
        }
        if (changes.keySet().retainAll(running)) pauses.settingsChanged();
    }

    /** Drops the durable records of finished changes. */
    void forgetFinished() {
        for (long fence : released.fences())
            if (changes.keySet().stream().noneMatch(seal -> seal.fence() == fence)) log(fence, List.of());
    }

    /** A full disk is harmless here: without the entry, the next leader asks the old owners again. */
    private void log(long fence, List<Integer> subscriptionIds) {
        Retries.attempt(() -> core.journal().append(new PartitionsReleased(fence, subscriptionIds)));
    }

    private List<String> giversIn(Collection<Route.Move> moves) {
        return moves.stream()
                .filter(move -> move.to().equals(ownership.self()))
                .map(Route.Move::from)
                .distinct()
                .toList();
    }

    private final class IncomingChange {
        final PlacementRule rule;
        final Map<Destination, List<String>> givers = new WeakHashMap<>();

        /** The keys of the partitions that each old owner has not drained; absent until it has answered. */
        final Map<String, Set<String>> pendingByGiver = new HashMap<>();

        final Map<Subscription, SelectorReleases> selectors = new HashMap<>();

        IncomingChange(PlacementRule rule) {
            this.rule = rule;
        }

        boolean concerns(Subscription subscription) {
            return subscription.isDurable()
                    && Partitions.mayAffect(rule.pattern(), subscription.destination())
                    && !giversOf(subscription).isEmpty()
                    && !released.contains(rule.fence(), subscription);
        }

        List<String> giversOf(Subscription subscription) {
            return givers.computeIfAbsent(
                    subscription.destination(),
                    destination -> giversIn(Partitions.moves(routes, rule.pattern(), destination)));
        }

        SelectorReleases selectorsOf(Subscription queue) {
            return selectors.computeIfAbsent(
                    queue,
                    absent -> new SelectorReleases(
                            core.cycle(),
                            queries,
                            pauses,
                            queue.destination(),
                            giversOf(queue),
                            () -> changes.containsKey(Seal.of(rule)) && isHeld(queue)));
        }

        boolean isDrained(Subscription subscription) {
            for (String giver : giversOf(subscription)) {
                Set<String> pending = pendingByGiver.get(giver);
                if (pending == null || pending.contains(Partitions.key(subscription))) return false;
                if (mayGetUndecided(subscription.destination(), pending)) return false;
            }
            return true;
        }

        /** The old owner may not have listed a new subscription yet. A wildcard waits for all topics of the rule. */
        boolean mayGetUndecided(Destination source, Set<String> pending) {
            if (source.isPattern()) return pending.stream().anyMatch(Partitions::isUndecidedKey);
            return source.isTopic() && pending.contains(Partitions.undecidedKey(source));
        }

        /** The log names only the fence, so a wildcard's release under one rule must not count for another one sealed with it. */
        boolean sharesFence(Subscription subscription) {
            Destination topic = subscription.destination();
            return topic.isPattern()
                    && routes.sources(topic.kind(), topic.name()).stream()
                            .map(Route::rule)
                            .anyMatch(other -> other.isChanging()
                                    && other.fence() == rule.fence()
                                    && !other.pattern().equals(rule.pattern()));
        }

        void poll(String giver, long delayMillis) {
            if (hasLateBatchFor(giver)) {
                core.cycle().runLater(Retries.MAX_DELAY_MILLIS, () -> poll(giver, delayMillis));
                return;
            }
            queries.ask(List.of(giver), new ShardQuery(ShardQuery.Kind.BACKLOG, rule.pattern()), report -> {
                if (!changes.containsKey(Seal.of(rule))) return;
                if (report.isComplete()) update(giver, new HashSet<>(report.items()));
                if (report.isClear()) return;
                long nextMillis = Retries.nextDelayMillis(delayMillis, report);
                core.cycle().runLater(nextMillis, () -> poll(giver, nextMillis));
            });
        }

        /** A drained partition stays drained, even if the old owner's next leader lists it again. */
        void update(String giver, Set<String> pending) {
            Set<String> known = pendingByGiver.putIfAbsent(giver, pending);
            if (known != null && known.stream().anyMatch(Partitions::isUndecidedKey)) {
                // only while messages are undecided can a new subscription get a backlog from before the seal
                pending.stream().filter(key -> !Partitions.isUndecidedKey(key)).forEach(known::add);
            }
            if (known != null && !known.retainAll(pending)) return;
            List<Integer> ids = subscriptions(rule.pattern())
                    .filter(subscription ->
                            concerns(subscription) && isDrained(subscription) && !sharesFence(subscription))
                    .map(Subscription::id)
                    .toList();
            for (int from = 0; from < ids.size(); from += IDS_PER_ENTRY)
                log(rule.fence(), ids.subList(from, Math.min(ids.size(), from + IDS_PER_ENTRY)));
            pauses.settingsChanged();
        }
    }
}

package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.broker.topology.TopicSubscriptions;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.FormerOwners;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.SlotTable;
import org.larchmq.routing.Slots;

/**
 * The placement commands. Those that change something run on main. A rejection is a {@link ProtocolException}, or an
 * {@link IllegalArgumentException} for invalid input.
 */
@NullMarked
public final class PlacementAdmin {
    private static final long PRUNE_MILLIS = 5_000;
    private static final long WAIT_MILLIS = 5_000;
    private static final long POLL_MILLIS = 20;

    private final CommitCycle cycle;
    private final Sharding sharding;
    private final Ownership ownership;
    private final TopicSubscriptions subscriptions;
    private final ShardQueries queries;
    private final ChangeCoordinator coordinator;
    private final RoutePublisher publisher;
    private final PartitionHolds holds;

    PlacementAdmin(
            CommitCycle cycle,
            Sharding sharding,
            Topology topology,
            ShardQueries queries,
            ChangeCoordinator coordinator,
            RoutePublisher publisher,
            PartitionHolds holds) {
        this.cycle = cycle;
        this.sharding = sharding;
        this.ownership = topology.ownership();
        this.subscriptions = topology.subscriptions();
        this.queries = queries;
        this.coordinator = coordinator;
        this.publisher = publisher;
        this.holds = holds;
    }

    public Routes routes() {
        return ownership.published();
    }

    /** The queues and durable subscriptions that this shard holds back. */
    public int heldPartitions() {
        return holds.count();
    }

    /** Says what the change of the rule for a name or pattern waits for; nothing if it is stable. */
    public CompletableFuture<List<String>> progress(String pattern) {
        CompletableFuture<List<String>> result = new CompletableFuture<>();
        PlacementRule rule = ownership.routes().ruleFor(pattern);
        coordinator.checkPhase(
                rule,
                report -> result.complete(
                        report.isClear() && rule.isChanging()
                                ? List.of("shard 'main' has yet to record the next phase")
                                : report.obstacles()));
        return result;
    }

    /** Places a pattern. {@code by} may be null for one shard, or to keep the rule's own; {@code force} cuts off older clients. */
    public CompletableFuture<PlacementResult> set(
            String pattern, List<String> shards, SlotTable.@Nullable By by, boolean force, boolean dryRun) {
        return execute(dryRun, command -> {
            List<PlacementRule> rules = planner().set(pattern, shards, by);
            command.describe(
                    "'" + pattern + "'",
                    "placed on "
                            + ownership.routes().with(rules).ruleFor(pattern).to());
            command.start(rules, force, rule -> rule.pattern().equals(pattern));
        });
    }

    /** Removes a rule, which moves its destinations to where the enclosing rule places them. */
    public CompletableFuture<PlacementResult> unset(String pattern, boolean force, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("The rule '" + pattern + "'", "removed");
            command.start(
                    planner().unset(pattern), force, rule -> rule.pattern().equals(pattern));
        });
    }

    /** Takes all slots from a shard. */
    public CompletableFuture<PlacementResult> drain(String shard, boolean force, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("Shard '" + shard + "'", "drained");
            command.start(
                    planner().drain(shard), force, rule -> rule.from().shards().contains(shard));
        });
    }

    /** Abandons a change that has not switched yet. */
    public CompletableFuture<PlacementResult> cancel(String pattern, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("The change of '" + pattern + "'", "cancelled");
            command.writeAndFinish(List.of(planner().cancel(pattern)));
        });
    }

    /** Ends a change without waiting for the old owners, at the cost of the order within moved groups. */
    public CompletableFuture<PlacementResult> release(String pattern, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("'" + pattern + "'", "released");
            command.details.add("newer messages of moved groups may overtake those on their previous shards");
            command.writeAndFinish(List.of(planner().release(pattern)));
        });
    }

    /** Stops reading the former owners of a rule, unless they still have messages. */
    public CompletableFuture<PlacementResult> prune(String pattern, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("'" + pattern + "'", "pruned");
            List<PlacementRule> rules = planner().prunable(pattern);
            List<String> shards = rules.stream()
                    .flatMap(rule -> rule.former().shards().stream())
                    .distinct()
                    .toList();
            List<PlacementRule> pruned = rules.stream()
                    .map(rule -> rule.withFormer(FormerOwners.NONE))
                    .toList();
            command.details.add("former owners: " + (shards.isEmpty() ? "none" : String.join(", ", shards)));
            command.ask(shards, new ShardQuery(ShardQuery.Kind.LEFTOVERS, "", pruned), report -> {
                report.requireClear(ErrorCode.ILLEGAL_STATE, "pruning '" + pattern + "' could strand messages");
                if (!rules.equals(planner().prunable(pattern))) throw changedMeanwhile();
                command.writeAndFinish(pruned);
            });
        });
    }

    /** Removes a drained shard, unless it still has messages or transactions. */
    public CompletableFuture<PlacementResult> removeShard(String shard, boolean dryRun) {
        return removeShard(shard, false, dryRun);
    }

    /** With {@code force} it also removes an unreachable shard whose drain has been started, and abandons its data. */
    public CompletableFuture<PlacementResult> removeShard(String shard, boolean force, boolean dryRun) {
        return execute(dryRun, command -> checkAndRemove(command, shard, force, dryRun, false));
    }

    /** Runs twice for a reachable shard: its clients must learn that it has no partitions before it disconnects them. */
    private void checkAndRemove(Command command, String shard, boolean force, boolean dryRun, boolean isPruned) {
        command.describe("Shard '" + shard + "'", "removed");
        if (shard.equals(Routes.MAIN))
            throw ChangePlanner.refusal("shard 'main' holds the metadata; it can be drained, but not removed");
        planner().requireShard(shard);
        List<String> owned = planner().ownedBy(shard).stream()
                .map(rule -> "'" + rule.pattern() + "'")
                .toList();
        ShardReport.ofObstacles(owned)
                .requireClear(
                        ErrorCode.ILLEGAL_STATE,
                        "run 'larchmq shard drain " + shard + "' first; these rules use the shard");
        List<PlacementRule> rules = rulesNaming(shard);
        command.ask(List.of(shard), new ShardQuery(ShardQuery.Kind.LEFTOVERS, shard), report -> {
            if (force
                    && !report.isComplete()
                    && sharding.directory().leader(shard).isEmpty()) {
                command.details.add("the shard is unreachable, and any messages on it are abandoned");
            } else {
                report.requireClear(ErrorCode.ILLEGAL_STATE, "removing shard '" + shard + "' could lose data");
                rules.stream()
                        .filter(rule -> rule.from().shards().contains(shard))
                        .forEach(ChangePlanner::requireStable);
            }
            if (!rules.equals(rulesNaming(shard))) throw changedMeanwhile();
            if (!dryRun && !isPruned && report.isComplete()) {
                dropFormerOwner(shard, rules);
                Runnable again = () -> checkAndRemove(command, shard, force, false, true);
                sharding.registry()
                        .awaitVersion(
                                sharding.metadata().version(),
                                List.of(shard),
                                PRUNE_MILLIS,
                                missing -> command.run(again));
                return;
            }
            if (!dryRun) remove(shard, rules);
            command.finish();
        });
    }

    private List<PlacementRule> rulesNaming(String shard) {
        return ownership.routes().rules().stream()
                .filter(rule -> Stream.of(
                                rule.from().shards(),
                                rule.to().shards(),
                                rule.former().shards())
                        .anyMatch(shards -> shards.contains(shard)))
                .toList();
    }

    private void dropFormerOwner(String shard, List<PlacementRule> rules) {
        coordinator.write(rules.stream()
                .map(rule -> rule.withFormer(rule.former().without(List.of(shard))))
                .toList());
    }

    private void remove(String shard, List<PlacementRule> rules) {
        dropFormerOwner(shard, rules);
        sharding.registry().remove(shard);
        if (!ownership.isSharded()) ownership.update().removeAll().write();
    }

    private static ProtocolException changedMeanwhile() {
        return ChangePlanner.refusal("the placement has changed during the check; try again");
    }

    private ChangePlanner planner() {
        return new ChangePlanner(ownership.routes(), ownership.nextVersion());
    }

    private CompletableFuture<PlacementResult> execute(boolean dryRun, Consumer<Command> body) {
        Command command = new Command(dryRun);
        command.run(() -> {
            sharding.metadata().checkChangeable();
            body.accept(command);
        });
        return command.result;
    }

    private static List<String> describeMoves(PlacementRule rule) {
        SlotTable from = rule.from();
        SlotTable to = rule.to();
        if (from.by() != to.by() && from.shards().size() > 1 && to.shards().size() > 1)
            return List.of("'" + rule.pattern() + "' changes from " + from + " to " + to);
        return rule.route().moves().stream()
                .map(move -> "'%s': %d of %d slots move from %s to %s"
                        .formatted(
                                rule.pattern(),
                                IntStream.range(0, Slots.COUNT)
                                        .filter(slot -> move.equals(new Route.Move(from.owner(slot), to.owner(slot))))
                                        .count(),
                                Slots.COUNT,
                                move.from(),
                                move.to()))
                .toList();
    }

    /** One command on its way through several turns of the event loop. */
    private final class Command {
        final CompletableFuture<PlacementResult> result = new CompletableFuture<>();
        final List<String> details = new ArrayList<>();
        final boolean dryRun;
        String subject = "";
        String outcome = "";

        Command(boolean dryRun) {
            this.dryRun = dryRun;
        }

        void describe(String newSubject, String newOutcome) {
            subject = newSubject;
            outcome = newOutcome;
        }

        void start(List<PlacementRule> rules, boolean force, Predicate<PlacementRule> isAwaited) {
            planner()
                    .checkWildcards(
                            rules,
                            Stream.concat(
                                    ownership.definitions().stream(),
                                    subscriptions.durable().stream().map(SubscriptionDefinition::of)));
            List<String> cutOff = publisher.cutOffBy(ownership.routes().with(rules));
            if (!cutOff.isEmpty() && !force && !dryRun)
                throw ChangePlanner.refusal(
                        "the change would cut off clients that cannot reach other shards; upgrade them, or use --force: "
                                + String.join("; ", cutOff));
            rules.forEach(rule -> details.addAll(describeMoves(rule)));
            details.addAll(cutOff);
            details.addAll(coordinator.describeNewQueues(rules));
            if (dryRun) {
                forecast(rules);
                return;
            }
            coordinator.write(rules);
            awaitStable(
                    ownership.routes().rules().stream()
                            .filter(PlacementRule::isChanging)
                            .filter(isAwaited)
                            .toList(),
                    WAIT_MILLIS);
        }

        private void forecast(List<PlacementRule> rules) {
            List<String> involved = rules.stream()
                    .flatMap(rule -> rule.route().moves().stream())
                    .flatMap(move -> Stream.of(move.from(), move.to()))
                    .toList();
            ask(involved, new ShardQuery(ShardQuery.Kind.BACKLOG, "", rules), report -> {
                details.addAll(report.obstacles());
                finish();
            });
        }

        private void awaitStable(List<PlacementRule> started, long leftMillis) {
            List<PlacementRule> changing = new ArrayList<>();
            for (PlacementRule rule : started) {
                PlacementRule now = ownership.routes().ruleFor(rule.pattern());
                if (!now.to().equals(rule.to()))
                    throw ChangePlanner.refusal(
                            "another command has cancelled or replaced the change of '" + rule.pattern() + "'");
                if (now.isChanging()) changing.add(now);
            }
            if (changing.isEmpty()) finish();
            else if (leftMillis > 0)
                cycle.runLater(POLL_MILLIS, () -> run(() -> awaitStable(changing, leftMillis - POLL_MILLIS)));
            else
                coordinator.checkPhase(changing.get(0), report -> {
                    details.addAll(report.obstacles());
                    complete(" is being ", false);
                });
        }

        void writeAndFinish(List<PlacementRule> rules) {
            if (!dryRun) coordinator.write(rules);
            finish();
        }

        /** Waits until all shards have the change, and names those that do not. */
        void finish() {
            if (dryRun) {
                complete(" would be ", true);
                return;
            }
            ask(ownership.routes().shardNames(), new ShardQuery(ShardQuery.Kind.APPLIED, ""), report -> {
                details.addAll(report.obstacles());
                complete(" is ", true);
            });
        }

        private void complete(String verb, boolean isDone) {
            result.complete(new PlacementResult(subject + verb + outcome + ".", isDone, details));
        }

        void ask(List<String> shards, ShardQuery query, Consumer<ShardReport> step) {
            queries.ask(shards, query, report -> run(() -> step.accept(report)));
        }

        void run(Runnable step) {
            try {
                Retries.attempt(step)
                        .ifPresent(refusal ->
                                result.completeExceptionally(new ProtocolException(refusal.code(), refusal.why())));
            } catch (IllegalArgumentException e) {
                result.completeExceptionally(e);
            }
        }
    }
}

package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.CommitCycle;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.ownership.ForwardingPlacement;
import org.larchmq.broker.ownership.MoveOrder;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SingleShardQueues;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.sharding.ShardDirectory;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.broker.topology.TopicSubscriptions;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.FormerOwners;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;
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
    private static final long LAST_BATCH_MILLIS = 2_000;

    private final CommitCycle cycle;
    private final Sharding sharding;
    private final DestinationPolicy policy;
    private final Ownership ownership;
    private final TopicSubscriptions subscriptions;
    private final ShardQueries queries;
    private final ChangeCoordinator coordinator;
    private final MoveCoordinator moves;
    private final RoutePublisher publisher;
    private final PartitionHolds holds;
    private final SingleShardQueues singleShardQueues;
    private final ForwardingPlacement forwarding;

    PlacementAdmin(
            Rooms rooms,
            Sharding sharding,
            ShardQueries queries,
            ChangeCoordinator coordinator,
            MoveCoordinator moves,
            RoutePublisher publisher,
            PartitionHolds holds) {
        this.cycle = rooms.shard().cycle();
        this.moves = moves;
        this.policy = rooms.settings().policy();
        this.sharding = sharding;
        this.ownership = rooms.topology().ownership();
        this.subscriptions = rooms.topology().subscriptions();
        this.queries = queries;
        this.coordinator = coordinator;
        this.publisher = publisher;
        this.holds = holds;
        this.singleShardQueues = new SingleShardQueues(rooms.settings().policy());
        this.forwarding = new ForwardingPlacement(rooms.settings().policy());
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
                                : withRemedy(rule, report)));
        return result;
    }

    private static List<String> withTimerRemedy(ShardReport report) {
        if (!TimerPlacement.isReportedIn(report)) return report.obstacles();
        return report.withRemedies(List.of("the change waits for these timers. To go on without them, repeat its"
                        + " command with --force"))
                .obstacles();
    }

    private List<String> withRemedy(PlacementRule rule, ShardReport report) {
        List<String> lines = new ArrayList<>(withTimerRemedy(report));
        if (rule.phase() == PlacementRule.Phase.RELEASING
                && report.isComplete()
                && !report.isClear()
                && ownership.move() == null)
            lines.add("to take the backlog along instead, repeat the command with --move");
        return lines;
    }

    /** Places a pattern. {@code by} may be null for one shard, or to keep the rule's own; {@code force} cuts off older clients, and lets a move drop messages. */
    public CompletableFuture<PlacementResult> set(
            String pattern, List<String> shards, SlotTable.@Nullable By by, boolean force, boolean dryRun) {
        return set(pattern, shards, by, force, OptionalInt.empty(), dryRun);
    }

    /** With a {@code moveRate}, the stored messages move too: so many per second and shard, or with 0 as fast as possible. */
    public CompletableFuture<PlacementResult> set(
            String pattern,
            List<String> shards,
            SlotTable.@Nullable By by,
            boolean force,
            OptionalInt moveRate,
            boolean dryRun) {
        return execute(dryRun, command -> {
            List<PlacementRule> rules = planChange(moveRate, planner -> planner.set(pattern, shards, by));
            command.describe(
                    "'" + pattern + "'",
                    "placed on "
                            + moves.intendedRoutes()
                                    .with(rules)
                                    .ruleFor(pattern)
                                    .to());
            command.start(pattern, rules, force, moveRate);
        });
    }

    /** Removes a rule, which moves its destinations to where the enclosing rule places them. */
    public CompletableFuture<PlacementResult> unset(String pattern, boolean force, boolean dryRun) {
        return unset(pattern, force, OptionalInt.empty(), dryRun);
    }

    /** Removes a rule; {@code moveRate} is as for {@code set}. */
    public CompletableFuture<PlacementResult> unset(
            String pattern, boolean force, OptionalInt moveRate, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("The rule '" + pattern + "'", "removed");
            command.start(pattern, planChange(moveRate, planner -> planner.unset(pattern)), force, moveRate);
        });
    }

    /** Takes all slots from a shard. */
    public CompletableFuture<PlacementResult> drain(String shard, boolean force, boolean dryRun) {
        return drain(shard, force, OptionalInt.empty(), dryRun);
    }

    /** Takes all slots from a shard; {@code moveRate} is as for {@code set}. */
    public CompletableFuture<PlacementResult> drain(String shard, boolean force, OptionalInt moveRate, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("Shard '" + shard + "'", "drained");
            command.drained = shard;
            command.start(
                    RulePatterns.ALL,
                    planChange(moveRate, planner -> planner.drain(shard, this::isReachable)),
                    force,
                    moveRate);
        });
    }

    /** Says what the cluster's move is doing. The result is done if there is none. */
    public CompletableFuture<PlacementResult> moveProgress() {
        MoveOrder order = ownership.move();
        if (order == null)
            return CompletableFuture.completedFuture(new PlacementResult("No messages are moving.", true, List.of()));
        CompletableFuture<PlacementResult> result = new CompletableFuture<>();
        moves.check(
                order,
                report -> result.complete(new PlacementResult(
                        "The messages of " + order.subject() + " are moving.", false, withTimerRemedy(report))));
        return result;
    }

    /** Leaves the slots and the remaining messages where they are. */
    public CompletableFuture<PlacementResult> stopMove(boolean dryRun) {
        return execute(dryRun, command -> {
            MoveOrder order = ownership.move();
            if (order == null) throw ChangePlanner.refusal("no messages are moving; see 'larchmq placement list'");
            command.describe("The move of " + order.subject(), "stopped");
            order.changing(ownership.routes()).stream()
                    .filter(PlacementRule::awaitsSwitch)
                    .forEach(
                            rule -> command.details.add(
                                    "'" + rule.pattern() + "' stays on " + rule.from()
                                            + ", and its messages there are delivered after"
                                            + " those that have moved, but a seek replays both side by side; repeat the command of the move to resume it"));
            if (!dryRun) moves.stop(order);
            command.finish();
        });
    }

    /** Abandons a change that has not switched yet. */
    public CompletableFuture<PlacementResult> cancel(String pattern, boolean dryRun) {
        return execute(dryRun, command -> {
            command.describe("The change of '" + pattern + "'", "cancelled");
            moves.requireNone();
            command.writeAndFinish(List.of(planner().cancel(pattern, this::isReachable)));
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
            moves.requireNone();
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
                report.requireClear(
                        ErrorCode.ILLEGAL_STATE,
                        "pruning '" + pattern + "' could strand messages",
                        outageRemedy(shards)
                                .orElse("consume or delete the messages on the former owners, or move them by"
                                        + " repeating 'larchmq placement set' with --move"));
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
        moves.requireNone();
        List<String> owned = planner().ownedBy(shard).stream()
                .map(rule -> "'" + rule.pattern() + "'")
                .toList();
        ShardReport.ofObstacles(owned)
                .requireClear(
                        ErrorCode.ILLEGAL_STATE,
                        "these rules use the shard",
                        // a drain does not end while the shard is down
                        "run 'larchmq shard drain " + shard + (force && !isReachable(shard) ? " --no-wait" : "")
                                + "' first, and then repeat this command");
        List<PlacementRule> rules = rulesNaming(shard);
        command.ask(List.of(shard), new ShardQuery(ShardQuery.Kind.LEFTOVERS, shard), report -> {
            if (force && !report.isComplete() && !isReachable(shard)) {
                command.details.add("the shard is unreachable, and any messages on it are abandoned");
            } else {
                report.requireClear(
                        ErrorCode.ILLEGAL_STATE,
                        "removing shard '" + shard + "' could lose data",
                        outageRemedy(List.of(shard))
                                .orElse("resolve that, and repeat the command; " + moveRemedy(shard)));
                rules.stream()
                        .filter(rule -> rule.from().shards().contains(shard))
                        .forEach(planner()::requireStable);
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

    private boolean isReachable(String shard) {
        return sharding.directory().isReachable(shard);
    }

    /** Empty if all of these shards are reachable. */
    private Optional<String> outageRemedy(List<String> asked) {
        return ownership.routes().shardNames().stream()
                .filter(shard -> asked.contains(shard) && !isReachable(shard))
                .map(ShardDirectory::remedyForUnreachable)
                .reduce((one, other) -> one + "; " + other);
    }

    private static String moveRemedy(String shard) {
        return "'larchmq shard drain " + shard + " --move' moves any stored messages";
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

    /** A running move takes precedence over the planner's refusals, whose remedies do not work during it. */
    private List<PlacementRule> planChange(OptionalInt moveRate, Function<ChangePlanner, List<PlacementRule>> change) {
        try {
            return change.apply(moveRate.isPresent() ? intended().forMove() : intended());
        } catch (ProtocolException e) {
            moves.requireNone();
            throw e;
        }
    }

    private ChangePlanner intended() {
        return new ChangePlanner(moves.intendedRoutes(), ownership.nextVersion());
    }

    private CompletableFuture<PlacementResult> execute(boolean dryRun, Consumer<Command> body) {
        Command command = new Command(dryRun, body);
        command.run(command::plan);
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
        /** The shard that the command drains, or empty. */
        String drained = "";

        private final Consumer<Command> body;

        /** What the shards have said about the move, which is planned again once they have answered. */
        private final Map<ShardQuery, ShardReport> checks = new HashMap<>();

        private @Nullable ShardReport timers;

        /** The changes that a command with force repeats, and that timers may be holding up. */
        private List<PlacementRule> forcedAgain = List.of();

        Command(boolean dryRun, Consumer<Command> body) {
            this.dryRun = dryRun;
            this.body = body;
        }

        void plan() {
            sharding.metadata().checkChangeable();
            details.clear();
            body.accept(this);
        }

        void describe(String newSubject, String newOutcome) {
            subject = newSubject;
            outcome = newOutcome;
        }

        void start(String pattern, List<PlacementRule> rules, boolean force, OptionalInt moveRate) {
            boolean isReversing = !moves.intendedRoutes().hasSameContent(ownership.routes());
            if (!rules.isEmpty() || (isReversing && moveRate.isEmpty())) moves.requireNone();
            intended()
                    .checkWildcards(
                            rules,
                            Stream.concat(
                                    ownership.definitions().stream(),
                                    subscriptions.durable().stream().map(SubscriptionDefinition::of)));
            singleShardQueues.checkPlacement(
                    moves.intendedRoutes(), rules, giver -> force || moveRate.isPresent() || !isReachable(giver));
            forwarding.checkPlacement(moves.intendedRoutes(), rules);
            List<String> cutOff = publisher.cutOffBy(ownership.routes().with(rules));
            if (!force && !dryRun)
                new ShardReport(true, cutOff, List.of())
                        .requireClear(
                                ErrorCode.ILLEGAL_STATE,
                                "the change would cut off clients that cannot reach other shards",
                                "upgrade them, or use --force");
            rules.forEach(rule -> details.addAll(describeMoves(rule)));
            details.addAll(cutOff);
            forcedAgain = changing(pattern)
                    .filter(rule -> force && rule.awaitsSwitch())
                    .toList();
            if (moveRate.isPresent()) {
                MoveCoordinator.Plan plan = moves.plan(pattern, drained, rules, moveRate.getAsInt());
                if (ownership.move() == null) checkAndStartMove(plan, force);
                else if (checkTimers(List.of(), force)) startMove(plan, force || ownership.isMoveForced());
                return;
            }
            if (!checkTimers(rules, force)) return;
            details.addAll(coordinator.describeNewQueues(rules));
            if (dryRun) {
                forecast(rules);
                return;
            }
            coordinator.write(
                    rules, ownership.update().leaveTimers(rules, force).leaveTimers(forcedAgain, true));
            awaitStable(changing(pattern).toList(), WAIT_MILLIS);
        }

        private Stream<PlacementRule> changing(String pattern) {
            return ownership.routes().rules().stream()
                    .filter(PlacementRule::isChanging)
                    .filter(rule -> drained.isEmpty()
                            ? rule.pattern().equals(pattern)
                            : rule.from().shards().contains(drained));
        }

        private void checkAndStartMove(MoveCoordinator.Plan plan, boolean force) {
            MoveOrder order = plan.order();
            ShardQuery query = new ShardQuery(ShardQuery.Kind.MOVE_CHECK, order.pattern(), order.reversed());
            List<String> asked = Stream.concat(
                            MoveForecast.shardsToAsk(order, ownership.routes()).stream(),
                            plan.rules().stream()
                                    .flatMap(rule -> rule.to().shards().stream())
                                    .filter(PlacementAdmin.this::isReachable))
                    .distinct()
                    .toList();
            ShardReport report = checks.get(query);
            if (report == null) {
                ask(asked, query, answer -> {
                    checks.put(query, answer);
                    plan();
                });
                return;
            }
            if (force && !dryRun && report.isComplete() && !report.isClear() && moves.waitsForStandby()) {
                // the last batch of a stopped move may be waiting for the standby
                ownership.update().forceMove(true).write();
                checks.clear();
                cycle.runLater(LAST_BATCH_MILLIS, () -> run(this::plan));
                return;
            }
            report.requireClear(
                    ErrorCode.ILLEGAL_STATE,
                    "the messages cannot move now",
                    "try again later, or without --move"
                            + outageRemedy(asked).map(more -> "; " + more).orElse(""));
            Routes next = ownership.routes().with(plan.rules());
            ShardReport losses = ShardReport.ofObstacles(Stream.of(next, next.with(order.repeated()))
                    .flatMap(routes -> MoveForecast.losses(report.items(), routes).stream())
                    .distinct()
                    .toList());
            if (!force && !dryRun)
                losses.requireClear(
                        ErrorCode.ILLEGAL_STATE,
                        "merged partitions would exceed a limit",
                        "raise it, or drop the excess with --force");
            details.addAll(losses.obstacles());
            ShardReport reordered = ShardReport.ofObstacles(MoveForecast.reorderedHistories(
                    report.items(), ownership.routes(), next.with(order.repeated()), policy));
            // the remedy sends all traffic through the former owner, which does not suit a shard that is being given up
            if (!force && !dryRun && drained.isEmpty())
                reordered.requireClear(
                        ErrorCode.ILLEGAL_STATE, "the move would reorder retained messages", "--force accepts that");
            details.addAll(reordered.obstacles());
            if (checkTimers(changedBy(plan), force)) startMove(plan, force);
        }

        /** Comes after the other checks, because its remedy overrides them too. Returns false if the command is planned again later. */
        private boolean checkTimers(List<PlacementRule> started, boolean force) {
            List<PlacementRule> rules = started.isEmpty() ? forcedAgain : started;
            if (rules.isEmpty()) return true;
            if (timers == null) {
                List<String> givers = rules.stream()
                        .flatMap(rule -> rule.route().givers().stream())
                        .filter(PlacementAdmin.this::isReachable)
                        .toList();
                ask(givers, TimerPlacement.query(rules), answer -> {
                    timers = answer;
                    plan();
                });
                return false;
            }
            // a shard that has not answered is asked again before the switch
            if (!TimerPlacement.isReportedIn(timers)) return true;
            if (!force && !dryRun)
                timers.requireClear(
                        ErrorCode.ILLEGAL_STATE,
                        "the change would separate timers from their cancels",
                        TimerPlacement.REMEDY);
            timers.obstacles()
                    .forEach(each ->
                            details.add(each + ", which a cancel can miss" + (force ? "" : "; that needs --force")));
            return true;
        }

        private static List<PlacementRule> changedBy(MoveCoordinator.Plan plan) {
            return Stream.concat(plan.rules().stream(), plan.order().repeated().stream())
                    .toList();
        }

        private void startMove(MoveCoordinator.Plan plan, boolean force) {
            MoveOrder order = plan.order();
            details.addAll(moves.warnings(plan, force));
            if (dryRun) {
                List<PlacementRule> rules = changedBy(plan);
                ask(order.sources(), new ShardQuery(ShardQuery.Kind.MOVABLE, order.pattern(), rules), report -> {
                    details.addAll(report.obstacles());
                    finish();
                });
                return;
            }
            coordinator.write(
                    plan.rules(),
                    ownership
                            .update()
                            .put(order)
                            .forceMove(force)
                            .leaveTimers(changedBy(plan), force)
                            .leaveTimers(forcedAgain, true));
            sharding.calls().whenDurable(() -> complete(" is being ", false));
        }

        private void finishDrain() {
            ask(List.of(drained), new ShardQuery(ShardQuery.Kind.LEFTOVERS, drained), report -> {
                if (report.isComplete() && !report.isClear()) {
                    outcome = "without slots, but not empty";
                    details.addAll(report.obstacles());
                    details.add(moveRemedy(drained));
                }
                finish();
            });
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
            if (changing.isEmpty() && !drained.isEmpty()) finishDrain();
            else if (changing.isEmpty()) finish();
            else if (leftMillis > 0)
                cycle.runLater(POLL_MILLIS, () -> run(() -> awaitStable(changing, leftMillis - POLL_MILLIS)));
            else
                coordinator.checkPhase(changing.get(0), report -> {
                    details.addAll(withRemedy(changing.get(0), report));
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

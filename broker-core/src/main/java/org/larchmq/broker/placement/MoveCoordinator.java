package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.ownership.MoveOrder;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.ownership.ShardQueries;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;
import org.larchmq.routing.SlotTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Plans, follows and ends the cluster's {@link MoveOrder}. Only main changes it. */
@NullMarked
final class MoveCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(MoveCoordinator.class);

    private final Foundation core;
    private final Sharding sharding;
    private final Ownership ownership;
    private final ShardQueries queries;
    private final ChangeCoordinator changes;
    private final StandbyBarrier standby;
    private boolean isPolling;

    MoveCoordinator(
            Foundation core,
            Sharding sharding,
            Ownership ownership,
            ShardQueries queries,
            ChangeCoordinator changes,
            StandbyBarrier standby) {
        this.standby = standby;
        this.core = core;
        this.sharding = sharding;
        this.ownership = ownership;
        this.queries = queries;
        this.changes = changes;
    }

    /** Other changes could take a shard away while messages are on their way to it. */
    void requireNone() {
        MoveOrder order = ownership.move();
        if (order != null)
            throw ChangePlanner.refusal("the messages of " + order.subject() + " are moving; wait for that with"
                    + " 'larchmq move show', or run 'larchmq move stop'");
    }

    boolean waitsForStandby() {
        return standby.isInEffect();
    }

    /** An order, and the rules that are written with it. */
    record Plan(MoveOrder order, List<PlacementRule> rules) {}

    /** The routes that the operator has asked for. They differ from the current ones while a change is reversed. */
    Routes intendedRoutes() {
        MoveOrder order = ownership.move();
        return order == null ? ownership.routes() : ownership.routes().with(order.repeated());
    }

    /** Plans a command with its new rules. Repeating the running command only changes the rate. */
    Plan plan(String pattern, String drained, List<PlacementRule> rules, int rate) {
        MoveOrder running = ownership.move();
        if (running != null
                && rules.isEmpty()
                && running.pattern().equals(pattern)
                && running.drained().equals(drained)) return new Plan(running.withRate(rate), rules);
        requireNone();
        core.journal().require(FeatureLevel.V3, "moving messages");
        sharding.registry().requireFeatureLevel("moving messages", FeatureLevel.V3);
        Routes next = ownership.routes().with(rules);
        List<PlacementRule> changing = next.rules().stream()
                .filter(rule -> rule.isChanging() && RulePatterns.covers(pattern, rule.pattern()))
                .toList();
        if (!changing.contains(next.ruleFor(pattern))) requireStable(next.ruleFor(pattern));
        List<PlacementRule> written = new ArrayList<>(rules);
        for (PlacementRule rule : changing) {
            if (!drained.isEmpty()
                    ? !rule.from().shards().contains(drained) && !rules.contains(rule)
                    : !rule.pattern().equals(pattern)) requireStable(rule);
            if (rule.phase() != PlacementRule.Phase.PREPARING) written.add(rewind(rule));
        }
        PlacementRule own = next.ruleFor(pattern);
        List<String> sources = drained.isEmpty()
                ? Stream.of(own.from().shards(), own.former().shards(), furtherSources(changing))
                        .flatMap(List::stream)
                        .distinct()
                        .toList()
                : List.of(drained);
        List<PlacementRule> reversed = changing.stream()
                .flatMap(rule -> ownership.routes().rule(rule.pattern()).stream())
                .filter(rule -> rule.phase() == PlacementRule.Phase.RELEASING)
                .toList();
        List<PlacementRule> repeated =
                reversed.stream().filter(changing::contains).toList();
        return new Plan(
                new MoveOrder(
                        ownership.nextVersion(),
                        pattern,
                        drained,
                        sources,
                        patterns(changing),
                        rate,
                        reversed,
                        repeated),
                written);
    }

    /** A command that moves no slot only collects messages, and bridged dead letters can be on a shard that never owned their origin. */
    private List<String> furtherSources(List<PlacementRule> changing) {
        if (changing.stream().anyMatch(rule -> !rule.route().moves().isEmpty())) return List.of();
        return ownership.routes().shardNames().stream()
                .filter(sharding.directory()::isReachable)
                .toList();
    }

    /** Messages can only be appended, so the newer ones of a change that has switched must first join the older ones. */
    private PlacementRule rewind(PlacementRule rule) {
        if (rule.awaitsSwitch()) return rule.restart(rule.to(), rule.intent(), ownership.nextVersion());
        if (!ownership.routes().shardNames().containsAll(rule.from().shards())) requireStable(rule);
        return rule.prepare(rule.pattern(), rule.from(), PlacementRule.Intent.UPDATE, ownership.nextVersion());
    }

    private void requireStable(PlacementRule rule) {
        new ChangePlanner(ownership.routes(), ownership.nextVersion()).requireStable(rule);
    }

    private static List<String> patterns(List<PlacementRule> rules) {
        return rules.stream().map(PlacementRule::pattern).toList();
    }

    /** Names what a move does besides moving, and what it cannot keep. */
    List<String> warnings(Plan plan, boolean force) {
        List<String> warnings = new ArrayList<>();
        if (force && standby.hasStandby())
            warnings.add(
                    "a forced move does not wait for the standby site, so a promotion before that has caught up can lose or duplicate moved messages of any age");
        for (PlacementRule rule : plan.order.repeated())
            warnings.add("'" + rule.pattern() + "' has already switched, so its newer messages first return to "
                    + rule.from() + ", to keep their order");
        Stream.concat(plan.order.changing(ownership.routes().with(plan.rules)).stream(), plan.order.repeated().stream())
                .filter(rule ->
                        rule.to().by() == SlotTable.By.KEY && rule.to().shards().size() > 1)
                .map(rule -> "'" + rule.pattern()
                        + "': a session's new messages without a JMSXGroupID can overtake its stored ones")
                .distinct()
                .forEach(warnings::add);
        lostTakers(plan.rules)
                .forEach(shard -> warnings.add("shard '" + shard + "' is unreachable, and the move waits for it"));
        warnings.add("moved messages get new RocketMQ offsets, so broadcasting and pull consumers read them again");
        return warnings;
    }

    private Stream<String> lostTakers(List<PlacementRule> rules) {
        return rules.stream()
                .flatMap(rule -> rule.route().takers().stream())
                .distinct()
                .filter(shard -> !sharding.directory().isReachable(shard));
    }

    private List<String> outageRemedies(List<PlacementRule> changing) {
        return lostTakers(changing)
                .map(
                        shard ->
                                "partly moved queues and subscriptions deliver nothing from their old shards until shard '"
                                        + shard
                                        + "' is back; to go on without it, run 'larchmq move stop' and then 'larchmq placement release'")
                .toList();
    }

    /** Leaves all slots where they are. */
    void stop(MoveOrder order) {
        changes.write(
                order.changing(ownership.routes()).stream()
                        .filter(PlacementRule::awaitsSwitch)
                        .map(this::abandon)
                        .toList(),
                ownership.update().removeMove());
        LOG.info("The move of the messages of {} was stopped", order.subject());
    }

    /** The oldest messages have left, which is the last phase of a change in the opposite direction. */
    private PlacementRule abandon(PlacementRule rule) {
        if (!ownership.routes().shardNames().containsAll(rule.from().shards()))
            return rule.withFormer(rule.former().after(rule.to(), rule.from())); // it has to finish
        long version = ownership.nextVersion();
        return new PlacementRule(
                rule.pattern(),
                version,
                version,
                PlacementRule.Phase.RELEASING,
                PlacementRule.Intent.UPDATE,
                rule.to(),
                rule.from(),
                rule.former());
    }

    private PlacementRule repeat(PlacementRule original) {
        // the enclosing rule may have changed, so a cancellation must not unset this one
        var intent = original.intent() == PlacementRule.Intent.CREATE ? PlacementRule.Intent.UPDATE : original.intent();
        return ownership
                .routes()
                .ruleFor(original.pattern())
                .prepare(original.pattern(), original.to(), intent, ownership.nextVersion());
    }

    /** Prunes the sources if they are empty, so that browsing and administration no longer depend on them. */
    private void finish(MoveOrder order, Runnable then) {
        List<PlacementRule> pruned = withoutSources(order);
        queries.ask(order.sources(), new ShardQuery(ShardQuery.Kind.LEFTOVERS, "", pruned), report -> {
            List<PlacementRule> rules = report.isClear() && pruned.equals(withoutSources(order)) ? pruned : List.of();
            if (order.equals(ownership.move())
                    && Retries.attempt(() ->
                                    changes.write(rules, ownership.update().removeMove()))
                            .isEmpty()) LOG.info("The messages of {} have moved", order.subject());
            then.run();
        });
    }

    private List<PlacementRule> withoutSources(MoveOrder order) {
        Routes routes = ownership.routes();
        return routes.rules().stream()
                .filter(rule -> RulePatterns.covers(order.pattern(), rule.pattern())
                        && !routes.ruleFor(rule.pattern()).isChanging()
                        && !Collections.disjoint(rule.former().shards(), order.sources()))
                .map(rule -> rule.withFormer(rule.former().without(order.sources())))
                .toList();
    }

    private void startRepetition(MoveOrder order) {
        List<PlacementRule> rules = order.repeated().stream().map(this::repeat).toList();
        var forward = new MoveOrder(
                ownership.nextVersion(),
                order.pattern(),
                order.drained(),
                order.sources(),
                patterns(rules),
                order.rate(),
                List.of(),
                List.of());
        changes.write(rules, ownership.update().put(forward));
    }

    /** Reports what a move is doing or waiting for. Works on any shard. */
    void check(MoveOrder order, Consumer<ShardReport> then) {
        List<PlacementRule> changing = order.changing(ownership.routes());
        if (changing.isEmpty()) queries.ask(order.sources(), new ShardQuery(ShardQuery.Kind.MOVED, ""), then);
        else
            changes.checkPhase(
                    changing.get(0),
                    report -> then.accept(
                            report.isClear()
                                    ? ShardReport.ofObstacles(List.of("the slots are switching"))
                                    : report.withRemedies(outageRemedies(changing))));
    }

    /** Call it at the start, and whenever the metadata has changed. */
    void resume() {
        if (isPolling || !ownership.isMain() || ownership.move() == null) return;
        isPolling = true;
        core.cycle().later(this::poll);
    }

    private void poll() {
        MoveOrder order = ownership.move();
        if (order == null) {
            isPolling = false;
            return;
        }
        check(order, report -> {
            Runnable again = () -> core.cycle().runLater(Retries.MAX_DELAY_MILLIS, this::poll);
            boolean isDone = report.isClear() && order.equals(ownership.move());
            if (isDone && order.repeated().isEmpty()) {
                finish(order, again);
                return;
            }
            if (isDone) Retries.attempt(() -> startRepetition(order));
            again.run();
        });
    }
}

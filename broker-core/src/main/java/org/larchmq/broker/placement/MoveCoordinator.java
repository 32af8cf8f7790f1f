package org.larchmq.broker.placement;

import java.util.ArrayList;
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
    private boolean isPolling;

    MoveCoordinator(
            Foundation core, Sharding sharding, Ownership ownership, ShardQueries queries, ChangeCoordinator changes) {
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

    /** Returns the order for a command with its new rules. Repeating the running command only changes the rate. */
    MoveOrder plan(String pattern, String drained, List<PlacementRule> rules, int rate) {
        MoveOrder running = ownership.move();
        if (running != null
                && rules.isEmpty()
                && running.pattern().equals(pattern)
                && running.drained().equals(drained)) return running.withRate(rate);
        requireNone();
        core.journal().require(FeatureLevel.V3, "moving messages");
        sharding.registry().requireFeatureLevel("moving messages", FeatureLevel.V3);
        Routes next = ownership.routes().with(rules);
        List<PlacementRule> changing = next.rules().stream()
                .filter(rule -> rule.isChanging() && RulePatterns.covers(pattern, rule.pattern()))
                .toList();
        if (!changing.contains(next.ruleFor(pattern))) ChangePlanner.requireStable(next.ruleFor(pattern));
        for (PlacementRule rule : changing) {
            if (!drained.isEmpty()
                    ? !rule.from().shards().contains(drained) && !rules.contains(rule)
                    : !rule.pattern().equals(pattern)) ChangePlanner.requireStable(rule);
            if (rule.phase() != PlacementRule.Phase.PREPARING)
                throw ChangePlanner.refusal(
                        "the change of '" + rule.pattern() + "' has gone too far to move its backlog in order; consume"
                                + " that, or give up its order with 'larchmq placement release', and then repeat this command");
        }
        PlacementRule own = next.ruleFor(pattern);
        List<String> sources = drained.isEmpty()
                ? Stream.concat(own.from().shards().stream(), own.former().shards().stream())
                        .distinct()
                        .toList()
                : List.of(drained);
        return new MoveOrder(
                ownership.nextVersion(),
                pattern,
                drained,
                sources,
                changing.stream().map(PlacementRule::pattern).toList(),
                rate);
    }

    /** Names what a move cannot keep. */
    List<String> warnings(MoveOrder order, List<PlacementRule> rules) {
        List<String> warnings = new ArrayList<>();
        for (PlacementRule rule : order.changing(ownership.routes().with(rules))) {
            if (rule.to().by() == SlotTable.By.KEY && rule.to().shards().size() > 1)
                warnings.add("'" + rule.pattern()
                        + "': a session's new messages without a JMSXGroupID can overtake its stored ones");
        }
        warnings.add("moved messages get new RocketMQ offsets, so broadcasting and pull consumers read them again");
        warnings.add("limits and retention.size count per shard; raise them if merged partitions could exceed them");
        return warnings;
    }

    /** The future owners have messages by now, so they must stay readable even if their change is cancelled. */
    void stop(MoveOrder order) {
        changes.write(
                order.changing(ownership.routes()).stream()
                        .filter(PlacementRule::awaitsSwitch)
                        .map(rule -> rule.withFormer(rule.former().after(rule.to(), rule.from())))
                        .toList(),
                ownership.update().removeMove());
        LOG.info("The move of the messages of {} was stopped", order.subject());
    }

    /** Reports what a move is doing or waiting for. Works on any shard. */
    void check(MoveOrder order, Consumer<ShardReport> then) {
        List<PlacementRule> changing = order.changing(ownership.routes());
        if (changing.isEmpty()) queries.ask(order.sources(), new ShardQuery(ShardQuery.Kind.MOVED, ""), then);
        else
            changes.checkPhase(
                    changing.get(0),
                    report -> then.accept(
                            report.isClear() ? ShardReport.ofObstacles(List.of("the slots are switching")) : report));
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
            if (report.isClear()
                    && order.equals(ownership.move())
                    && Retries.attempt(ownership.update().removeMove()::write).isEmpty())
                LOG.info("The messages of {} have moved", order.subject());
            core.cycle().runLater(Retries.MAX_DELAY_MILLIS, this::poll);
        });
    }
}

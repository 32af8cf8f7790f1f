package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.WaitCycles;
import org.larchmq.broker.sharding.ShardDirectory;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.PlacementRule.Intent;
import org.larchmq.routing.PlacementRule.Phase;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;
import org.larchmq.routing.RulePatterns;
import org.larchmq.routing.SlotTable;

/** Turns a command into new rules, or rejects it with the reason. It changes nothing. */
@NullMarked
final class ChangePlanner {
    private static final int MAX_RULES = 1_000;

    /** Each client gets the routes in one frame. */
    private static final int MAX_ROUTES_BYTES = 1 << 20;

    private final Routes routes;
    private final long version;
    private final boolean movesMessages;

    ChangePlanner(Routes routes, long version) {
        this(routes, version, false);
    }

    private ChangePlanner(Routes routes, long version, boolean movesMessages) {
        this.routes = routes;
        this.version = version;
        this.movesMessages = movesMessages;
    }

    /** A move can also take the slots of a waiting change back to where its older messages are. */
    ChangePlanner forMove() {
        return new ChangePlanner(routes, version, true);
    }

    /** Returns no rule if the pattern has this placement already, or is changing to it. */
    List<PlacementRule> set(String pattern, List<String> shards, SlotTable.@Nullable By by) {
        RulePatterns.check(pattern);
        shards.forEach(this::requireShard);
        Optional<PlacementRule> existing = live(pattern);
        SlotTable current = routes.ruleFor(pattern).to();
        boolean isSpread = shards.stream().distinct().count() > 1;
        boolean inheritsBy = existing.isPresent() && (current.shards().size() > 1 || current.by() == SlotTable.By.KEY);
        if (by == null && isSpread && !inheritsBy)
            throw new IllegalArgumentException(
                    "several shards need '--by name' for whole destinations, or '--by key' for partitions");
        SlotTable target = current.rebalance(
                shards, Objects.requireNonNullElse(by, inheritsBy ? current.by() : SlotTable.By.NAME));
        if (target.equals(current)
                && existing.filter(rule -> !isBeingRemoved(rule)).isPresent()) return List.of();
        PlacementRule rule = change(pattern, target, existing.isPresent() ? Intent.UPDATE : Intent.CREATE);
        if (existing.isEmpty()) checkLimits(routes.with(List.of(rule)));
        return List.of(rule);
    }

    List<PlacementRule> unset(String pattern) {
        if (movesMessages
                && routes.rule(pattern).filter(ChangePlanner::hasLeftMessages).isPresent()) return List.of();
        if (isBeingRemoved(require(pattern))) return List.of();
        PlacementRule above = routes.ruleAbove(pattern);
        requireStable(above);
        return List.of(change(pattern, above.to(), Intent.REMOVE));
    }

    List<PlacementRule> drain(String shard, Predicate<String> isReachable) {
        requireShard(shard);
        String successor = successorOf(shard, isReachable);
        List<PlacementRule> changes = new ArrayList<>();
        for (PlacementRule rule : ownedBy(shard))
            if (rule.awaitsSwitch()) changes.add(redirect(rule, tableWithout(rule, shard, successor)));
        // a redirected rule can no longer become unset, so it does not hold up the rule that encloses it
        ChangePlanner redirected = new ChangePlanner(routes.with(changes), version, movesMessages);
        for (PlacementRule rule : redirected.ownedBy(shard)) {
            Intent intent = live(rule.pattern()).isPresent() ? Intent.UPDATE : Intent.CREATE;
            changes.add(redirected.change(rule.pattern(), tableWithout(rule, shard, successor), intent));
        }
        return changes;
    }

    private static SlotTable tableWithout(PlacementRule rule, String shard, String successor) {
        List<String> rest = rule.to().shards().stream()
                .filter(other -> !other.equals(shard))
                .toList();
        return (rule.awaitsSwitch() ? rule.from() : rule.to())
                .rebalance(rest.isEmpty() ? List.of(successor) : rest, rule.to().by());
    }

    /** A change towards a shard that is lost would never finish, so a drain gives it another target. */
    private PlacementRule redirect(PlacementRule rule, SlotTable target) {
        return checkNoCycle(rule.restart(target, Intent.UPDATE, version));
    }

    /** Prefers a shard that is in use to one that may have been drained for removal, but any reachable one to one that may be lost. */
    private String successorOf(String shard, Predicate<String> isReachable) {
        List<String> others = routes.shardNames().stream()
                .filter(other -> !other.equals(shard))
                .toList();
        return others.stream()
                .filter(isReachable)
                .min(Comparator.comparing(other -> ownedBy(other).isEmpty()))
                .orElse(others.get(0));
    }

    /** The rules, the implicit one included, that leave slots with a shard. */
    List<PlacementRule> ownedBy(String shard) {
        return Stream.concat(Stream.of(routes.ruleFor(RulePatterns.ALL)), routes.rules().stream())
                .distinct()
                .filter(rule ->
                        rule.phase() != Phase.UNSET && rule.to().shards().contains(shard))
                .toList();
    }

    PlacementRule cancel(String pattern, Predicate<String> isReachable) {
        PlacementRule rule = require(pattern);
        if (!rule.isChanging()) throw refusal("'" + pattern + "' is not changing");
        if (rule.phase() == Phase.RELEASING)
            throw refusal("the new owners of '" + pattern
                    + "' already store messages; wait for the change to finish, repeat its command with --move, or run: "
                    + commandToEnd(rule));
        if (!hasAllOldOwners(rule))
            throw refusal("an old owner of '" + pattern + "' was removed, so the change has to finish; "
                    + remedyToFinish(rule, isReachable));
        return rule.cancel(version);
    }

    private String remedyToFinish(PlacementRule rule, Predicate<String> isReachable) {
        return Stream.concat(rule.to().shards().stream(), rule.from().shards().stream())
                .filter(shard -> routes.shardNames().contains(shard) && !isReachable.test(shard))
                .findFirst()
                .map(ShardDirectory::remedyForUnreachable)
                .orElse("'larchmq placement show' says what it waits for");
    }

    PlacementRule release(String pattern) {
        PlacementRule rule = require(pattern);
        if (rule.phase() != Phase.RELEASING)
            throw refusal("'" + pattern + "' holds back no partition; see 'larchmq placement show'");
        return rule.advance(version);
    }

    /** Returns the rules with former owners that pruning a pattern concerns: its own, and the unset ones that follow it. */
    List<PlacementRule> prunable(String pattern) {
        if (routes.rule(pattern).isEmpty()) throw noRule(pattern);
        requireStable(routes.ruleFor(pattern));
        return routes.rules().stream()
                .filter(rule -> rule.pattern().equals(pattern)
                        || routes.ruleFor(rule.pattern()).pattern().equals(pattern))
                .filter(rule -> !rule.former().shards().isEmpty())
                .toList();
    }

    private PlacementRule change(String pattern, SlotTable target, Intent intent) {
        PlacementRule base = routes.ruleFor(pattern);
        boolean isReversal = movesMessages
                && base.pattern().equals(pattern)
                && base.phase() == Phase.RELEASING
                && base.from().equals(target);
        if (!isReversal) requireStable(base);
        for (PlacementRule inner : routes.rules()) {
            // such a rule may end as unset, which is only safe while the enclosing table is the one it expects
            boolean mayBecomeUnset =
                    isBeingRemoved(inner) || (inner.intent() == Intent.CREATE && inner.phase() != Phase.RELEASING);
            if (mayBecomeUnset && RulePatterns.covers(pattern, inner.pattern())) requireStable(inner);
        }
        return checkNoCycle(base.prepare(pattern, target, intent, version));
    }

    private static PlacementRule checkNoCycle(PlacementRule rule) {
        if (rule.from().by() == SlotTable.By.KEY && rule.to().by() == SlotTable.By.KEY)
            checkNoCycle(List.of(rule.route()), "'" + rule.pattern() + "'");
        return rule;
    }

    /** Rejects changes under which the partitions of a wildcard subscription would wait for each other. */
    void checkWildcards(List<PlacementRule> changes, Stream<SubscriptionDefinition> subscriptions) {
        Routes next = routes.with(changes);
        subscriptions
                .filter(SubscriptionDefinition::isPattern)
                .forEach(each -> checkNoCycle(
                        next.sources(DestinationKind.TOPIC, each.topic()),
                        "the durable " + each.name() + " to '" + each.topic() + "'"));
    }

    private static void checkNoCycle(List<Route> sources, String subject) {
        Optional<String> shard = WaitCycles.find(sources);
        if (shard.isEmpty()) return;
        throw refusal(
                "shard '" + shard.get() + "' would both give and take slots of " + subject
                        + ", so its order could not be kept; let other changes finish, or first place the rule on a single shard");
    }

    private static void checkLimits(Routes next) {
        ByteWriter encoded = new ByteWriter(1024);
        next.encode(encoded);
        if (next.rules().stream().filter(rule -> rule.phase() != Phase.UNSET).count() <= MAX_RULES
                && encoded.size() <= MAX_ROUTES_BYTES) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "there can be at most " + MAX_RULES
                        + " placement rules of 1 MiB together; place prefixes instead of single names");
    }

    void requireShard(String shard) {
        if (!routes.shardNames().contains(shard))
            throw refusal(
                    "there is no shard '" + shard + "'; the shards are " + String.join(", ", routes.shardNames()));
        if (!routes.isSharded())
            throw refusal("there is only one shard; add another with 'larchmq start --shard NAME --bootstrap'");
    }

    /** A removed rule stays in the routes while its former owners may have messages, which a repeated move can fetch. */
    private static boolean hasLeftMessages(PlacementRule rule) {
        return rule.phase() == Phase.UNSET && !rule.former().shards().isEmpty();
    }

    private static boolean isBeingRemoved(PlacementRule rule) {
        return rule.isChanging() && rule.intent() == Intent.REMOVE;
    }

    void requireStable(PlacementRule rule) {
        if (!rule.isChanging()) return;
        boolean canEnd = !rule.awaitsSwitch() || hasAllOldOwners(rule);
        throw refusal("the placement of '" + rule.pattern()
                + "' is still changing; 'larchmq placement show' says what it waits for"
                + (!rule.awaitsSwitch() && hasAllOldOwners(rule)
                        ? ", repeating its command with --move completes it in order"
                        : "")
                + (canEnd ? ", and this ends it: " + commandToEnd(rule) : ""));
    }

    private boolean hasAllOldOwners(PlacementRule rule) {
        return routes.shardNames().containsAll(rule.from().shards());
    }

    private static String commandToEnd(PlacementRule rule) {
        return "larchmq placement " + (rule.awaitsSwitch() ? "cancel" : "release") + " '" + rule.pattern() + "'";
    }

    private Optional<PlacementRule> live(String pattern) {
        return routes.rule(pattern).filter(rule -> rule.phase() != Phase.UNSET);
    }

    private PlacementRule require(String pattern) {
        return live(pattern).orElseThrow(() -> noRule(pattern));
    }

    private static ProtocolException noRule(String pattern) {
        return refusal("there is no placement rule '" + pattern + "'; see 'larchmq placement list'");
    }

    static ProtocolException refusal(String reason) {
        return new ProtocolException(ErrorCode.ILLEGAL_STATE, reason);
    }
}

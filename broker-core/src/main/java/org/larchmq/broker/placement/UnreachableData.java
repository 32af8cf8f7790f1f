package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.browse.Browsers;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.settings.PlacementCommands;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.routing.Routes;

/** Finds the messages on this shard that no consumer can reach, as after a restore from a backup older than the placement. */
@NullMarked
public final class UnreachableData {
    private final Rooms rooms;
    private final Ownership ownership;
    private final LeftoverScanner leftovers;

    public UnreachableData(Rooms rooms, Browsers browsers) {
        this.rooms = rooms;
        this.ownership = rooms.topology().ownership();
        this.leftovers = new LeftoverScanner(rooms.shard(), ownership, browsers);
    }

    /** Describes the first few cases, each with its remedy. */
    public List<String> describe() {
        if (!ownership.isSharded()) return List.of();
        List<Destination> elsewhere = rooms.shard().state().destinations().stream()
                .filter(ownership::isPlacedElsewhere)
                .toList();
        List<String> found = new ArrayList<>();
        boolean canHandOver = !elsewhere.isEmpty() && canHandOver();
        leftovers
                .contentsByDestination(elsewhere)
                .forEach((destination, contents) -> found.add(contents + ", but is placed elsewhere: to deliver them, "
                        + remedyFor(destination, canHandOver)));
        for (String pattern : new RestoredRules(rooms.shard(), ownership).patterns())
            found.add(describeRestored(pattern));
        for (Subscription local : rooms.topology().subscriptions().durable())
            problemOf(local).ifPresent(found::add);
        found.addAll(rooms.subscriptions().inventory().problems());
        return ShardReport.ofObstacles(found).obstacles();
    }

    /** It is reported even when no message is left, because consumers can take the duplicates before anybody looks. */
    private String describeRestored(String pattern) {
        Routes routes = ownership.routes();
        List<Destination> under = rooms.shard().state().destinations().stream()
                .filter(each -> routes.sources(each.kind(), each.name()).stream()
                        .filter(route -> route.rule().pattern().equals(pattern))
                        .anyMatch(route -> !route.finalOwners().contains(Routes.MAIN)))
                .toList();
        String remaining = leftovers.contentsByDestination(under).values().stream()
                .findFirst()
                .map(contents -> contents + ": consume them or purge them with --shard main, then ")
                .orElse("none are left: ");
        return "the restored shard 'main' delivers its messages under the rule '" + pattern
                + "', which are duplicates if they were moved or consumed after the backup; " + remaining
                + (ownership.move() != null || routes.ruleFor(pattern).isChanging()
                        ? "check again when the running move or change has ended (see 'larchmq placement list')"
                        : "run: " + PlacementCommands.prune(pattern));
    }

    private String remedyFor(Destination destination, boolean canHandOver) {
        if (ownership.move() != null) return "check again when the running move has ended (see 'larchmq move show')";
        if (ownership.routes().ruleFor(destination.name()).isChanging())
            return "check again when the change of its rule has ended (see 'larchmq placement list')";
        if (canHandOver) return "run: larchmq shard drain " + ownership.self() + " --move";
        if (destination.isPattern()) return "run: larchmq placement set MATCHING_TOPIC --shards " + ownership.self();
        // several shards can have such partitions, so all of them must print the same command
        String name = destination.name();
        return "run: "
                + (ownership.routes().route(name).isPartitioned()
                        ? PlacementCommands.set(name, ownership.routes().shardNames(), " --by key")
                        : PlacementCommands.set(name, List.of(ownership.self()), ""));
    }

    /** Whether a drain would move the messages to their owners, and change no rule. A move waits for undefined subscriptions. */
    private boolean canHandOver() {
        return !ownership.isMain()
                && rooms.shard().journal().supports(FeatureLevel.V3)
                && ownership.routes().rules().stream()
                        .noneMatch(
                                rule -> rule.isChanging() || rule.to().shards().contains(ownership.self()))
                && rooms.topology().subscriptions().durable().stream().noneMatch(this::isUndefinedBacklog);
    }

    private boolean isUndefinedBacklog(Subscription local) {
        return local.unsettled() > 0
                && !local.destination().isRetryTopic()
                && !rooms.subscriptions().inventory().isKnown(local);
    }

    private Optional<String> problemOf(Subscription local) {
        SubscriptionName name = SubscriptionName.of(local);
        SubscriptionDefinition defined = ownership.definition(name);
        if (defined != null) return defined.conflictWith(local, ownership.self());
        // without an inventory, main may have it all the same, and defines it when the topic is placed here
        boolean isUncertain =
                !rooms.subscriptions().inventory().exists() && ownership.isPlacedElsewhere(local.destination());
        if (ownership.isMain() || !isUndefinedBacklog(local) || isUncertain) return Optional.empty();
        return Optional.of(describeUndefined(local, ownership.self()));
    }

    static String describeUndefined(Subscription local, String shard) {
        return "the durable " + SubscriptionName.of(local) + " of " + local.destination()
                + " has messages, but the cluster does not define it: purge it with --subscription and --shard " + shard
                + ", or to consume it, first run: "
                + SubscriptionDefinition.of(local).createCommand();
    }
}

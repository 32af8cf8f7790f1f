package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.delivery.Dispatcher;
import org.larchmq.broker.door.Rooms;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;

/** Finds the messages on this shard that no consumer can reach, as after a restore from a backup older than the placement. */
@NullMarked
public final class UnreachableData {
    private final Rooms rooms;
    private final Ownership ownership;
    private final LeftoverScanner leftovers;

    public UnreachableData(Rooms rooms, Dispatcher dispatcher) {
        this.rooms = rooms;
        this.ownership = rooms.topology().ownership();
        this.leftovers = new LeftoverScanner(rooms.shard(), ownership, dispatcher);
    }

    /** Describes the first few cases, each with its remedy. */
    public List<String> describe() {
        if (!ownership.isSharded()) return List.of();
        List<Destination> elsewhere = rooms.shard().state().destinations().stream()
                .filter(ownership::isPlacedElsewhere)
                .toList();
        List<String> found = new ArrayList<>();
        leftovers
                .contentsByDestination(elsewhere)
                .forEach((destination, contents) ->
                        found.add(contents + ", but is placed elsewhere: to deliver them, " + remedyFor(destination)));
        for (Subscription local : rooms.topology().subscriptions().durable())
            problemOf(local).ifPresent(found::add);
        return ShardReport.ofObstacles(found).obstacles();
    }

    private String remedyFor(Destination destination) {
        if (ownership.move() != null) return "check again when the running move has ended (see 'larchmq move show')";
        if (ownership.routes().ruleFor(destination.name()).isChanging())
            return "check again when the change of its rule has ended (see 'larchmq placement list')";
        return "run: larchmq placement set "
                + (destination.isPattern() ? "MATCHING_TOPIC" : "'" + destination.name() + "'") + " --shards "
                + ownership.self();
    }

    private Optional<String> problemOf(Subscription local) {
        SubscriptionName name = SubscriptionName.of(local);
        SubscriptionDefinition defined = ownership.definition(name);
        if (defined != null) return defined.conflictWith(local, ownership.self());
        if (ownership.isMain() || local.destination().isRetryTopic() || local.unsettled() == 0) return Optional.empty();
        return Optional.of("the durable " + name + " of " + local.destination()
                + " has messages, but the cluster does not define it: run 'larchmq subscription create' with its terms,"
                + " and then consume or delete it");
    }
}

package org.larchmq.broker.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.position.Positions;
import org.larchmq.broker.state.Destination;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Route;

/**
 * Delays the seal until the consumers that keep their own offsets have found a new owner's queues. They start a new queue at its
 * end, so it must still be empty then. No request tells a RocketMQ client to refresh its routes.
 */
@NullMarked
final class QueueDiscovery {
    /** By default, clients refresh their routes every 30 s, and then rebalance within 20 s. */
    private static final long WAIT_SECONDS = 60;

    private final Foundation core;
    private final Ownership ownership;
    private final Positions positions;
    /** An earlier leader has seen the consumers of these changes, which may not have reconnected yet. */
    private final List<PlacementRule> inherited;

    private final Map<PlacementRule, Long> sinceNanos = new HashMap<>();

    QueueDiscovery(Foundation core, Ownership ownership, Positions positions) {
        this.core = core;
        this.ownership = ownership;
        this.positions = positions;
        this.inherited = ownership.routes().rules();
    }

    /** Says what a rule still waits for on this old owner. The wait starts with the first call, when the new owners are ready. */
    List<String> obstacles(PlacementRule rule) {
        sinceNanos.keySet().retainAll(Set.copyOf(ownership.routes().rules()));
        long now = core.clock().nanoTime();
        long since = sinceNanos.computeIfAbsent(rule, first -> now);
        long leftSeconds = WAIT_SECONDS - TimeUnit.NANOSECONDS.toSeconds(now - since);
        if (leftSeconds <= 0) return List.of();
        long activeSince = since - TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        boolean isInherited = inherited.contains(rule);
        List<Destination> topics = core.state().destinations().stream()
                .filter(topic -> topic.positions() != null && getsNewOwner(rule, topic))
                .filter(topic -> isInherited || positions.wasPolledWithoutGroup(topic, activeSince))
                .toList();
        return ShardReport.abridge(
                topics,
                topic -> "broadcasting RocketMQ consumers of " + topic + " have " + leftSeconds
                        + " s left to find its new queues");
    }

    private boolean getsNewOwner(PlacementRule rule, Destination topic) {
        if (!Partitions.givesSlots(ownership.self(), ownership.routes(), rule.pattern(), topic)) return false;
        Route route = ownership.routes().route(topic.name());
        return !route.owners().containsAll(route.takers());
    }
}

package org.larchmq.broker.placement;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.ownership.Ownership;
import org.larchmq.broker.ownership.Retries;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.topology.TopicQueues;
import org.larchmq.broker.topology.Topology;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.GroupTopicNames;

/**
 * Gives this shard's partition of each topic with a {@link QueueMap} its positions and its default retention, so that it keeps the
 * messages of other protocols too. Steps that fail are repeated.
 */
@NullMarked
final class QueueMapReconciler {
    private static final long RETRY_MILLIS = 1_000;

    private final Foundation core;
    private final Topology topology;
    private final Ownership ownership;
    private final Set<String> failed = new HashSet<>();

    QueueMapReconciler(Foundation core, Topology topology) {
        this.core = core;
        this.topology = topology;
        this.ownership = topology.ownership();
        ownership.queueIds().onChanged(topic -> reconcile(topic, true));
    }

    /** Creates no partition, since a missing one may have been deleted. */
    void reconcileAll() {
        for (QueueMap map : ownership.queueIds().all()) reconcile(map.topic(), false);
    }

    private void reconcile(String name, boolean mayCreate) {
        if (GroupTopicNames.isGroupTopic(name) || !ownership.isReader(DestinationKind.TOPIC, name)) return;
        if (Retries.attempt(() -> prepare(name, mayCreate)).isEmpty()) {
            topology.queueReporter().check(name);
        } else if (failed.add(name)) {
            core.cycle().runLater(RETRY_MILLIS, () -> {
                failed.remove(name);
                reconcile(name, mayCreate);
            });
        }
        core.cycle().schedule();
    }

    private void prepare(String name, boolean mayCreate) {
        QueueMap map = ownership.queueIds().recorded(name);
        if (map == null) return;
        if (mayCreate && map.countOn(ownership.self()) > 0)
            topology.destinations().declare(true, name);
        Destination topic = core.state().find(true, name);
        if (topic == null) return;
        TopicQueues.start(core.journal(), topic);
        if (map.hasDefaultRetention()) topology.destinations().enableDefaultRetention(topic);
    }
}

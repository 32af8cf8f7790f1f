package org.larchmq.broker.ownership;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.sharding.CallResult;
import org.larchmq.broker.sharding.ShardService;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.Routes;

/** Records the {@link QueueMap}s on main, and keeps them in sync with the rules, the shards and the settings. */
@NullMarked
public final class QueueMapWriter {
    private static final long RETRY_MILLIS = 1_000;

    private final Foundation core;
    private final Sharding sharding;
    private final Ownership ownership;
    private final QueueIds ids;
    private final ShardQueries queries;
    private boolean isRetryScheduled;

    public QueueMapWriter(Foundation core, Sharding sharding, Ownership ownership, ShardQueries queries) {
        this.core = core;
        this.sharding = sharding;
        this.ownership = ownership;
        this.ids = ownership.queueIds();
        this.queries = queries;
        sharding.calls().serve(ShardService.QUEUES, this::reported);
        sharding.registry().onShardReported(this::mapGroupTopics);
        sharding.registry().onShardRemoved(this::updateAll);
    }

    /** A failure is repeated at the next poll of any shard. */
    private void mapGroupTopics() {
        Retries.attempt(() -> {
            QueueMap map = ids.recorded(QueueIds.GROUP_TOPICS);
            if (map == null) {
                core.journal().require(FeatureLevel.V3, "a queue map");
                sharding.registry().requireFeatureLevel("a queue map", FeatureLevel.V3);
                map = QueueMap.empty(QueueIds.GROUP_TOPICS);
            }
            QueueMap next = following(map, ownership.routes());
            if (next.equals(map)) return;
            ownership.update().put(next).write();
            updateAll();
        });
    }

    /** Call it when the number of write queues may have changed. */
    public void updateAll() {
        if (!sharding.metadata().isWritable() || ids.recorded(QueueIds.GROUP_TOPICS) == null) return;
        PlacementUpdate update = ownership.update();
        // a topic at its limit must not hold up the others; its shard logs the refusal
        for (QueueMap map : ids.all()) Retries.attempt(() -> update.put(following(map, ownership.routes())));
        // other shards cannot tell from the setting how many read queues such a topic has
        if (ownership.isSharded())
            firstMaps(topic -> topic.positions().usedQueues() > ids.writeQueues(topic.name()))
                    .forEach(update::put);
        if (Retries.attempt(update::write).isEmpty() || isRetryScheduled) return;
        isRetryScheduled = true;
        core.cycle().runLater(RETRY_MILLIS, () -> {
            isRetryScheduled = false;
            updateAll();
        });
    }

    /** Returns the maps that must be written together with new routes. A topic that leaves main keeps its ids. */
    public List<QueueMap> changedBy(Routes next) {
        if (!ids.isSupported()) return List.of();
        List<QueueMap> changed = new ArrayList<>();
        for (QueueMap map : ids.all()) {
            QueueMap updated = following(map, next);
            if (!updated.equals(following(map, ownership.routes()))) changed.add(updated);
        }
        firstMaps(topic -> !QueueIds.isOnlyOnMain(next, topic.name()))
                .forEach(map -> changed.add(following(map, next)));
        return changed;
    }

    /** Returns maps for those topics with positions that have needed none so far. */
    private Stream<QueueMap> firstMaps(Predicate<Destination> needsOne) {
        return core.state().destinations().stream()
                .filter(topic -> topic.positions() != null && needsOne.test(topic) && ids.map(topic.name()) == null)
                .map(Destination::name)
                .map(name -> PartitionUsage.of(core.state(), name)
                        .addTo(QueueMap.empty(name), Routes.MAIN, ids.writeQueues(name)));
    }

    private QueueMap following(QueueMap map, Routes routes) {
        return map.following(routes, ids.writeQueues(map.topic()));
    }

    /** Replies when the topic's reachable shards have the result. */
    private void reported(String shard, byte[] request, Consumer<CallResult> reply) {
        PartitionUsage usage = PartitionUsage.decode(request);
        String topic = usage.topic();
        List<String> readers = ownership.routes().readers(DestinationKind.TOPIC, topic);
        if (!usage.exists()) {
            removeIfDeleted(topic, readers, reply);
            return;
        }
        QueueMap map = ids.map(topic);
        if (map != null && readers.contains(shard))
            ownership
                    .update()
                    .put(usage.addTo(map, shard, ids.writeQueues(topic)))
                    .write();
        queries.ask(readers, new ShardQuery(ShardQuery.Kind.APPLIED, ""), report -> reply.accept(done()));
    }

    private void removeIfDeleted(String topic, List<String> readers, Consumer<CallResult> reply) {
        QueueMap map = ids.recorded(topic);
        queries.ask(readers, new ShardQuery(ShardQuery.Kind.TOPIC, topic), report -> {
            boolean isDecided = map == null
                    || !report.items().isEmpty()
                    || (report.isComplete()
                            && map.equals(ids.recorded(topic))
                            && Retries.attempt(ownership.update().remove(map)::write)
                                    .isEmpty());
            reply.accept(isDecided ? done() : new CallResult.Unavailable("the topic may still exist", false));
        });
    }

    private static CallResult done() {
        return new CallResult.Answered(new byte[0]);
    }
}

package org.larchmq.broker.ownership;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.sharding.Sharding;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.Routes;

/**
 * This shard's copy of the {@link QueueMap}s. A topic that has only been on main has none, and its ids are its queue numbers. Any
 * other topic's map is <i>recorded</i> before a message is reported under one of its ids. Until then, look-ups get the map that
 * would be recorded now.
 */
@NullMarked
public final class QueueIds {
    /** Names the map that all retry and dead-letter topics share. It is recorded once all shards have feature level 3. */
    static final String GROUP_TOPICS = GroupTopicNames.RETRY;

    private final Sharding sharding;
    private final DestinationPolicy policy;
    private final Supplier<Routes> routes;
    private final DecodedRecords<QueueMap> maps = new DecodedRecords<>(QueueMap::decode);
    /** For each map that main has changed and could still lose, the metadata version of the change. */
    private final Map<String, Long> uncommitted = new HashMap<>();

    private Consumer<String> listener = topic -> {};

    QueueIds(Sharding sharding, DestinationPolicy policy, Supplier<Routes> routes) {
        this.sharding = sharding;
        this.policy = policy;
        this.routes = routes;
        maps.update(records());
    }

    /** A standalone broker on a shard's backup serves its own queues only. */
    private Map<String, byte[]> records() {
        return sharding.directory().isDetached()
                ? Map.of()
                : sharding.metadata().under(PlacementUpdate.QUEUES);
    }

    void refresh() {
        long version = sharding.metadata().version();
        for (QueueMap map : maps.update(records())) {
            if (sharding.directory().isMain()) {
                uncommitted.put(map.topic(), version);
                sharding.calls().whenDurable(() -> uncommitted.remove(map.topic(), version));
            }
            listener.accept(map.topic());
        }
    }

    /** Sets the listener for the topics whose map is added, changed or removed. It must not write metadata. */
    public void onChanged(Consumer<String> changed) {
        listener = changed;
    }

    /** Whether all other shards have the feature level for positions. */
    public boolean isSupported() {
        return !sharding.directory().isSharded() || recorded(GROUP_TOPICS) != null;
    }

    public void requireSupported() {
        if (isSupported()) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "an offset in a RocketMQ queue needs feature level " + FeatureLevel.V3
                        + " on every shard; upgrade all brokers, and run 'larchmq cluster upgrade' on each shard");
    }

    public List<QueueMap> all() {
        return maps.values();
    }

    public @Nullable QueueMap recorded(String topic) {
        return maps.isEmpty() ? null : maps.get(PlacementUpdate.QUEUES + keyOf(topic));
    }

    private static String keyOf(String topic) {
        return GroupTopicNames.isGroupTopic(topic) ? GROUP_TOPICS : topic;
    }

    /** Returns the recorded or the expected map; null for a topic that needs none. */
    public @Nullable QueueMap map(String topic) {
        QueueMap recorded = recorded(topic);
        if (recorded != null || isOnlyOnMain(routes.get(), topic)) return recorded;
        return QueueMap.empty(topic).following(routes.get(), writeQueues(topic));
    }

    /** Whether the ids of {@link #map} will keep their meaning whatever fails. */
    public boolean isDurable(String topic) {
        return recorded(topic) == null ? isOnlyOnMain(routes.get(), topic) : !uncommitted.containsKey(keyOf(topic));
    }

    static boolean isOnlyOnMain(Routes routes, String topic) {
        return !routes.isSharded()
                || routes.readers(DestinationKind.TOPIC, topic).equals(List.of(Routes.MAIN));
    }

    public int writeQueues(String topic) {
        return GroupTopicNames.isGroupTopic(topic) ? 1 : policy.of(true, topic, DestinationSettings.ROCKETMQ_QUEUES);
    }

    /** Returns the id of one of this shard's queues; {@link QueueMap#NONE} if it has none yet. */
    public int idOf(Destination topic, int queue) {
        return isDurable(topic.name()) ? idsOnceCommitted(topic).applyAsInt(queue) : QueueMap.NONE;
    }

    /** Like {@link #idOf}, for use when all that the log has now is committed. */
    public IntUnaryOperator idsOnceCommitted(Destination topic) {
        QueueMap map = recorded(topic.name());
        if (map != null) return queue -> map.idOf(self(), queue);
        return isSupported() && isOnlyOnMain(routes.get(), topic.name()) ? queue -> queue : queue -> QueueMap.NONE;
    }

    /** Returns this shard's own number for a queue, or throws STALE_ROUTE. */
    public int queueOf(String topic, int id) {
        QueueMap map = map(topic);
        if (map == null) return id;
        int queue = map.queueOf(self(), id);
        if (queue != QueueMap.NONE) return queue;
        throw new ProtocolException(
                ErrorCode.STALE_ROUTE,
                "queue " + id + " of the topic '" + topic + "' is not on shard '" + self() + "'; try again");
    }

    /** How many of this shard's queues the map has; 0 without a map. */
    public int countHere(String topic) {
        QueueMap map = map(topic);
        return map == null ? 0 : map.countOn(self());
    }

    /** Replaces this shard's queue numbers in an answer with ids. */
    public Answer withIds(PositionRequest request, Answer answer) {
        if (answer instanceof PositionAnswer.At at) return new PositionAnswer.At(request.queue(), at.offset());
        if (!(answer instanceof PositionAnswer.Queues own)) return answer;
        QueueMap map = map(request.topic());
        if (map == null) return answer;
        Iterator<PositionAnswer.Range> next = own.ranges().iterator();
        List<PositionAnswer.Range> ranges = new ArrayList<>();
        for (String shard : map.shardsById())
            ranges.add(shard.equals(self()) && next.hasNext() ? next.next() : PositionAnswer.Range.UNKNOWN);
        return new PositionAnswer.Queues(ranges, own.isRetained());
    }

    private String self() {
        return sharding.directory().self();
    }
}

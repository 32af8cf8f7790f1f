package org.larchmq.broker.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.routing.GroupTopicNames;
import org.larchmq.routing.ListCodec;
import org.larchmq.routing.Route;
import org.larchmq.routing.Routes;

/**
 * Maps the cluster-wide ids of a topic's read queues to shards. An id is an index in a list that only grows. The queues of a pruned
 * partition are <i>retired</i>: they keep their ids and stay empty.
 *
 * <p>Layout: topic name, hasDefaultRetention 1, then a list of shard names by id, with an empty name for a retired queue. The n-th occurrence of a shard
 * is that shard's queue n.
 *
 * @param hasDefaultRetention whether any partition has it, so that all must have it
 */
@NullMarked
public record QueueMap(String topic, boolean hasDefaultRetention, List<String> shardsById) {
    /** In place of the shard of a retired queue. */
    public static final String RETIRED = "";

    /** In place of an id or a queue number: there is none. */
    public static final int NONE = -1;

    public QueueMap {
        shardsById = List.copyOf(shardsById);
    }

    public static QueueMap empty(String topic) {
        return new QueueMap(topic, false, List.of());
    }

    public int size() {
        return shardsById.size();
    }

    public boolean contains(int id) {
        return id >= 0 && id < size();
    }

    public String shardOf(int id) {
        return shardsById.get(id);
    }

    /** The shards that have queues. */
    public List<String> shards() {
        return shardsById.stream()
                .filter(shard -> !shard.equals(RETIRED))
                .distinct()
                .toList();
    }

    public int countOn(String shard) {
        return Collections.frequency(shardsById, shard);
    }

    /** Whether no other shard has ever had a queue. */
    public boolean isWhollyOn(String shard) {
        return countOn(shard) == size();
    }

    /** Returns the id of a shard's queue, or {@link #NONE}. */
    public int idOf(String shard, int queue) {
        int seen = 0;
        for (int id = 0; id < size(); id++) {
            if (shard.equals(shardOf(id)) && seen++ == queue) return id;
        }
        return NONE;
    }

    /** Returns a shard's own number for a queue; {@link #NONE} if the id is not one of that shard. */
    public int queueOf(String shard, int id) {
        return contains(id) && shard.equals(shardOf(id))
                ? Collections.frequency(shardsById.subList(0, id), shard)
                : NONE;
    }

    /** Returns a map in which a shard has at least so many queues. */
    public QueueMap with(String shard, int queues) {
        int missing = queues - countOn(shard);
        if (missing <= 0) return this;
        List<String> extended = new ArrayList<>(shardsById);
        extended.addAll(Collections.nCopies(missing, shard));
        return new QueueMap(topic, hasDefaultRetention, extended);
    }

    public QueueMap withDefaultRetention() {
        return new QueueMap(topic, true, shardsById);
    }

    /** Retires the queues of shards that are no longer read, and adds the missing ones of the shards that take sends. */
    public QueueMap following(Routes routes, int writeQueues) {
        List<String> readers = routes.readers(DestinationKind.TOPIC, topic);
        QueueMap next = new QueueMap(
                topic,
                hasDefaultRetention,
                shardsById.stream()
                        .map(shard -> readers.contains(shard) ? shard : RETIRED)
                        .toList());
        if (GroupTopicNames.isGroupTopic(topic)) {
            for (String shard : readers) next = next.with(shard, 1);
            return next;
        }
        Route route = routes.route(topic);
        for (List<String> shards : List.of(route.givers(), route.owners(), route.finalOwners())) {
            for (String shard : shards) if (readers.contains(shard)) next = next.with(shard, writeQueues);
        }
        return next;
    }

    public void encode(ByteWriter out) {
        ListCodec.writeNames(out.putShortString(topic).putByte(hasDefaultRetention ? 1 : 0), shardsById);
    }

    public static QueueMap decode(ByteReader in) {
        return new QueueMap(in.getShortString(), in.getByte() != 0, ListCodec.readNames(in));
    }
}

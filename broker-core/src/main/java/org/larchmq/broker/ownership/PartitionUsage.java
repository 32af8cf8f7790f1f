package org.larchmq.broker.ownership;

import java.nio.ByteBuffer;
import java.util.Collections;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;

/**
 * What a shard tells main about its partition of a topic. Layout: topic name, exists 1, usedQueues 4, hasDefaultRetention 1.
 *
 * @param usedQueues one more than the highest queue number that has had a message
 */
@NullMarked
record PartitionUsage(String topic, boolean exists, int usedQueues, boolean hasDefaultRetention) {
    PartitionUsage {
        if (usedQueues < 0 || usedQueues > PositionRequest.MAX_QUEUES)
            throw ProtocolException.malformed("a partition has " + usedQueues + " queues");
    }

    static PartitionUsage of(ShardState state, String name) {
        Destination topic = state.find(true, name);
        if (topic == null) return new PartitionUsage(name, false, 0, false);
        int used = topic.positions() == null ? 0 : topic.positions().usedQueues();
        return new PartitionUsage(name, true, used, topic.hasDefaultRetention());
    }

    /** Returns a map that covers this partition. Only a topic that has never left its shard gives up unused ids. */
    QueueMap addTo(QueueMap map, String shard, int writeQueues) {
        int queues = Math.max(usedQueues, writeQueues);
        QueueMap next = usedQueues > map.countOn(shard) ? map.with(shard, queues) : map;
        if (map.size() != queues && map.isWhollyOn(shard))
            next = new QueueMap(topic, map.hasDefaultRetention(), Collections.nCopies(queues, shard));
        return hasDefaultRetention && !map.hasDefaultRetention() ? next.withDefaultRetention() : next;
    }

    byte[] encode() {
        return new ByteWriter(64)
                .putShortString(topic)
                .putByte(exists ? 1 : 0)
                .putInt(usedQueues)
                .putByte(hasDefaultRetention ? 1 : 0)
                .toByteArray();
    }

    static PartitionUsage decode(byte[] bytes) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(bytes));
        return new PartitionUsage(in.getShortString(), in.getByte() != 0, in.getInt(), in.getByte() != 0);
    }
}

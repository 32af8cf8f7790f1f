package org.larchmq.protocol.rocketmq.remoting;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.QueueMap;

/**
 * Finds the queues that a placement change has added while a broadcasting consumer was stopped. Before its first pull, a client
 * asks for the end of each queue that its offset file lacks. In an added queue, starting there would skip messages.
 */
@NullMarked
final class BroadcastStarts {
    private final BitSet withoutOffset = new BitSet(0);
    private final BitSet started = new BitSet(0);

    void askedForEnd(int queueId) {
        if (isUnstarted(queueId)) withoutOffset.set(queueId);
    }

    void started(int queueId) {
        if (isUnstarted(queueId)) started.set(queueId);
    }

    boolean isUnstarted(int queueId) {
        return queueId >= 0 && queueId < PositionRequest.MAX_READ_QUEUES && !started.get(queueId);
    }

    /** Whether the consumer has an offset in an older queue, and none on this queue's shard. */
    boolean isAdded(int queueId, @Nullable QueueMap map) {
        if (map == null || !map.contains(queueId)) return false;
        String shard = map.shardOf(queueId);
        return withoutOffset.nextClearBit(0) < map.idOf(shard, 0)
                && IntStream.range(0, map.size())
                        .filter(id -> map.shardOf(id).equals(shard))
                        .allMatch(withoutOffset::get);
    }
}

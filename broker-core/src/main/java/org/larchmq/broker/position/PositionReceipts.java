package org.larchmq.broker.position;

import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.ownership.QueueIds;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.TopicPositions;

/** Tells a producer the position of its message. */
@NullMarked
public final class PositionReceipts {
    private PositionReceipts() {}

    /**
     * Call it before the confirmation is queued.
     *
     * @param key see {@link org.larchmq.broker.session.SessionOutput#positioned}
     */
    public static void sendWhenCommitted(Foundation shard, QueueIds ids, Client client, long key, FirstOffset stored) {
        Destination topic = shard.state().destination(stored.destinationId());
        if (topic == null || topic.positions() == null) return;
        // a scheduled message or a duplicate has not taken the row
        if (shard.state().nextQueueOffset(topic.id(), stored.priority()) <= stored.queueOffset()) return;
        IntUnaryOperator idOf = ids.idsOnceCommitted(topic);
        shard.cycle().whenCommitted(client.output(), () -> {
            TopicPositions.Position position = topic.positions().positionOf(stored.priority(), stored.queueOffset());
            if (position == null) return;
            int id = idOf.applyAsInt(position.queue());
            if (id != QueueMap.NONE) client.output().positioned(key, new PositionAnswer.At(id, position.offset()));
        });
    }
}

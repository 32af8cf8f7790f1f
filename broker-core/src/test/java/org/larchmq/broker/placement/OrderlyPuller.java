package org.larchmq.broker.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.QueueMap;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.ErrorCode;
import org.larchmq.routing.Routes;

/**
 * A RocketMQ group's only consumer, behind changing proxies. It starts a queue without an offset at the end, commits what it has
 * processed, and reads old positions again without its group.
 */
final class OrderlyPuller extends RoutedClient {
    private final String topic;
    private final String group;
    private final GroupHistory history;
    private final GroupHistory.Reader reader;
    private final Map<Integer, Progress> queues = new TreeMap<>();

    private static final class Progress {
        long next = PositionRequest.NONE;
        long committed = PositionRequest.NONE;
        /** Has the request that is under way. */
        Link link;
    }

    /** The topic must still be on main. */
    OrderlyPuller(SimulatedShards shards, GroupHistory history, String topic) {
        super(shards);
        this.topic = topic;
        this.group = "orderly@" + topic;
        this.history = history;
        this.reader = history.reader(group, topic);
        SimulatedClient client = shards.broker(Routes.MAIN).connect("");
        client.session.positions(
                client.request(reply -> {
                    var opened = (PositionAnswer.Queues) reply.answer();
                    for (int id = 0; id < opened.ranges().size(); id++) progress(id).next = 0;
                }),
                new PositionRequest.Open(topic, group));
        shards.advance(100);
        client.disconnect();
    }

    private Progress progress(int id) {
        return queues.computeIfAbsent(id, absent -> new Progress());
    }

    @Override
    public boolean isIdle() {
        return history.outstanding().isEmpty();
    }

    @Override
    protected void work() {
        SimulatedBroker proxy = shards.broker(shards.pick(shards.names));
        if (proxy == null) return;
        QueueMap map = proxy.shard.door().queueMap(topic);
        for (int id = 0; id < (map == null ? queues.size() : map.size()); id++) {
            Link link = link(map == null ? Routes.MAIN : map.shardOf(id));
            Progress queue = progress(id);
            if (link == null || (queue.link != null && !queue.link.isLost()) || !shards.oneIn(3)) continue;
            PositionRequest request = nextRequest(id, queue);
            queue.link = link;
            int requestId = link.client.request(reply -> answered(queue, request, reply));
            link.post(() -> link.client.session.positions(requestId, request));
        }
    }

    private PositionRequest nextRequest(int id, Progress queue) {
        if (queue.next == PositionRequest.NONE) return new PositionRequest.Describe(topic, group, id);
        if (queue.next != queue.committed)
            return new PositionRequest.Commit(topic, group, id, queue.next, PositionRequest.CommitMode.ADVANCE);
        boolean isReplay = shards.oneIn(4);
        long offset = isReplay ? shards.random.nextLong(queue.next + 1) : queue.next;
        return new PositionRequest.Read(topic, isReplay ? "" : group, id, offset, "", !isReplay, 32, 1 << 20, 0);
    }

    private void answered(Progress queue, PositionRequest request, Reply reply) {
        queue.link = null;
        if (reply.code() == ErrorCode.STALE_ROUTE || reply.code() == ErrorCode.SHARD_UNAVAILABLE) return;
        assertThat(reply.text()).as("lost or refused: %s", request).isEmpty();
        if (reply.answer() instanceof PositionAnswer.Queues all) {
            if (request.queue() >= all.ranges().size()) return;
            PositionAnswer.Range range = all.ranges().get(request.queue());
            queue.next = range.groupOffset() == PositionRequest.NONE ? range.max() : range.groupOffset();
        } else if (reply.answer() instanceof PositionAnswer.Batch batch) {
            assertThat(batch.status()).as("lost or renumbered").isNotEqualTo(PositionAnswer.Status.UNKNOWN_OFFSET);
            for (PositionAnswer.Message message : batch.messages()) {
                GroupHistory.Item item = GroupHistory.Item.of(message);
                history.positions.record(new PositionAnswer.At(request.queue(), message.offset()), item);
                if (request.group().equals(group)) reader.processNext(item);
            }
            if (request.group().equals(group)) queue.next = batch.next();
        } else {
            assertThat(reply.answer()).isEqualTo(new PositionAnswer.At(request.queue(), queue.next));
            queue.committed = queue.next;
        }
    }
}

package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.message.MessageRef;

class LaneTest {
    private final TestState shard = new TestState();
    private final ShardState state = shard.state;
    private final Destination topic = shard.topic("prices");

    private MemoryQueue.Message keepInMemory(Destination into) {
        MessageRef message = TestState.message(1, 4, 0, 0, 0);
        assertThat(state.keepInMemory(into, message.buffer(), message.at(), message.size(), 0, 0, null))
                .isTrue();
        MemoryQueue memory = into.lane(4).inMemory();
        return memory.get(memory.endOffset() - 1);
    }

    private void storeForWantOfMemory(Destination into) {
        long place = state.nextQueueOffset(into.id(), 4);
        shard.apply(new MessageStored().set(into.id(), 0, place, true, null, TestState.message(1, 4, 0, 0, 0)));
    }

    private void commit() {
        state.uncommittedRows().endBatch(shard.logEnd());
        state.uncommittedRows().committedUpTo(shard.logEnd());
    }

    @Test
    void aMessageWaitsWhileOneSubscriptionHasNotSettledIt() {
        Subscription eu = shard.durable(topic, "eu");
        Subscription us = shard.durable(topic, "us");
        shard.store(topic, 4, 6);
        shard.settle(eu, 4, 0, 5);
        shard.settle(us, 4, 0, 2);
        shard.settle(us, 4, 3, 3);
        Lane lane = topic.lane(4);
        assertThat(lane.isWaiting(1)).isFalse();
        assertThat(lane.isWaiting(2)).isTrue();
        assertThat(lane.isWaiting(3)).isFalse();
        assertThat(lane.nextWaiting(0)).isEqualTo(2);
        assertThat(lane.nextWaiting(3)).isEqualTo(5);
        shard.settle(eu, 4, 5, 1);
        assertThat(lane.nextWaiting(3)).isEqualTo(6);
    }

    /** The order of sending holds though one message is in the log and the next in memory (specification 6.2.9). */
    @Test
    void aMessageInMemoryIsBehindOlderOnesThatOverflowedIntoTheLogUntilTheyAreCommitted_6_2_9() {
        Destination queue = shard.queue("orders");
        shard.store(queue, 4, 1);
        commit();
        MemoryQueue.Message older = keepInMemory(queue);
        storeForWantOfMemory(queue);
        MemoryQueue.Message younger = keepInMemory(queue);
        Lane lane = queue.lane(4);
        assertThat(lane.isBehindUncommitted(older)).isFalse();
        assertThat(lane.isBehindUncommitted(younger)).isTrue();
        commit();
        assertThat(lane.isBehindUncommitted(younger)).isFalse();
    }

    /** A persistent message is not delivered before its flush; that is no reason to keep others waiting for it. */
    @Test
    void aMessageInMemoryIsNotBehindPersistentOnes() {
        Destination queue = shard.queue("orders");
        shard.store(queue, 4, 1);
        assertThat(queue.lane(4).isBehindUncommitted(keepInMemory(queue))).isFalse();
    }

    /** A rebuild may find millions of moved messages. What growing arrays leave behind is counted, too. */
    @Test
    void aMovedMessageCostsARebuildLittleHeap() {
        Destination queue = shard.queue("orders");
        shard.store(queue, 4, 1);
        Lane lane = queue.lane(4);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int rows = 100_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (long place = 0; place < rows; place++) lane.addEarly(place, place * 128, 128, 0, 0);
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / rows).isLessThan(64);
    }
}

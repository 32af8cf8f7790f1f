package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.journal.TransactionEntry.TransactionCommitted;
import org.larchmq.store.queue.Row;

class QueuesTest {
    private final TestState shard = new TestState();
    private final ShardState state = shard.state;
    private final Destination queue = shard.queue("orders");
    private final Row row = new Row();

    private void storeAt(long place) {
        shard.apply(new MessageStored().set(queue.id(), 0, place, false, null, shard.message(4)));
    }

    @Test
    void aMessageKeepsItsPlaceWhenThoseBeforeItWereLostToDamage() {
        storeAt(0);
        storeAt(5);
        assertThat(state.emptyPlaces()).isEqualTo(4);
        assertThat(queue.lane(4).logged().endOffset()).isEqualTo(6);
        assertThat(TestState.waiting(queue.onlySubscription(), 4)).containsExactly(0L, 5L);
    }

    @Test
    void aTransactionsMessagesKeepTheirPlacesToo() {
        storeAt(0);
        shard.apply(new TransactionCommitted(7, List.of(new FirstOffset(queue.id(), 4, 3)), new AckList()));
        assertThat(queue.lane(4).logged().endOffset()).isEqualTo(3);
        assertThat(TestState.waiting(queue.onlySubscription(), 4)).containsExactly(0L);
    }

    @Test
    void aMovedMessageIsReadFromItsNewPlaceUnlessItIsSettled() {
        shard.store(queue, 4, 2);
        shard.settle(queue.onlySubscription(), 4, 1, 1);
        queue.lane(4).logged().read(1, row);
        long former = row.physicalOffset();
        long moved =
                shard.apply(new MessageMoved(queue.id(), queue.id(), 0, false, null, null, null, 0, shard.message(4)));
        shard.apply(new MessageMoved(queue.id(), queue.id(), 1, false, null, null, null, 0, shard.message(4)));
        queue.lane(4).logged().read(0, row);
        assertThat(row.physicalOffset()).isEqualTo(moved);
        queue.lane(4).logged().read(1, row);
        assertThat(row.physicalOffset()).isEqualTo(former);
    }

    @Test
    void aMessageToAnEndedDestinationChangesNothing() {
        int ended = shard.queue("ended").id();
        shard.apply(new DestinationDeleted(ended));
        long before = shard.logEnd();
        shard.apply(new MessageStored().set(-99, 0, 0, false, null, shard.message(4)));
        shard.apply(new MessageMoved(ended, ended, 0, false, null, null, null, 0, shard.message(4)));
        assertThat(state.oldestNeeded(shard.logEnd())).isEqualTo(shard.logEnd()).isGreaterThan(before);
        assertThat(state.nextQueueOffset(ended, 4)).isZero();
    }

    @Test
    void theRowsOfATopicWithoutSubscriptionsAreGivenUp() {
        Destination topic = shard.topic("prices");
        shard.store(topic, 4, 2 * Queues.RELEASE_STEP);
        assertThat(topic.lane(4).logged().startOffset()).isGreaterThan(Queues.RELEASE_STEP);
        assertThat(state.oldestNeeded(shard.logEnd())).isEqualTo(shard.logEnd());
    }

    @Test
    void theLogIsNeededFromTheOldestMessageThatSomebodyWaitsFor() {
        Destination topic = shard.topic("prices");
        Subscription eu = shard.durable(topic, "eu");
        Subscription us = shard.durable(topic, "us");
        long first = shard.logEnd();
        shard.store(topic, 4, 3);
        shard.settle(eu, 4, 0, 3);
        shard.settle(us, 4, 0, 1);
        assertThat(state.oldestNeeded(shard.logEnd())).isEqualTo(first + TestState.ENTRY_BYTES);
        shard.settle(us, 4, 1, 2);
        assertThat(state.oldestNeeded(shard.logEnd())).isEqualTo(shard.logEnd());
    }

    /** The entry that gave it its place was lost to damage, and accepted as lost. */
    @Test
    void aCopyOfAMessageWhoseFirstEntryIsLostHasItsPlace() {
        storeAt(0);
        long moved =
                shard.apply(new MessageMoved(queue.id(), queue.id(), 3, false, null, null, null, 0, shard.message(4)));
        assertThat(TestState.waiting(queue.onlySubscription(), 4)).containsExactly(0L, 3L);
        queue.lane(4).logged().read(3, row);
        assertThat(row.physicalOffset()).isEqualTo(moved);
        assertThat(state.nextQueueOffset(queue.id(), 4)).isEqualTo(4);
    }
}

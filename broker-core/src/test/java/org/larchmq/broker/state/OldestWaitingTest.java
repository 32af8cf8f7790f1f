package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.BranchEntry.BranchPrepared;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.message.BranchId;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.store.catalog.CatalogKey;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.ConsumeQueueStore;

/** An answer that is too early calls a whole log incomplete; one that is too late lets a missing file pass. */
class OldestWaitingTest {
    private static final long BOUND = 1L << 40;

    private final TestState shard = new TestState();
    private final Destination orders = shard.queue("orders");
    private final Map<CatalogKey, byte[]> catalog = new HashMap<>();

    /** No test here has so many messages that a queue or the schedule stores a page. */
    private long oldestBefore(long bound) {
        catalog.putAll(shard.checkpoint());
        return OldestWaiting.before(bound, catalog, new ConsumeQueueStore(new SimulatedDisk(1), "queues"));
    }

    private long store(Destination to, int priority) {
        long at = shard.logEnd();
        shard.store(to, priority, 1);
        return at;
    }

    private long store(long transactionId, long place, MessageRef message) {
        return shard.apply(new MessageStored().set(orders.id(), transactionId, place, false, null, message));
    }

    @Test
    void aMessageWaitsUntilItsLastSubscriptionHasSettledIt() {
        Destination prices = shard.topic("prices");
        Subscription quick = shard.durable(prices, "quick");
        Subscription slow = shard.durable(prices, "slow");
        long first = store(prices, 9);
        long second = store(orders, 0);
        shard.settle(quick, 9, 0, 1);
        assertThat(oldestBefore(BOUND)).isEqualTo(first);
        assertThat(oldestBefore(first - 8)).isEqualTo(first - 8);
        shard.settle(slow, 9, 0, 1);
        assertThat(oldestBefore(BOUND)).isEqualTo(second);
        shard.settle(orders.onlySubscription(), 0, 0, 1);
        assertThat(oldestBefore(BOUND)).isEqualTo(BOUND);
    }

    @Test
    void settledRowsAfterAMovedMessageDoNotCount() {
        long first = store(orders, 4);
        store(orders, 4);
        long third = store(orders, 4);
        shard.settle(orders.onlySubscription(), 4, 1, 1);
        shard.apply(MessageMoved.of(orders.id(), 0, false, shard.payloadAt(first)));
        assertThat(oldestBefore(BOUND)).isEqualTo(third);
    }

    @Test
    void aLargeMessageBeginsWithItsBody() {
        store(0, 0, TestState.large(128));
        assertThat(oldestBefore(BOUND)).isEqualTo(128);
    }

    /** The schedule is read in pages of 2,048, in the order of delivery. */
    @Test
    void theDelayedMessageThatIsDueLastCountsToo() {
        long first = shard.logEnd();
        for (int i = 0; i < 2049; i++) {
            store(0, MessageEntry.DELAYED, TestState.message(i, 4, MessageLayout.FLAG_PERSISTENT, 0, 10_000 - i));
        }
        assertThat(oldestBefore(BOUND)).isEqualTo(first);
    }

    @Test
    void anUndecidedHalfWaits() {
        HalfTerms terms = new HalfTerms(0, 1, 1_000, 0, 2_000, "shop", "");
        long at = shard.apply(new HalfStored(orders.id(), HalfEntry.NEW, null, terms, shard.message(4)));
        assertThat(oldestBefore(BOUND)).isEqualTo(at);
    }

    /** A transaction that is not prepared has ended with its broker. */
    @Test
    void aStagedMessageWaitsOnceItsBranchIsPrepared() {
        long at = store(7, MessageEntry.IN_TRANSACTION, shard.message(4));
        assertThat(oldestBefore(BOUND)).isEqualTo(BOUND);
        shard.apply(new BranchPrepared(7, new BranchId(1, new byte[] {1}, new byte[] {1}), "", 1_000, new AckList()));
        assertThat(oldestBefore(BOUND)).isEqualTo(at);
    }

    @Test
    void aLargeMessageOfAPreparedBranchBeginsWithItsBody() {
        store(7, MessageEntry.IN_TRANSACTION, TestState.large(128));
        shard.apply(new BranchPrepared(7, new BranchId(1, new byte[] {1}, new byte[] {1}), "", 1_000, new AckList()));
        assertThat(oldestBefore(BOUND)).isEqualTo(128);
    }
}

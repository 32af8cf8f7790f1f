package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.RetryLater;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.TestState;
import org.larchmq.broker.transaction.BranchPlaces;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.queue.Row;

/** A message that gets a later place at a stop is the same message there, for each subscription. */
class OverflowRowsTest {
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final ShardState state = broker.shard.state();
    private final Journal journal = broker.journal();
    private long sequence;

    /** What a subscription would be given. */
    private record Waiting(long physicalOffset, boolean isVolatile, int deliveryCount, int attempts) {}

    private Destination create(DestinationKind kind, String name) {
        int id = state.nextId();
        journal.append(new DestinationCreated(id, kind, name));
        return state.destination(id);
    }

    private void subscribe(Destination topic, String name) {
        Terms terms = new Terms("client", name, false, false, "");
        journal.append(new SubscriptionCreated(state.nextId(), topic.id(), terms));
    }

    private long store(Destination to, boolean isVolatile) {
        MessageRef message = TestState.message(++sequence, 4, isVolatile ? 0 : MessageLayout.FLAG_PERSISTENT, 0, 0);
        long place = state.nextQueueOffset(to.id(), 4);
        return journal.append(new MessageStored().set(to.id(), 0, place, isVolatile, null, message));
    }

    private OverflowRows overflow(Destination of, long oldestInMemory) {
        BranchPlaces places = new BranchPlaces(state, journal);
        return new OverflowRows(journal, places, row -> false, Runnable::run, of, of.lane(4), oldestInMemory);
    }

    private static List<Waiting> waiting(Subscription subscription) {
        Cursor cursor = subscription.logged(4);
        Row row = new Row();
        List<Waiting> all = new ArrayList<>();
        for (long place : TestState.waiting(subscription, 4)) {
            subscription.destination().lane(4).logged().read(place, row);
            boolean isVolatile = ShardState.isVolatile(row.flags());
            all.add(new Waiting(row.physicalOffset(), isVolatile, cursor.deliveryCount(place), cursor.attempts(place)));
        }
        return all;
    }

    private void settleOrReturn(Subscription subscription, long place, Random random) {
        OffsetRanges one = OffsetRanges.of(place);
        if (random.nextInt(3) == 0) journal.append(new Settled(subscription.id(), 4, one));
        for (int left = random.nextInt(4); left > 0; left--) {
            journal.append(new Returned(subscription.id(), 4, one, random.nextBoolean()));
        }
    }

    @Test
    void youngerVolatileMessagesGoLastWithTheirCounts() {
        for (long seed = 1; seed <= 20; seed++) {
            Random random = new Random(seed);
            Destination topic = create(DestinationKind.TOPIC, "prices" + seed);
            for (String name : List.of("eu", "us")) subscribe(topic, name + seed);
            long oldestInMemory = random.nextInt(10);
            Set<Long> moved = new HashSet<>();
            for (long place = 0; place < 20; place++) {
                boolean isVolatile = random.nextInt(3) > 0;
                long at = store(topic, isVolatile);
                if (isVolatile && place >= oldestInMemory) moved.add(at);
                for (Subscription each : topic.subscriptions()) settleOrReturn(each, place, random);
            }
            List<List<Waiting>> expected = new ArrayList<>();
            for (Subscription each : topic.subscriptions()) {
                List<Waiting> before = waiting(each);
                before.sort(Comparator.comparing((Waiting message) -> moved.contains(message.physicalOffset())));
                expected.add(before);
            }
            OverflowRows overflow = overflow(topic, oldestInMemory);
            overflow.moveOlderThan(random.nextInt(20));
            overflow.moveOlderThan(Long.MAX_VALUE);
            for (int i = 0; i < expected.size(); i++) {
                List<Waiting> after = waiting(topic.subscriptions().get(i));
                assertThat(after).as("seed %d", seed).isEqualTo(expected.get(i));
            }
        }
    }

    /** Sent in the order: memory, first, memory, second. The stop stores the two of memory. */
    @Test
    void rowsGoBetweenTheMessagesFromMemory_6_2_9() {
        Destination orders = create(DestinationKind.QUEUE, "orders");
        long first = store(orders, true);
        long second = store(orders, true);
        OverflowRows overflow = overflow(orders, 0);
        overflow.moveOlderThan(0);
        long beforeFirst = store(orders, true);
        overflow.moveOlderThan(1);
        long beforeSecond = store(orders, true);
        overflow.moveOlderThan(Long.MAX_VALUE);
        assertThat(waiting(orders.onlySubscription()))
                .extracting(Waiting::physicalOffset)
                .containsExactly(beforeFirst, first, beforeSecond, second);
    }

    /** At a new place it would count as sent after the crash, and might be delivered a second time. */
    @Test
    void whatACrashHasLostKeepsItsPlace() {
        Destination orders = create(DestinationKind.QUEUE, "orders");
        store(orders, true);
        journal.startEpoch(state.epoch() + 1);
        store(orders, true);
        overflow(orders, 0).moveOlderThan(Long.MAX_VALUE);
        assertThat(TestState.waiting(orders.onlySubscription(), 4)).containsExactly(0L, 2L);
    }

    @Test
    void aMessageKeepsItsRedeliveryDelayAtItsNewPlace() {
        Destination orders = create(DestinationKind.QUEUE, "orders");
        Subscription subscription = orders.onlySubscription();
        for (int i = 0; i < 3; i++) store(orders, true);
        for (long place : List.of(0L, 2L)) {
            journal.append(new RetryLater(subscription.id(), 4, 5_000 + place, OffsetRanges.of(place)));
            journal.append(new Returned(subscription.id(), 4, OffsetRanges.of(place), true));
        }
        overflow(orders, 0).moveOlderThan(Long.MAX_VALUE);
        Map<Long, Long> readyAt = new HashMap<>();
        subscription.logged(4).backOffs().forEach(readyAt::put);
        assertThat(readyAt).isEqualTo(Map.of(3L, 5_000L, 5L, 5_002L));
    }
}

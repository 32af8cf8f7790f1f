package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.Entry;
import org.larchmq.broker.journal.FanOut;
import org.larchmq.broker.journal.ForwardEntry.MessageForwarded;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.RetentionEntry.RetentionStarted;
import org.larchmq.broker.journal.RetentionEntry.SubscriptionRewound;
import org.larchmq.broker.journal.ScheduleEntry.DelayDue;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.journal.TopologyEntry.PatternCreated;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.broker.journal.TransactionEntry.TransactionCommitted;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.store.catalog.CatalogKey;
import org.larchmq.store.queue.Row;

/** Repair has given up the entries that made the destinations: whole messages get to them with the next head. */
class StandInsTest {
    private static final long TRANSACTION = 7;

    /** A log, and the state of somebody who reads what repair has left of it. */
    private static final class Logs {
        final TestState whole = new TestState();
        final ShardState repaired = new TestState().state;
        final List<Long> lost = new ArrayList<>();

        Logs() {
            whole.apply(new EpochStarted(1));
        }

        void append(Entry entry, boolean isLost) {
            long at = whole.apply(entry);
            if (isLost) lost.add(at);
            else repaired.apply(at, TestState.ENTRY_BYTES, entry);
        }

        void store(Destination to, int priority, boolean isLost) {
            long place = whole.state.nextQueueOffset(to.id(), priority);
            append(new MessageStored().set(to.id(), 0, place, false, null, whole.message(priority)), isLost);
        }

        void storeDelayed(Destination to) {
            MessageRef message = TestState.message(99, 4, MessageLayout.FLAG_PERSISTENT, 0, 5_000);
            append(new MessageStored().set(to.id(), 0, MessageEntry.DELAYED, false, null, message), false);
        }

        /** Returns where the entry stands. @param onlyFor id of a topic's subscription; 0 for all */
        long forward(Destination to, int onlyFor) {
            long at = whole.logEnd();
            long place = whole.state.nextQueueOffset(to.id(), 4);
            Detour detour = new Detour(0, Detour.IN_MEMORY, 0, Trail.ofMoved(DestinationKind.QUEUE, "orders"));
            append(new MessageForwarded(to.id(), to.id(), onlyFor, place, detour, whole.message(4)), false);
            return at;
        }

        void stage(Destination to) {
            long position = whole.state.openTransactions().nextPosition(TRANSACTION);
            FanOut named = whole.state.patterns().matching(to).isEmpty() ? null : new FanOut(to.name(), List.of());
            append(
                    new MessageStored()
                            .set(to.id(), TRANSACTION, position, false, null, whole.message(4))
                            .withFanOut(named),
                    false);
        }

        void commit() {
            append(new TransactionCommitted(TRANSACTION, whole.state.placesOf(TRANSACTION), new AckList()), false);
        }

        void relocate(Destination in, long queueOffset) {
            Row row = new Row();
            in.lane(4).logged().read(queueOffset, row);
            append(MessageMoved.of(in.id(), queueOffset, false, whole.payloadAt(row.physicalOffset())), false);
        }

        /** Returns how many messages are missed. */
        long readNextHead() {
            whole.beginSegment();
            whole.head().forEach(part -> repaired.apply(whole.logEnd(), 0, part));
            return repaired.settleMissing();
        }
    }

    /** Where in the log the messages stand that a subscription waits for, in their order. */
    private static List<Long> entriesOf(Subscription subscription, int priority) {
        List<Long> entries = new ArrayList<>();
        Row row = new Row();
        for (long place : TestState.waiting(subscription, priority)) {
            subscription.destination().lane(priority).logged().read(place, row);
            entries.add(row.physicalOffset());
        }
        return entries;
    }

    private static void step(Logs logs, Subscription of, Random random) {
        int priority = random.nextInt(3);
        long end = logs.whole.state.nextQueueOffset(of.destination().id(), priority);
        boolean isLost = random.nextInt(4) == 0;
        if (end == 0 || random.nextInt(3) > 0) logs.store(of.destination(), priority, isLost);
        else logs.append(new Settled(of.id(), priority, OffsetRanges.of(random.nextLong(end))), isLost);
    }

    @Test
    void eachSubscriptionGetsTheWholeMessagesItWaitsFor() {
        for (long seed = 1; seed <= 50; seed++) {
            Random random = new Random(seed);
            Logs logs = new Logs();
            Destination prices = logs.whole.topic("prices");
            List<Subscription> all = List.of(
                    logs.whole.queue("orders").onlySubscription(),
                    logs.whole.durable(prices, "eu"),
                    logs.whole.durable(prices, "us"));
            for (int left = 1 + random.nextInt(80); left > 0; left--) step(logs, all.get(random.nextInt(3)), random);
            long missed = logs.readNextHead();
            long lost = 0;
            for (Subscription each : all) {
                for (int priority = 0; priority < 3; priority++) {
                    List<Long> expected = entriesOf(each, priority);
                    lost += expected.stream().filter(logs.lost::contains).count();
                    expected.removeAll(logs.lost);
                    assertThat(entriesOf(logs.repaired.durableSubscription(each.id()), priority))
                            .as("seed %d", seed)
                            .isEqualTo(expected);
                }
            }
            assertThat(missed).as("seed %d", seed).isEqualTo(lost);
        }
    }

    /** The log starts in the middle of a queue's life, and relocates its backlog in any order. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void relocatedAndTransactedMessagesOutliveTheFirstSnapshot(boolean hasNextHead) {
        for (long seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            Logs logs = new Logs();
            Destination orders = logs.whole.queue("orders");
            Subscription queue = orders.onlySubscription();
            logs.whole.store(orders, 4, random.nextInt(3000));
            long start = logs.whole.state.nextQueueOffset(orders.id(), 4);
            for (long at = 0; at < start; at++) if (random.nextInt(100) > 0) logs.whole.settle(queue, 4, at, 1);
            for (int i = random.nextInt(3); i > 0; i--) {
                long position = logs.whole.state.openTransactions().nextPosition(TRANSACTION);
                logs.whole.apply(new MessageStored()
                        .set(orders.id(), TRANSACTION, position, false, null, logs.whole.message(4)));
            }
            long logStart = logs.whole.logEnd();
            for (int left = 20; left > 0; left--) {
                List<Long> waiting = TestState.waiting(queue, 4);
                long any = waiting.isEmpty() ? -1 : waiting.get(random.nextInt(waiting.size()));
                switch (random.nextInt(any < 0 ? 3 : 5)) {
                    case 0 -> logs.store(orders, 4, false);
                    case 1 -> logs.stage(orders);
                    case 2 -> logs.commit();
                    case 3 -> logs.relocate(orders, any);
                    default -> logs.append(new Settled(queue.id(), 4, OffsetRanges.of(any)), false);
                }
            }
            logs.commit();
            List<Long> backlog = TestState.waiting(queue, 4);
            List<Long> entries = entriesOf(queue, 4);
            for (int i = 0; i < backlog.size(); i++)
                if (entries.get(i) < logStart) logs.relocate(orders, backlog.get(i));

            assertThat(hasNextHead ? logs.readNextHead() : logs.repaired.settleMissing(logStart))
                    .as("seed %d", seed)
                    .isZero();
            assertThat(entriesOf(logs.repaired.durableSubscription(queue.id()), 4))
                    .as("seed %d", seed)
                    .isEqualTo(entriesOf(queue, 4));
        }
    }

    @Test
    void aWildcardSubscriptionGetsItsTransactedMessagesWithTheNextHead() {
        Logs logs = new Logs();
        int patternId = logs.whole.state.nextId();
        logs.whole.apply(new PatternCreated(patternId, "prices.>"));
        Subscription audit = logs.whole.durable(logs.whole.state.destination(patternId), "audit");
        for (String topic : List.of("prices.eur", "news", "prices.usd")) logs.stage(logs.whole.topic(topic));
        logs.commit();
        assertThat(logs.readNextHead()).isZero();
        assertThat(entriesOf(logs.repaired.durableSubscription(audit.id()), 4))
                .hasSize(2)
                .isEqualTo(entriesOf(audit, 4));
    }

    @Test
    void aLostTopicShiftsNoOtherMessageOfAWildcardSubscription() {
        Logs logs = new Logs();
        logs.readNextHead();
        logs.append(new PatternCreated(1, "prices.>"), false);
        logs.append(new SubscriptionCreated(2, 1, new Terms("client", "audit", false, false, "")), false);
        logs.append(new DestinationCreated(3, DestinationKind.TOPIC, "prices.eur"), true);
        logs.append(new DestinationCreated(4, DestinationKind.TOPIC, "prices.usd"), false);
        logs.append(new DestinationCreated(5, DestinationKind.TOPIC, "news.sport"), true);
        logs.append(new PatternCreated(6, "news.>"), false);
        for (int topic : List.of(3, 5, 4, 3, 4, 5, 4)) logs.stage(logs.whole.state.destination(topic));
        logs.commit();
        logs.append(new Settled(2, 4, OffsetRanges.of(0)), false);
        List<Long> expected = entriesOf(logs.whole.state.durableSubscription(2), 4);
        assertThat(entriesOf(logs.repaired.durableSubscription(3), 4))
                .hasSize(2)
                .contains(expected.remove(1));
        assertThat(entriesOf(logs.repaired.durableSubscription(2), 4)).isEqualTo(expected);
        assertThat(TestState.waiting(logs.repaired.durableSubscription(2), 4)).containsExactly(1L, 3L, 4L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rewoundMessagesAreInTheStandIn(boolean isSnapshotLost) {
        Logs logs = new Logs();
        if (!isSnapshotLost) logs.readNextHead();
        Destination orders = logs.whole.queue("orders");
        logs.append(new RetentionStarted(orders.id(), logs.whole.state.nextId(), 0), isSnapshotLost);
        for (int i = 0; i < 2 * Queues.RELEASE_STEP; i++) logs.store(orders, 4, false);
        logs.append(new Settled(orders.id(), 4, TestState.places(0, 2 * Queues.RELEASE_STEP)), false);
        logs.append(new SubscriptionRewound(orders.id(), Collections.nCopies(Destination.PRIORITIES, 5L)), false);
        assertThat(logs.repaired.settleMissing()).isZero();
        assertThat(entriesOf(logs.repaired.durableSubscription(orders.id()), 4))
                .hasSize(2 * Queues.RELEASE_STEP - 5)
                .isEqualTo(entriesOf(orders.onlySubscription(), 4));
    }

    @Test
    void aTopicsStandInOmitsConsumedMessagesThatTheLogNoLongerHas() {
        Logs logs = new Logs();
        Destination prices = logs.whole.topic("prices");
        MessageRef delayed = TestState.message(99, 4, MessageLayout.FLAG_PERSISTENT, 0, 5_000);
        logs.whole.apply(new MessageStored().set(prices.id(), 0, MessageEntry.DELAYED, false, null, delayed));
        long logStart = logs.whole.logEnd();
        logs.append(new DelayDue(logs.whole.state.schedule().due(5_000, 10)), false);
        assertThat(logs.repaired.settleMissing(logStart)).isZero();
        assertThat(logs.repaired.nextQueueOffset(prices.id(), 4)).isOne();
        assertThat(TestState.waiting(logs.repaired.durableSubscription(prices.id()), 4))
                .isEmpty();
    }

    @Test
    void aDeletedQueueGetsNoStandInAtACommit() {
        TestState shard = new TestState();
        Destination gone = shard.queue("gone");
        shard.stage(TRANSACTION, gone);
        shard.apply(new DestinationDeleted(gone.id()));
        shard.apply(new TransactionCommitted(TRANSACTION, shard.state.placesOf(TRANSACTION), new AckList()));
        assertThat(shard.state.destinations()).isEmpty();
    }

    @Test
    void aDelayedMessageGoesToItsRealQueue() {
        Logs logs = new Logs();
        logs.storeDelayed(logs.whole.queue("orders"));
        logs.readNextHead();
        assertThat(logs.repaired.find(false, "orders").delayedMessages()).isEqualTo(1);
        assertThat(logs.repaired.schedule().due(5_000, 10).size()).isEqualTo(1);
    }

    @Test
    void messagesOfADeletedQueueDoNotComeBack() {
        Logs logs = new Logs();
        Destination gone = logs.whole.queue("gone");
        logs.store(gone, 4, false);
        logs.storeDelayed(gone);
        logs.append(new DestinationDeleted(gone.id()), true);
        assertThat(logs.readNextHead()).isZero();
        assertThat(logs.repaired.destinations()).isEmpty();
        assertThat(logs.repaired.schedule().size()).isZero();
        assertThat(logs.repaired.schedule().due(5_000, 10).size()).isZero();
    }

    /** The two have one id, so that the stand-in's deletion would be the real queue's. */
    @Test
    void theNextCheckpointKeepsTheRealQueue() {
        Logs logs = new Logs();
        Destination orders = logs.whole.queue("orders");
        logs.store(orders, 4, false);
        logs.readNextHead();
        CheckpointCodec.Changed changed = logs.repaired.drainChanged();
        CatalogKey record = new CatalogKey("destination", orders.id());
        assertThat(changed.puts()).containsKey(record);
        assertThat(changed.deletes()).doesNotContain(record);
        assertThat(logs.repaired.find(false, Destination.STAND_IN_PREFIX + orders.id()))
                .isNull();
    }

    @Test
    void aForwardedMessageWaitsInAStandInAndThenInItsRealQueue() {
        Logs logs = new Logs();
        Destination dead = logs.whole.queue("dead");
        long at = logs.forward(dead, 0);
        Destination standIn = logs.repaired.find(false, Destination.STAND_IN_PREFIX + dead.id());
        assertThat(standIn).isNotNull();
        assertThat(entriesOf(standIn.onlySubscription(), 4)).containsExactly(at);
        assertThat(logs.readNextHead()).isZero();
        assertThat(entriesOf(logs.repaired.durableSubscription(dead.id()), 4)).containsExactly(at);
    }

    @Test
    void aMessageThatWasBroughtBackToOneSubscriptionGetsThere() {
        Logs logs = new Logs();
        Destination prices = logs.whole.topic("prices");
        Subscription eu = logs.whole.durable(prices, "eu");
        Subscription us = logs.whole.durable(prices, "us");
        long at = logs.forward(prices, eu.id());
        assertThat(logs.readNextHead()).isZero();
        assertThat(entriesOf(logs.repaired.durableSubscription(eu.id()), 4)).containsExactly(at);
        assertThat(entriesOf(logs.repaired.durableSubscription(us.id()), 4)).isEmpty();
    }
}

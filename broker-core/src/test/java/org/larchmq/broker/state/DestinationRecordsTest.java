package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.Terms;

/** A checkpoint and a segment's head say the same of a destination. */
class DestinationRecordsTest {
    private final TestState shard = new TestState();
    private final Destination prices = shard.topic("prices");

    private List<Destination> fromBothRecords() {
        shard.checkpoint();
        shard.beginSegment();
        return List.of(
                shard.restored().destination(prices.id()), shard.rebuilt().destination(prices.id()));
    }

    /** Other terms would make it another subscription (8.3); an earlier beginning would give it more (7.9). */
    @Test
    void aSubscriptionKeepsItsTermsAndItsBeginning() {
        List<String> made = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int id = shard.state.nextId();
            Terms terms = new Terms(i == 0 ? "" : "client", "name" + i, i % 2 == 0, i >= 2, "a = 1 ".repeat(i));
            long at = shard.apply(new SubscriptionCreated(id, prices.id(), terms));
            made.add(id + " " + at + " " + SubscriptionTerms.durable(terms));
        }
        for (Destination read : fromBothRecords()) {
            assertThat(read.subscriptions().stream().map(each -> each.id() + " " + each.beganAt() + " " + each.terms()))
                    .containsExactlyElementsOf(made);
        }
    }

    /** It would keep every message of the topic for ever. */
    @Test
    void aSubscriptionThatIsNotDurableIsLeftOut() {
        SubscriptionTerms passing = new SubscriptionTerms("", "passing", false, true, false, "");
        shard.state.subscribe(prices, passing, shard.logEnd()).logged(4);
        Subscription durable = shard.durable(prices, "lasting");
        shard.store(prices, 4, 2);
        shard.settle(durable, 4, 0, 2);
        for (Destination read : fromBothRecords()) {
            assertThat(read.subscriptions()).extracting(Subscription::id).containsExactly(durable.id());
            assertThat(read.lane(4).nextWaiting(0)).isEqualTo(2);
        }
    }

    /** Without the second, non-persistent messages that a crash has lost would be delivered after the next start. */
    @Test
    void eachLaneKeepsItsEndAndWhatACrashLost() {
        shard.durable(prices, "eu");
        for (int priority : new int[] {0, 9}) shard.store(prices, priority, 1 + priority);
        shard.apply(new EpochStarted(2));
        for (int priority : new int[] {0, 9}) shard.store(prices, priority, 2);
        for (Destination read : fromBothRecords()) {
            assertThat(read.lane(4)).isNull();
            for (int priority : new int[] {0, 9}) {
                assertThat(read.lane(priority).volatileLostBelow()).isEqualTo(1 + priority);
                assertThat(read.lane(priority).logged().endOffset()).isEqualTo(3 + priority);
            }
        }
    }
}

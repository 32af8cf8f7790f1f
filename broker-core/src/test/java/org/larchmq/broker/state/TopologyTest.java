package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.TopologyEntry.DestinationCreated;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionCreated;
import org.larchmq.broker.journal.TopologyEntry.SubscriptionDeleted;
import org.larchmq.broker.journal.TopologyEntry.Terms;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.catalog.CatalogKey;

/** Destinations and durable subscriptions come, go, and are there again after a restart. */
class TopologyTest {
    private static final Terms TERMS = new Terms("client", "eu", false, false, "");

    private final TestState shard = new TestState();
    private final ShardState state = shard.state;

    @Test
    void aNumberIsNeverUsedTwice() {
        Destination first = shard.queue("orders");
        shard.apply(new DestinationDeleted(first.id()));
        Destination second = shard.queue("orders");
        assertThat(second.id()).isGreaterThan(first.id());
        Subscription subscription = shard.durable(shard.topic("prices"), "eu");
        shard.apply(new SubscriptionDeleted(subscription.id()));
        shard.checkpoint();
        assertThat(shard.restored().nextId()).isEqualTo(state.nextId()).isGreaterThan(subscription.id());
        assertThat(shard.replayed().nextId()).isEqualTo(state.nextId());
    }

    @Test
    void whenAllNumbersAreUsedNothingMoreIsMadeAndNothingIsReplaced() {
        ByteWriter record =
                new ByteWriter(16).putInt(Integer.MAX_VALUE - 1).putInt(1).putByte(0);
        CheckpointCodec.restore(state, Map.of(new CatalogKey("shard", 0), record.toByteArray()));
        Destination last = shard.queue("last");
        assertThat(last.id()).isEqualTo(Integer.MAX_VALUE - 1);
        assertThatThrownBy(state::nextId)
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("start the broker with a new one");
        shard.checkpoint();
        assertThatThrownBy(shard.restored()::nextId).isInstanceOf(ProtocolException.class);
    }

    @Test
    void aNewSubscriptionGetsWhatIsPublishedFromNowOn() {
        Destination topic = shard.topic("prices");
        shard.durable(topic, "first");
        shard.store(topic, 4, 3);
        Subscription late = shard.durable(topic, "late");
        shard.store(topic, 4, 2);
        shard.store(topic, 9, 1);
        assertThat(TestState.waiting(late, 4)).containsExactly(3L, 4L);
        assertThat(TestState.waiting(late, 9)).containsExactly(0L);
    }

    @Test
    void aNewSubscriptionTakesThePlaceOfTheOneWithItsName() {
        Destination before = shard.topic("prices");
        Subscription replaced = shard.durable(before, "eu");
        Subscription other = shard.durable(before, "us");
        shard.store(before, 4, 3);
        Destination after = shard.topic("news");
        Subscription made = shard.durable(after, "eu");
        assertThat(replaced.isGone()).isTrue();
        assertThat(before.subscriptions()).containsExactly(other);
        assertThat(state.findSubscription(true, "client", "eu")).isSameAs(made);
        assertThat(state.durableSubscriptions()).isEqualTo(2);
        assertThat(shard.replayed().durableSubscriptions()).isEqualTo(2);
        shard.checkpoint();
        assertThat(shard.restored().durableSubscriptions()).isEqualTo(2);
    }

    @Test
    void whatNobodyWaitsForAnyMoreGoesWithTheSubscription() {
        Destination topic = shard.topic("prices");
        Subscription only = shard.durable(topic, "only");
        shard.store(topic, 4, 10);
        shard.apply(new SubscriptionDeleted(only.id()));
        assertThat(only.isGone()).isTrue();
        assertThat(topic.hasDurableSubscriptions()).isFalse();
        assertThat(state.oldestNeeded(shard.logEnd())).isEqualTo(shard.logEnd());
    }

    @Test
    void entriesAboutWhatIsNotThereChangeNothing() {
        Destination topic = shard.topic("prices");
        shard.apply(new DestinationDeleted(99));
        shard.apply(new SubscriptionDeleted(99));
        shard.apply(new SubscriptionCreated(50, 99, TERMS));
        assertThat(state.destinations()).containsExactly(topic);
        assertThat(state.durableSubscriptions()).isZero();
        assertThat(state.nextId()).as("the number is used all the same").isEqualTo(51);
    }

    @Test
    void aDestinationComesBackWithEverySubscriptionsOwnPlace() {
        Destination topic = shard.topic("prices");
        for (int i = 0; i < 20; i++) shard.durable(topic, "s" + i);
        shard.store(topic, 4, 20);
        for (int i = 0; i < 20; i++) shard.settle(topic.subscriptions().get(i), 4, 0, i + 1);
        shard.checkpoint();
        Destination restored = shard.restored().find(true, "prices");
        for (Subscription each : restored.subscriptions()) {
            long settled = 1 + Long.parseLong(each.terms().name().substring(1));
            assertThat(each.logged(4).lowWater()).isEqualTo(settled);
        }
        shard.apply(new DestinationCreated(state.nextId(), DestinationKind.QUEUE, "prices"));
        assertThat(state.find(true, "prices")).isSameAs(topic);
    }

    @Test
    void aStandInGetsNoSubscriptions() {
        shard.apply(new MessageStored().set(1, 0, 0, false, null, shard.message(4)));
        shard.apply(new SubscriptionCreated(3, 1, TERMS));
        assertThat(state.destination(1).subscriptions()).hasSize(1);
    }
}

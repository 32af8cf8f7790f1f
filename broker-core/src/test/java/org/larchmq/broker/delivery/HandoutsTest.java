package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.TestState;

class HandoutsTest {
    private final TestState shard = new TestState();
    private final Destination orders = shard.queue("orders");
    private final Subscription subscription = orders.onlySubscription();
    private final Handouts handouts = new Handouts(subscription);

    private void keepInMemory(int messages) {
        for (int i = 0; i < messages; i++) {
            var message = shard.message(4);
            assertThat(shard.state.keepInMemory(orders, message.buffer(), message.at(), message.size(), 0, 0, null))
                    .isTrue();
        }
    }

    @Test
    void theLogAndMemoryAreHandedOutApartAndSoIsEachPriority() {
        handouts.logged(4).take(0);
        assertThat(handouts.of(4, false).isAvailable(0)).isFalse();
        assertThat(handouts.of(4, true).isAvailable(0)).isTrue();
        assertThat(handouts.of(5, false).isAvailable(0)).isTrue();
        assertThat(handouts.logged(4)).isSameAs(handouts.of(4, false));
    }

    @Test
    void whatWasNeverHandedOutIsCounted() {
        shard.store(orders, 4, 5);
        keepInMemory(3);
        shard.state.recovered(); // everything is visible
        Lane lane = orders.lane(4);
        assertThat(handouts.untouched(lane)).isEqualTo(8);
        handouts.logged(4).takeNext(5);
        handouts.inMemory(4).takeNext(3);
        assertThat(handouts.untouched(lane)).isEqualTo(6);
        shard.settle(subscription, 4, 0, 4);
        assertThat(handouts.untouched(lane)).as("behind the settled ones").isEqualTo(3);
    }

    @Test
    void aDeliveryCountIsThatOfTheMessageWhereItIs() {
        shard.store(orders, 4, 1);
        keepInMemory(1);
        shard.apply(new Returned(subscription.id(), 4, TestState.places(0, 1), true));
        assertThat(handouts.deliveryCount(4, 0, false)).isEqualTo(2);
        assertThat(handouts.deliveryCount(4, 0, true)).isEqualTo(1);
        shard.state.returnInMemory(subscription, 4, 0, true);
        shard.state.returnInMemory(subscription, 4, 0, true);
        assertThat(handouts.deliveryCount(4, 0, true)).isEqualTo(3);
    }

    @Test
    void theNextDelayIsTheEarlierOneOfLogAndMemory() {
        handouts.logged(4).makeReadyLater(3, 100, 0);
        handouts.logged(4).makeReadyLater(4, 300, 0);
        handouts.inMemory(4).makeReadyLater(7, 200, 0);
        List<String> released = new ArrayList<>();
        long[] due = new long[4];
        for (int i = 0; i < due.length; i++) {
            due[i] = handouts.releaseDelayed(
                    4, i * 100L, offset -> released.add("log " + offset), offset -> released.add("memory " + offset));
        }
        assertThat(due).containsExactly(100, 200, 300, Long.MAX_VALUE);
        assertThat(released).containsExactly("log 3", "memory 7", "log 4");
    }
}

package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

class ExpiringLanesTest {
    private final TestState shard = new TestState();
    private final ExpiringLanes lanes = shard.state.expiring();
    private final Destination queue = shard.queue("orders");
    private final AtomicInteger told = new AtomicInteger();

    private void store(int priority, long expiration) {
        MessageRef message = TestState.message(1, priority, MessageLayout.FLAG_PERSISTENT, expiration, 0);
        long place = shard.state.nextQueueOffset(queue.id(), priority);
        shard.apply(new MessageStored().set(queue.id(), 0, place, false, null, message));
    }

    @Test
    void onlyLanesWhoseMessagesMayExpireAreLookedAt() {
        lanes.onSome(told::incrementAndGet);
        store(4, 0);
        assertThat(lanes.all()).isEmpty();
        store(9, 500);
        store(9, 600);
        assertThat(lanes.all()).containsExactly(queue.lane(9));
        assertThat(told).hasValue(1);
    }

    @Test
    void whoComesLateIsToldOfWhatIsThere() {
        store(4, 500);
        lanes.onSome(told::incrementAndGet);
        assertThat(told).hasValue(1);
    }

    @Test
    void aLaneIsForgottenWhenNothingInItMayExpireAndComesBackWithTheNextMessage() {
        lanes.onSome(told::incrementAndGet);
        store(4, 500);
        Lane lane = queue.lane(4);
        lanes.lookedThrough(lane);
        assertThat(lanes.all()).as("it has a message that may expire").containsExactly(lane);
        lane.expiry().looked(0, Long.MAX_VALUE);
        lanes.lookedThrough(lane);
        assertThat(lanes.all()).isEmpty();
        store(4, 700);
        assertThat(lanes.all()).containsExactly(lane);
        assertThat(told).hasValue(2);
    }

    @Test
    void aFollowerForgetsAllLanesAndLearnsThemAgain() {
        store(4, 500);
        store(9, 500);
        lanes.forgetLogged();
        assertThat(lanes.all()).isEmpty();
        store(4, 600);
        assertThat(lanes.all()).containsExactly(queue.lane(4));
        assertThat(queue.lane(4).expiry().firstDue(0, 600)).isZero();
    }
}

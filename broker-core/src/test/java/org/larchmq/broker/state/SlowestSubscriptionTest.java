package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.TopologyEntry;

/** A lane asks its slowest subscription first, and must notice when that is another one. */
class SlowestSubscriptionTest {
    @Test
    void theNextWaitingMessageFollowsOvertakingAndRemoval() {
        TestState shard = new TestState();
        Destination topic = shard.topic("prices");
        Subscription first = shard.durable(topic, "first");
        Subscription second = shard.durable(topic, "second");
        shard.store(topic, 4, 10);
        shard.settle(first, 4, 0, 3);
        assertThat(topic.lane(4).nextWaiting(0)).isZero();
        shard.settle(second, 4, 0, 7);
        assertThat(topic.lane(4).nextWaiting(0)).isEqualTo(3);
        shard.apply(new TopologyEntry.SubscriptionDeleted(first.id()));
        assertThat(topic.lane(4).nextWaiting(0)).isEqualTo(7);
    }
}

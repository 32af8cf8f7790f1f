package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/** What a subscription waits for, in the log and in memory, and who is told of it. */
class SubscriptionTest {
    private final TestState shard = new TestState();
    private final Destination topic = shard.topic("prices");

    private Subscription subscribe() {
        SubscriptionTerms plain = new SubscriptionTerms("", "", false, false, false, "");
        return shard.state.subscribe(topic, plain, shard.logEnd());
    }

    private void keepInMemory(int priority) {
        MessageRef message = TestState.message(1, priority, MessageLayout.FLAG_TRACKED, 0, 0);
        shard.state.keepInMemory(topic, message.buffer(), message.at(), message.size(), shard.logEnd(), 0, "me");
    }

    private void makeVisible() {
        shard.state.uncommittedRows().endBatch(shard.logEnd());
        shard.state.uncommittedRows().committedUpTo(shard.logEnd());
    }

    @Test
    void itCountsWhatItWaitsForInAllPrioritiesOfLogAndMemory() {
        Subscription subscription = subscribe();
        shard.store(topic, 4, 3);
        shard.store(topic, 9, 2);
        keepInMemory(0);
        assertThat(subscription.unsettled())
                .as("nothing of the log is committed")
                .isEqualTo(1);
        makeVisible();
        assertThat(subscription.unsettled()).isEqualTo(6);
        shard.state.settleSoft(subscription, 9, 1);
        assertThat(subscription.unsettled()).isEqualTo(5);
    }

    @Test
    void itBeginsBehindWhatWasThere() {
        shard.durable(topic, "early");
        shard.store(topic, 4, 3);
        keepInMemory(4);
        makeVisible();
        Subscription late = subscribe();
        assertThat(late.unsettled()).isZero();
        shard.store(topic, 4, 1);
        makeVisible();
        assertThat(late.unsettled()).isEqualTo(1);
        assertThat(TestState.waiting(late, 4)).containsExactly(3L);
    }

    @Test
    void whoHandsItsMessagesOutIsToldOnceUntilItLooks() {
        ArrayDeque<String> told = new ArrayDeque<>();
        Subscription subscription = subscribe();
        Interest<String> interest = new Interest<>("feed", (buffer, at, publisher) -> true, told);
        subscription.interest(interest);
        shard.store(topic, 4, 2);
        makeVisible();
        keepInMemory(9);
        assertThat(told).containsExactly("feed");
        assertThat(interest.takeNewPriorities()).isEqualTo(1 << 4 | 1 << 9);
        interest.collect();
        shard.state.unsubscribe(subscription);
        assertThat(told).containsExactly("feed", "feed");
        assertThat(subscription.isGone()).isTrue();
    }

    @Test
    void aDurableSubscriptionHasAName() {
        assertThatThrownBy(() -> new SubscriptionTerms("client", "", true, false, false, ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("needs a name");
    }

    @Test
    void aDestinationKnowsWhetherItsSubscriptionsAreDurableOrAskForThePublisher() {
        assertThat(topic.hasDurableSubscriptions()).isFalse();
        Subscription durable = shard.durable(topic, "eu");
        Subscription notMine =
                shard.state.subscribe(topic, new SubscriptionTerms("c", "", false, false, true, ""), shard.logEnd());
        assertThat(topic.hasDurableSubscriptions()).isTrue();
        assertThat(topic.hasNoLocalSubscriptions()).isTrue();
        topic.remove(durable);
        topic.remove(durable);
        topic.remove(notMine);
        assertThat(topic.hasDurableSubscriptions()).isFalse();
        assertThat(topic.hasNoLocalSubscriptions()).isFalse();
    }
}

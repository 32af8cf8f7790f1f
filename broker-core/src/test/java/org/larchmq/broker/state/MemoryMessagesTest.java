package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/** Messages that need not survive the process, and who is done with them. */
class MemoryMessagesTest {
    private final TestState shard = new TestState();
    private final ShardState state = shard.state;
    private final Destination topic = shard.topic("prices");
    private final ArrayDeque<Subscription> told = new ArrayDeque<>();
    private long sequence;

    private Subscription subscribe(boolean wantsAll) {
        SubscriptionTerms plain = new SubscriptionTerms("", "", false, false, false, "");
        Subscription subscription = state.subscribe(topic, plain, shard.logEnd());
        subscription.interest(new Interest<>(subscription, (buffer, at, publisher) -> wantsAll, told));
        return subscription;
    }

    private boolean keep(Destination into, long expiration) {
        MessageRef message = TestState.message(++sequence, 4, MessageLayout.FLAG_TRACKED, expiration, 0);
        return state.keepInMemory(into, message.buffer(), message.at(), message.size(), shard.logEnd(), 0, "me");
    }

    private long held() {
        return state.budget().usedBytes();
    }

    @Test
    void aMessageStaysUntilEverySubscriptionIsDoneWithIt() {
        Subscription first = subscribe(true);
        Subscription second = subscribe(true);
        assertThat(keep(topic, 0)).isTrue();
        assertThat(told).containsExactly(first, second);
        state.settleInMemory(first, 4, 0);
        state.settleInMemory(first, 4, 0);
        assertThat(second.unsettled()).isEqualTo(1);
        assertThat(held()).isPositive();
        state.settleInMemory(second, 4, 0);
        assertThat(held()).isZero();
        assertThat(topic.unsettledMessages()).isZero();
    }

    @Test
    void whoDoesNotWantAMessageHasSettledItAndIsNotTold() {
        Subscription uninterested = subscribe(false);
        Subscription interested = subscribe(true);
        keep(topic, 0);
        assertThat(told).containsExactly(interested);
        assertThat(uninterested.unsettled()).isZero();
        state.settleInMemory(interested, 4, 0);
        assertThat(held()).isZero();
    }

    @Test
    void aMessageThatNobodyWantsTakesNoMemoryAndIsRememberedAsStored() {
        subscribe(false);
        assertThat(keep(topic, 0)).isTrue();
        assertThat(held()).isZero();
        long producer = TestState.message(1, 4, 0, 0, 0).producerId();
        assertThat(state.duplicates().remembers(producer, sequence, 0)).isEqualTo(Remembered.STORED);
    }

    @Test
    void aMessageWithoutRoomIsNotKeptAndNotRemembered() {
        Destination queue = shard.queue("orders");
        while (keep(queue, 0)) assertThat(sequence).isLessThan(100_000);
        long producer = TestState.message(1, 4, 0, 0, 0).producerId();
        assertThat(state.duplicates().remembers(producer, sequence, 0)).isEqualTo(Remembered.NOT_STORED);
        assertThat(queue.onlySubscription().unsettled()).isEqualTo(sequence - 1);
    }

    @Test
    void aSubscriptionThatEndsLetsGoOfWhatItHasNotSettled() {
        Subscription ending = subscribe(true);
        Subscription staying = subscribe(true);
        for (int i = 0; i < 5; i++) keep(topic, 0);
        state.settleInMemory(ending, 4, 2);
        for (int place = 0; place < 5; place++) state.settleInMemory(staying, 4, place);
        assertThat(held()).isPositive();
        state.unsubscribe(ending);
        assertThat(held()).isZero();
        state.settleInMemory(ending, 4, 0); // by a consumer that still held it
        assertThat(held()).isZero();
    }

    /** As when it had no credit: nothing was ever handed out to it. */
    @Test
    void aSubscriptionThatEndsLetsGoOfMessagesThatNobodyLookedAt() {
        Subscription ending = subscribe(true);
        keep(topic, 0);
        state.unsubscribe(ending);
        assertThat(held()).isZero();
    }

    /** As when its last consumer goes, and then a session that had closed one of its consumers before. */
    @Test
    void theEndOfASubscriptionThatIsToldTwiceCostsOthersNothing() {
        Subscription ending = subscribe(true);
        Subscription staying = subscribe(true);
        keep(topic, 0);
        state.settleInMemory(ending, 4, 0);
        state.unsubscribe(ending);
        keep(topic, 0);
        state.unsubscribe(ending);
        assertThat(staying.unsettled()).isEqualTo(2);
        assertThat(topic.lane(4).inMemory().get(0)).isNotNull();
        assertThat(topic.lane(4).inMemory().get(1)).isNotNull();
    }

    @Test
    void aDestinationThatIsDeletedGivesItsMemoryBack() {
        subscribe(true);
        for (int i = 0; i < 5; i++) keep(topic, 7);
        assertThat(state.expiring().all()).hasSize(1);
        shard.apply(new DestinationDeleted(topic.id()));
        assertThat(held()).isZero();
        assertThat(state.expiring().all()).isEmpty();
    }
}

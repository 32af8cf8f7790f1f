package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.MessageStored;

class SpaceUsageTest {
    private final TestState shard = new TestState();

    private SpaceUsage usage(int mostHolders) {
        SpaceCount count = new SpaceCount(shard.state, 0, mostHolders);
        boolean isDone = false;
        while (!isDone) isDone = count.step(100);
        return count.result();
    }

    @Test
    void aResultSharedBetweenThreadsCannotBeChanged() {
        shard.store(shard.queue("orders"), 4, 1);
        assertThatThrownBy(usage(1).holders()::clear).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void aSumThatHasOverflowedIsRefused() {
        assertThatThrownBy(() -> new SpaceUsage(Long.MIN_VALUE, List.of())).hasMessageContaining("negative");
    }

    @Test
    void subscribersAreNamedWithoutTheInternalNameOfTheirConnection() {
        Destination prices = shard.topic("prices");
        shard.state.subscribe(prices, new SubscriptionTerms("\0connection 7", "", false, false, true, ""), 0);
        shard.store(prices, 4, 1);
        shard.state.subscribe(prices, new SubscriptionTerms("", "eu", false, true, false, ""), 0);
        shard.store(prices, 4, 1);
        assertThat(usage(9).holders())
                .extracting("name", "messages")
                .containsExactly(
                        tuple("a subscriber without a name on topic 'prices'", 2L),
                        tuple("subscription 'eu' on topic 'prices'", 1L));
    }

    @Test
    void theTotalIncludesLargeBodiesOfHoldersLeftOut() {
        shard.apply(new MessageStored().set(shard.queue("films").id(), 0, 0, false, null, TestState.large(1024)));
        assertThat(usage(0)).isEqualTo(new SpaceUsage(TestState.ENTRY_BYTES + 1040, List.of()));
    }
}

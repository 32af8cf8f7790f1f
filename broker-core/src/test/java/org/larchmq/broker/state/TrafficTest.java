package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.TransactionEntry.TransactionCommitted;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.message.MessageRef;

class TrafficTest {
    private final TestState shard = new TestState(1_000);
    private final Destination orders = shard.queue("orders");
    private final Traffic total = shard.state.inventory().traffic();

    @BeforeEach
    void serve() {
        shard.state.inventory().beginCounting();
    }

    @ParameterizedTest
    @EnumSource
    void eachEventCountsByItselfPastFourBillion(Traffic.Event event) {
        orders.count(event, 3_000_000_000L);
        shard.queue("bills").count(event, 2_000_000_000L);
        assertThat(orders.counted(event)).isEqualTo(3_000_000_000L);
        for (Traffic.Event each : Traffic.Event.values()) {
            assertThat(total.of(each)).isEqualTo(each == event ? 5_000_000_000L : 0);
        }
    }

    @Test
    void aStagedMessageCountsOnlyWhenItIsCommitted() {
        shard.stage(1, orders);
        shard.stage(2, orders);
        shard.apply(new TransactionRolledBack(1));
        assertThat(total.of(Traffic.Event.IN)).isZero();
        shard.apply(new TransactionCommitted(2, shard.state.placesOf(2), new AckList()));
        assertThat(total.of(Traffic.Event.IN)).isEqualTo(1);
    }

    @Test
    void aMessageMovedInTheLogDoesNotArriveAgain() {
        long at = shard.logEnd();
        shard.store(orders, 4, 1);
        shard.apply(MessageMoved.of(orders.id(), 0, false, shard.payloadAt(at)));
        assertThat(total.of(Traffic.Event.IN)).isEqualTo(1);
    }

    @Test
    void aMessageThatOverflowsIntoTheLogCountsOnce() {
        MessageRef message = shard.message(4);
        for (int i = 0; i < 20; i++) {
            boolean isKept = shard.state.keepInMemory(orders, message.buffer(), 0, message.size(), 0, 0, null);
            if (!isKept) shard.store(orders, 4, 1);
        }
        assertThat(orders.lane(4).logged().endOffset()).isBetween(1L, 19L);
        assertThat(total.of(Traffic.Event.IN)).isEqualTo(20);
    }
}

package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.redelivery.BranchHoldings;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.StoreException;

class BranchHoldingsTest {
    private final DeliveryFixture fixture = new DeliveryFixture();
    private final Subscription orders = fixture.queue("orders");
    private final BranchHoldings holdings = fixture.delivery.newBranchHoldings();
    private Consumer consumer;

    /** The branch takes over the first messages that a consumer was delivered: three of the log, then two of memory. */
    private void takeOver(int messages) {
        fixture.send(orders, 3);
        fixture.send(orders, 2, false, null);
        consumer = fixture.consumer(orders, "");
        takeOver(1, messages);
    }

    private void takeOver(long from, int messages) {
        Settling acknowledged = fixture.delivery.feeds().newSettling();
        acknowledged.acknowledge(consumer, from, messages);
        holdings.takeOver(acknowledged);
    }

    private void leave() {
        fixture.delivery.feeds().feed(orders).detach(consumer);
    }

    @Test
    void neitherItsConsumerNorAnybodyElseHasWhatABranchHolds() {
        takeOver(5);
        assertThat(consumer.isEmptyHanded()).isTrue();
        assertThat(holdings.isEmpty()).isFalse();
        assertThat(fixture.receive("orders")).isEmpty();
        assertThat(orders.unsettled()).isEqualTo(5);
    }

    @Test
    void itKnowsWhatItHoldsInMemory() {
        takeOver(3);
        assertThat(holdings.hasSoft()).isFalse();
        takeOver(4, 1);
        assertThat(holdings.hasSoft()).isTrue();
        assertThat(holdings.holdsInMemory(orders, 4, 0)).isTrue();
        assertThat(holdings.holdsInMemory(orders, 4, 1)).isFalse();
        assertThat(holdings.holdsInMemory(orders, 9, 0)).isFalse();
        assertThat(holdings.holdsInMemory(fixture.queue("others"), 4, 0)).isFalse();
    }

    @Test
    void aCommitSettlesEverything() {
        takeOver(5);
        holdings.commit(77);
        assertThat(orders.unsettled()).isZero();
        assertThat(fixture.state.budget().usedBytes()).isZero();
    }

    @Test
    void ofALostBranchOnlyTheLastMessageOfAConsumerWasAnAttempt() {
        takeOver(2);
        takeOver(3, 1);
        leave();
        holdings.giveBackLost();
        assertThat(orders.logged(4).attempts(1)).isZero();
        assertThat(orders.logged(4).attempts(2)).isEqualTo(1);
        fixture.redeliveries.giveBack(consumer, 1, 100, false);
        assertThat(fixture.receive("orders")).containsExactly("1x2", "2x2", "3x2", "4x1", "5x1");
    }

    @Test
    void deadLetterOfALostBranchHasACause() {
        fixture.send(orders, 1);
        for (int attempt = 0; attempt < SimulatedBroker.MAX_DELIVERIES; attempt++) {
            consumer = fixture.consumer(orders, "");
            Settling acknowledged = fixture.delivery.feeds().newSettling();
            acknowledged.acknowledge(consumer, 1, 1);
            BranchHoldings branch = fixture.delivery.newBranchHoldings();
            branch.takeOver(acknowledged);
            leave();
            branch.giveBackLost();
            fixture.run();
        }

        SimulatedClient reader = fixture.broker.connect();
        reader.consume(1, DestinationKind.QUEUE, "DLQ", "", 1, reply -> {});
        fixture.broker.run();
        assertThat(reader.deliveries)
                .extracting(delivery -> delivery.trail().cause())
                .containsExactly("its transaction was abandoned");
    }

    @Test
    void theLastMessageMayBeOneInMemory() {
        takeOver(5);
        leave();
        holdings.giveBackLost();
        assertThat(orders.inMemory(4).attempts(0)).isZero();
        assertThat(orders.inMemory(4).attempts(1)).isEqualTo(1);
        assertThat(orders.logged(4).attempts(2)).isZero();
        assertThat(fixture.receive("orders")).hasSize(5).allMatch(each -> each.endsWith("x2"));
    }

    @Test
    void withoutRoomInTheLogALostBranchGoesOnWhereItWas() {
        takeOver(5);
        leave();
        fixture.fillTheLog();
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(holdings::giveBackLost).isInstanceOf(StoreException.class);
        }
        fixture.makeRoom();
        holdings.giveBackLost();
        assertThat(orders.inMemory(4).attempts(1)).isEqualTo(1);
        assertThat(fixture.receive("orders")).hasSize(5).allMatch(each -> each.endsWith("x2"));
    }

    @Test
    void eachMessageOfAFailedBranchIsOneAttemptAlsoIfTheLogWasFull() {
        takeOver(5);
        leave();
        fixture.fillTheLog();
        assertThatThrownBy(holdings::giveBackFailed).isInstanceOf(StoreException.class);
        fixture.makeRoom();
        holdings.giveBackFailed();

        for (int offset = 0; offset < 3; offset++)
            assertThat(orders.logged(4).attempts(offset)).isOne();
        for (int offset = 0; offset < 2; offset++)
            assertThat(orders.inMemory(4).attempts(offset)).isOne();
        assertThat(fixture.receive("orders")).containsExactly("1x2", "2x2", "3x2", "4x2", "5x2");
    }

    /** A prepared branch is rolled back: what the log does not name was tried as well. */
    @Test
    void eachMessageInMemoryOfAPreparedBranchWasAnAttempt() {
        takeOver(5);
        leave();
        holdings.giveBackSoft();
        holdings.giveBackSoft();
        assertThat(orders.inMemory(4).attempts(0)).isEqualTo(1);
        assertThat(orders.inMemory(4).attempts(1)).isEqualTo(1);
        assertThat(fixture.receive("orders")).containsExactly("4x2", "5x2");
    }

    @Test
    void whatIsHeldOfASubscriptionThatHasEndedGoesNowhere() {
        fixture.sender.subscribe(1, "prices", "", 0, "", 10, reply -> {});
        fixture.broker.run();
        Subscription prices = fixture.state.find(true, "prices").subscriptions().get(0);
        fixture.send(prices, 2, false, null);
        consumer = fixture.sender.session.consumers().find(1);
        takeOver(1, 2);
        fixture.sender.closeConsumer(1, 2, reply -> {});
        fixture.broker.run();
        assertThat(prices.isGone()).isTrue();
        holdings.giveBackLost();
        holdings.settleSoft();
        assertThat(fixture.state.budget().usedBytes()).isZero();
    }
}

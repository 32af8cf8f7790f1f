package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.SubscriptionResumption;

/** A restart after {@code beginTransfer} stands for the next leader. */
class SubscriptionTransferTest extends OrdersQueue {
    private SimulatedClient subscriber;

    @BeforeEach
    void subscribeWithoutReading() {
        useTopic();
        restartWithLittleMemory();
        subscriber = broker.connect();
        succeed(then -> subscriber.resume(1, "orders", "", then));
        subscriber.isWritable = false;
    }

    private void transfer() {
        broker.shard.beginTransfer();
        subscriber.disconnect();
        restart();
    }

    private List<Integer> resumed() {
        subscriber = broker.connectAgain(subscriber);
        succeed(then -> subscriber.resume(1, "orders", "", then));
        pass(100);
        return subscriber.deliveries.stream()
                .map(each -> (int) each.messageSequence())
                .toList();
    }

    @Test
    void aBacklogInMemoryAndInTheLogKeepsItsOrderOverTwoTransfers() {
        subscriber("billing", true, 0).disconnect();
        send(30, message().persistent(false).bodyBytes(60_000));
        transfer();
        send(5, message().persistent(false));
        transfer();
        assertThat(resumed()).isEqualTo(numbers(1, 35));
        Worker durable = subscriber("billing", true, PLENTY);
        pass(100);
        assertThat(durable.got()).isEqualTo(numbers(1, 35));
        assertThat(broker.shard.state().durableSubscriptions()).isOne();
    }

    @Test
    void anUnclaimedSubscriptionEnds() {
        send(3, message());
        transfer();
        pass(2 * SubscriptionResumption.GRACE_MILLIS);
        assertThat(orders().subscriptions()).isEmpty();
        assertThat(resumed()).isEmpty();
    }

    @Test
    void resentMessagesAreDeliveredOnceWhetherOrNotTheOldLeaderGotThem() {

        long since = broker.position();
        producer.send(orders().id(), SimulatedClient.tracked(message().encode(1, 0)), code -> {});
        transfer();
        for (int number = 1; number <= 2; number++)
            producer.resend(
                    since, orders().id(), SimulatedClient.tracked(message().encode(number, 0)), code -> {});
        assertThat(resumed()).containsExactly(1, 2);
    }

    @Test
    void aFullDiskIsReportedAndLeavesNothingBehind() {
        send(3, message());
        fillTheLog();
        broker.shard.beginTransfer();
        subscriber.disconnect();
        assertThat(broker.stop()).isFalse();
        disk.capacity(1L << 40);
        losePower();
        assertThat(orders().subscriptions()).isEmpty();
    }
}

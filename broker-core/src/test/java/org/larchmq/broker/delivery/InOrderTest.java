package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Traffic;

/** Which message a consumer without a selector gets next, and how much one turn does. */
class InOrderTest extends OrdersQueue {
    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void nothingIsDeliveredBeforeItsReservationIsFlushed_3_4_7(String selector) {
        send(2, message());
        stallTheDisk();
        Worker worker = worker(10, selector);
        assertGotNothing(worker);
        broker.releaseFlushes();
        broker.run();
        assertThat(worker.gotWithCounts()).containsExactly("1x1", "2x1");
    }

    @Test
    void aLowPriorityInMemoryWaitsForAHighOnesReservation_3_4_10() {
        send(message().priority(9), message().priority(0).persistent(false));
        assertGot(worker(10), 1, 2);
    }

    @Test
    void aSubscriptionThatIsNotDurableNeedsNoRoomInTheLog() {
        subscriber("durable", true, 0);
        Worker passing = subscriber("passing", false, 0);
        send(100, message());
        fillTheLog();
        passing.credit(100);
        assertThat(passing.got()).isEqualTo(numbers(1, 100));
    }

    @Test
    void aWaitingConsumerGetsItsMessageWithTheSendersFlush() {
        Worker worker = worker(1);
        List<Long> logEnds = new ArrayList<>();
        worker.client.whileGiven = () -> logEnds.add(broker.shard.log().endOffset());
        post(message());
        long afterSend = broker.shard.log().endOffset();
        broker.run();
        assertThat(logEnds).containsExactly(afterSend);
    }

    @Test
    void messagesFarAheadOfAStalledConsumerAreNotFlaggedByACrash() {
        worker(0);
        for (int i = 0; i < 300; i++) {
            clock.advanceMillis(200); // a slow queue reserves few at once
            send(10, message());
        }
        losePower();
        assertThat(deliveriesFrom("orders").subList(1_100, 3_000)).noneMatch(Delivery::redelivered);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thousandsOfExpiredMessagesArePassedOverInSeveralTurns(boolean persistent) {
        Worker worker = worker(0);
        send(5_000, message().persistent(persistent).expiresAfter(1_000));
        send(message().persistent(persistent));
        clock.advanceMillis(2_000); // without timers, so that the consumer finds them
        Destination orders = orders();

        worker.client.credit(Worker.ID, 1);
        for (long before = 0; broker.loop.runOne(); before = orders.counted(Traffic.Event.EXPIRED)) {
            assertThat(orders.counted(Traffic.Event.EXPIRED) - before).isLessThan(2_500);
        }

        assertGot(worker, 5_001);
        assertThat(orders.unsettledMessages()).isOne();
    }

    @Test
    void largeMessagesEndATurnAsSoonAsItsTimeIsOver() {
        Worker worker = worker(0);
        send(12, message().bodyBytes(70_000));
        worker.client.whileGiven = () -> clock.advanceMillis(5);
        worker.client.credit(Worker.ID, PLENTY);
        while (broker.loop.runOne()) assertThat(worker.got()).hasSizeLessThanOrEqualTo(2);
        assertThat(worker.client.deliveries).hasSize(12);
    }

    @Test
    void aNewHighPriorityOvertakesALowOneThatCameBack_3_4_10() {
        Worker worker = worker(1);
        send(2, message());
        worker.fail(1);
        send(message().priority(9));
        worker.credit(10);
        assertGot(worker, 1, 3, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void nonPersistentMessagesThatACrashTookFromTheLogAreSettled(String selector) {
        restartWithLittleMemory();
        send(20, message().persistent(false).bodyBytes(100_000));
        assertThat(orders().lane(4).logged().endOffset())
                .as("logged for want of memory")
                .isPositive();
        send(message());
        losePower();
        assertGot(worker(PLENTY, selector), 21);
        assertThat(orders().unsettledMessages()).isOne();
    }
}

package org.larchmq.broker.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.DestinationKind;

/** A consumer ends, or its queue changes, while the broker still owes it something. */
class InterruptedConsumersTest extends OrdersQueue {
    private final List<Reply> answers = new ArrayList<>();

    /** Returns a worker whose drain waits for the reservation of message 1. */
    private Worker draining(String selector) {
        send(message());
        stallTheDisk();
        Worker worker = worker(5, selector);
        worker.client.drain(Worker.ID, true, answers::add);
        broker.run();
        assertThat(answers).isEmpty();
        return worker;
    }

    private void finishFlushes() {
        broker.releaseFlushes();
        broker.run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aDrainTakesCreditBackOnlyAfterItsDelivery(String selector) {
        Worker worker = draining(selector);
        finishFlushes();
        send(message());
        assertThat(answers).hasSize(1);
        assertGot(worker, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aDrainIsAnsweredEmptyWhenItsConsumerCloses(String selector) {
        Worker worker = draining(selector);
        worker.client.closeConsumer(Worker.ID, 0, reply -> {});
        finishFlushes();
        assertThat(answers).hasSize(1);
        assertGotNothing(worker);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aDrainOfALostConnectionTakesNoMessageWithIt(String selector) {
        draining(selector).disconnect();
        finishFlushes();
        assertThat(worker(1).gotWithCounts()).containsExactly("1x1");
    }

    @Test
    void aDrainIsAnsweredEmptyWhenItsQueueIsPaused() {
        Worker worker = draining("");
        producer.admin("destination pause orders", reply -> {});
        finishFlushes();
        assertThat(answers).hasSize(1);
        assertGotNothing(worker);
    }

    @Test
    void aClosedConsumerIsForgottenWhenItsLastDeliveryNeverArrives() {
        Worker worker = worker(1);
        send(message());
        succeed(then -> worker.client.closeConsumer(Worker.ID, 1, then));
        worker.client.session().notDelivered(Worker.ID);
        succeed(then -> worker.client.consume(Worker.ID, DestinationKind.QUEUE, "orders", "", 1, then));
    }

    @Test
    void aStaleConsumerDoesNotEndTheNextSubscriptionOfItsName() {
        Worker stale = subscriber("passing", false, 1);
        Worker last = subscriber("passing", false, 0);
        sendKeys("a");
        succeed(then -> stale.client.closeConsumer(Worker.ID, 1, then));
        last.disconnect();
        Worker next = subscriber("passing", false, 10);
        stale.disconnect();
        sendKeys("a");
        assertGot(next, 2);
    }
}

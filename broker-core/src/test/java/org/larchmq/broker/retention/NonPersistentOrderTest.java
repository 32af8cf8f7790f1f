package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.DeduplicationId;

/** Non-persistent messages with a deduplication id are logged, and the others stay in memory. */
class NonPersistentOrderTest extends RetainedOrders {
    private static Draft plain() {
        return message().persistent(false);
    }

    private static Draft withId(String id) {
        return plain().property(DeduplicationId.PROPERTY, id);
    }

    @Test
    void aMessageInMemoryWaitsForAnEarlierOneWithAnId() {
        Worker worker = worker(PLENTY);
        orders();
        stallTheDisk();
        send(withId("a"), plain());
        broker.releaseFlushes();
        broker.run();

        assertGot(worker, 1, 2);
    }

    @Test
    void aRestartKeepsTheSendOrder() {
        send(withId("a"), plain(), withId("b"), plain(), plain(), withId("c"));
        restart();
        assertThat(numbersIn("orders")).isEqualTo(numbers(1, 6));

        send(plain(), withId("d"));
        restart();
        assertThat(numbersIn("orders")).isEqualTo(numbers(1, 8));
    }

    @Test
    void aWildcardSubscriptionKeepsTheSendOrder() {
        useTopic();
        wildcardSubscriber().disconnect();
        send(plain(), withId("a"), plain(), withId("b"));
        restart();

        assertGot(wildcardSubscriber(), 1, 2, 3, 4);
    }

    private Worker wildcardSubscriber() {
        Worker worker = new Worker(broker);
        int flags = SimulatedClient.SHARED | SimulatedClient.DURABLE;
        succeed(then -> worker.client.subscribe(Worker.ID, "*", "all", flags, "", PLENTY, then));
        return worker;
    }

    @Test
    void aMessageWithAnIdStillSurvivesACrashAfterTheRestart() {
        send(plain(), withId("a"), plain(), withId("b"));
        restart();
        losePower();
        send(withId("a"));
        assertThat(numbersIn("orders")).containsExactly(2, 4);

        relocateAll();
        crashAndLoseCatalog();
        assertThat(numbersIn("orders")).containsExactly(2, 4);
    }

    @Test
    void aRestartRetainsNoMessageTwice() {
        set("retention.time", "1h");
        send(plain(), withId("a"), message());
        restart();

        assertThat(retained()).containsExactlyInAnyOrder(2, 3);
    }
}

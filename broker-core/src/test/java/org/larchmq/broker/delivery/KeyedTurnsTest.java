package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.shard.Worker;

/** A key with a long line of waiting messages moves to another consumer, and something in that line is special. */
class KeyedTurnsTest extends OrdersQueue {
    /** Has a new consumer pass over all that follows message 1, whose key then becomes free. */
    private Worker inheritKey(int credit, String selector) {
        Worker holder = worker(1);
        Worker heir = worker(credit, selector);
        assertGotNothing(heir);
        holder.acknowledge(1);
        return heir;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aLongLineIsHandedOutWithinTheCredit(String selector) {
        send(300, message().key("a"));
        Worker heir = inheritKey(100, selector);
        assertThat(heir.got()).isEqualTo(numbers(2, 101));
        heir.credit(PLENTY);
        assertThat(heir.got()).isEqualTo(numbers(102, 300));
    }

    /** Messages are passed over without a reservation. */
    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void everyDeliveredFollowerIsFlaggedAfterACrash_3_4_7(String selector) {
        send(40, message().key("a"));
        clock.advanceMillis(1_000); // a slow queue reserves few at once
        assertThat(inheritKey(PLENTY, selector).got()).hasSize(39);
        losePower();
        assertThat(deliveriesFrom("orders")).hasSize(39).allMatch(Delivery::redelivered);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aDamagedFollowerCostsNoOtherMessage(String selector) {
        sendKeys("aaaaa");
        restartWithDamageAt(2);
        Worker heir = inheritKey(10, selector);
        assertGot(heir, 2, 4, 5);
        heir.acknowledge(2, 4, 5);
        assertThat(keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void delayedMessagesShareTheLineWithOthersOfTheirKey(String selector) {
        sendKeys("aa");
        send(2, message().key("a").dueAfter(100));
        pass(200);
        sendKeys("a");
        assertGot(inheritKey(10, selector), 2, 3, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aSpentFollowerIsParkedInItsTurn(String selector) {
        parkAtOnce();
        Worker first = worker(3);
        sendKeys("aaa");
        first.fail(2);
        first.disconnect();
        Worker next = worker(10, selector);
        assertGot(next, 1);
        next.acknowledge(1);
        assertGotNothing(next);
        admin("keys retry a\torders");
        assertGot(next, 2, 3);
    }

    /** Its consumer may be in a transaction that waits for the rest of the key. */
    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aRetryReachesAConsumerThatHoldsAnEarlierMessage(String selector) {
        parkAtOnce();
        Worker first = worker(3);
        sendKeys("aaa");
        first.fail(2);
        first.disconnect();
        Worker next = worker(10, selector);
        admin("keys retry a\torders");
        assertGot(next, 1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ANY})
    void aBackOffHoldsHigherPrioritiesOfItsKeyAfterARestart(String selector) {
        Worker worker = worker(1);
        send(message().key("a").dueAfter(100));
        pass(200);
        worker.retryAfter(1, 30_000);
        send(message().key("a").priority(9), message().key("b"));
        losePower();
        Worker next = worker(10, selector);
        assertGot(next, 3);
        pass(30_000);
        assertGot(next, 2, 1);
    }

    @Test
    void aClosedConsumerKeepsItsKeyUntilItSettles() {
        Worker closed = worker(10);
        sendKeys("aa");
        succeed(then -> closed.client.closeConsumer(Worker.ID, 1, then));
        Worker next = worker(10);
        assertGotNothing(next);
        closed.acknowledge(1);
        assertThat(next.gotWithCounts()).containsExactly("2x1");
    }

    @Test
    void aHolderOfManyKeysGetsEachFollowerWithSingleCredits() {
        Worker holder = worker(50);
        for (int i = 0; i < 100; i++) send(message().key("key " + i % 50));
        assertGotNothing(worker(PLENTY));
        for (int i = 0; i < 50; i++) holder.credit(1);
        assertThat(holder.got()).containsExactlyInAnyOrderElementsOf(numbers(1, 100));
    }
}

package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.message.DestinationKind;

/** A consumer that is asked for what it has not used sends credit before it learns of that. */
class RecallOrderTest extends KeyedQueue {
    @ParameterizedTest
    @ValueSource(strings = {"a", "."})
    void whatIsNewerDoesNotOvertakeWhatComesBack(String key) {
        consume(first, 3);
        send(1, key.repeat(3));
        assertThat(got(first)).containsExactly(1L, 2L, 3L);
        second.consume(1, DestinationKind.QUEUE, "orders", "", 0, reply -> {});
        second.ask(1);
        broker.run();
        assertThat(first.events).containsExactly("recall 1");
        first.credit(1, 10);
        send(4, key.repeat(2));
        first.answerRecall(1, 2, 2);
        broker.run();
        assertThat(got(first)).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void whoLooksForAMessageWhileBeingAskedIsAnsweredAfterTheNextDelivery() {
        beingAsked();
        first.credit(1, 10);
        send(4, ".");
        first.drain(1, false, reply -> first.events.add("drained"));
        broker.run();
        assertThat(first.events).isEmpty();
        first.answerRecall(1, 0, 0);
        broker.run();
        assertThat(first.events).last().isEqualTo("drained");
        assertThat(got(first)).containsExactly(4L);
    }

    @Test
    void whoLooksForAMessageWhileBeingAskedIsAnsweredWhenItsConsumerIsClosed() {
        beingAsked();
        first.drain(1, false, reply -> first.events.add("drained"));
        first.closeConsumer(1, 3, reply -> {});
        broker.run();
        assertThat(first.events).contains("drained");
    }

    /** Its process may be stopped, and its connection ends only when it has missed its heartbeats. */
    @Test
    void anotherOneIsAskedWhenTheFirstKeepsSilent() {
        consume(first, 3);
        send(1, "...");
        consume(second, 2);
        send(4, "..");
        SimulatedClient third = broker.connect();
        third.consume(1, DestinationKind.QUEUE, "orders", "", 1, reply -> {});
        third.ask(1);
        broker.run();
        assertThat(first.events).containsExactly("recall 1");
        broker.advance(1_000);
        assertThat(second.events).containsExactly("recall 1");
        second.answerRecall(1, 2, 1);
        broker.run();
        assertThat(got(third)).containsExactly(5L);
    }

    @Test
    void takingBackCreditThatIsUsedUpRecallsNobody() {
        consume(first, 3);
        send(1, "abc");
        consume(second, 1);
        send(4, "de");
        assertThat(got(second)).containsExactly(4L);
        second.drain(1, true, reply -> second.events.add("drained"));
        broker.run();
        assertThat(second.events).containsExactly("drained");
        assertThat(first.events).isEmpty();
    }

    private void beingAsked() {
        consume(first, 3);
        send(1, "...");
        assertThat(got(first)).containsExactly(1L, 2L, 3L);
        second.consume(1, DestinationKind.QUEUE, "orders", "", 0, reply -> {});
        second.ask(1);
        broker.run();
        assertThat(first.events).containsExactly("recall 1");
        first.events.clear();
    }
}

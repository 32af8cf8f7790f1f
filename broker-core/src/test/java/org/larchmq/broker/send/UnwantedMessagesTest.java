package org.larchmq.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.broker.state.Traffic;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A persistent message that no subscription of its topic wants is confirmed without being stored, and nobody can tell. */
class UnwantedMessagesTest {
    private static final int BODY_BYTES = 4_000;
    private static final int DURABLE = SimulatedClient.DURABLE | SimulatedClient.SHARED;
    private static final String BLUE = "JMS_LARCH_TAG = 'blue'", RED = "JMS_LARCH_TAG = 'red'";

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient sender = broker.connect();
    private final List<ErrorCode> answers = new ArrayList<>();

    private static byte[] message(long sequence, String tag) {
        return SimulatedClient.tagged(7, sequence, new byte[BODY_BYTES], tag);
    }

    private static byte[] tracked(long sequence, String tag) {
        return SimulatedClient.tracked(message(sequence, tag));
    }

    private int news() {
        return sender.handle(DestinationKind.TOPIC, "news");
    }

    private void send(byte[] message) {
        sender.send(news(), message, answers::add);
        broker.run();
    }

    /** @param name empty for a subscription that is not durable */
    private SimulatedClient subscriber(String name, String selector) {
        SimulatedClient client = broker.connect();
        client.subscribe(1, "news", name, name.isEmpty() ? 0 : DURABLE, selector, 1_000, reply -> {});
        broker.run();
        return client;
    }

    private static List<Long> deliveredTo(SimulatedClient client) {
        return client.deliveries.stream().map(Delivery::messageSequence).toList();
    }

    private void loseThePower() {
        disk = disk.afterPowerLoss();
        broker = SimulatedBroker.on(disk, clock);
        sender = broker.connect();
        broker.run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsBodyTakesNoSpaceAndTheMessageIsCounted(boolean isTracked) {
        subscriber("blue", BLUE).disconnect();
        broker.run();
        long before = broker.shard.log().endOffset();
        for (int i = 1; i <= 10; i++) send(isTracked ? tracked(i, "red") : message(i, "red"));
        assertThat(answers).hasSize(10).containsOnly(ErrorCode.OK);
        assertThat(broker.shard.log().endOffset() - before).isLessThan(BODY_BYTES);
        var topic = broker.shard.state().find(true, "news");
        assertThat(topic.unsettledMessages()).isZero();
        assertThat(topic.counted(Traffic.Event.IN)).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "red"})
    void whatOnlyTheLastSubscriptionWantsGetsToIt(String name) {
        SimulatedClient blue = subscriber("blue", BLUE);
        SimulatedClient red = subscriber(name, RED);
        send(message(1, "red"));
        send(message(2, "green"));
        send(message(3, "blue"));
        assertThat(deliveredTo(red)).containsExactly(1L);
        assertThat(deliveredTo(blue)).containsExactly(3L);
    }

    @Test
    void aSubscriptionThatNobodyHasOpenedSinceTheStartGetsItsMessages() {
        subscriber("blue", BLUE);
        subscriber("red", RED);
        loseThePower();
        subscriber("blue", BLUE);
        send(message(1, "red"));
        loseThePower();
        assertThat(deliveredTo(subscriber("red", RED))).containsExactly(1L);
    }

    /** Gaps between the stored sequences would make the broker forget all but the last few. */
    @Test
    void allAreConfirmedAndTheWantedOnesDeliveredOnceWhenTheyAreSentAgainAfterAFailure() {
        subscriber("blue", BLUE).disconnect();
        long since = broker.position();
        for (int i = 1; i <= 100; i++) send(tracked(i, i % 2 == 0 ? "blue" : "red"));
        loseThePower();
        SimulatedClient later = subscriber("red", RED);
        answers.clear();
        for (int i = 1; i <= 100; i++)
            sender.resend(since, news(), tracked(i, i % 2 == 0 ? "blue" : "red"), answers::add);
        broker.run();
        assertThat(answers).hasSize(100).containsOnly(ErrorCode.OK);
        assertThat(deliveredTo(later)).as("it began after they were confirmed").isEmpty();
        assertThat(deliveredTo(subscriber("blue", BLUE)))
                .isEqualTo(LongStream.rangeClosed(1, 50).map(i -> 2 * i).boxed().toList());
    }

    /** Otherwise a loss of power could bring the subscription back without a message that was confirmed. */
    @Test
    void itIsConfirmedOnlyWhenTheEndOfTheSubscriptionThatWouldHaveWantedItIsCommitted() {
        subscriber("blue", BLUE);
        subscriber("red", RED).disconnect();
        broker.run();
        int news = news();
        sender.unsubscribe("red", reply -> {});
        sender.send(news, message(1, "red"), answers::add);
        sender.flush();
        assertThat(broker.shard.state().find(true, "news").subscriptions()).hasSize(1);
        assertThat(answers).isEmpty();
        broker.run();
        assertThat(answers).containsExactly(ErrorCode.OK);
    }

    @Test
    void aTransactionKeepsItForASubscriptionThatBeginsBeforeTheCommit() {
        subscriber("blue", BLUE);
        sender.send(5, news(), message(1, "red"), answers::add);
        broker.run();
        SimulatedClient red = subscriber("red", RED);
        sender.commit(5, List.of(), List.of(), reply -> {});
        broker.run();
        assertThat(deliveredTo(red)).containsExactly(1L);
    }
}

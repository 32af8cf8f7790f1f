package org.larchmq.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.StateText;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A user who sends under ever new producer ids does not make the broker forget what other users have sent. */
class ProducerFloodTest {
    private static final long ALICE = 7;
    private static final int REMEMBERED = 10_000;

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, new SimulatedClock());
    private final SimulatedClient alice = broker.connectAs("alice");
    private final SimulatedClient mallory = broker.connectAs("mallory");
    private final int orders = alice.queue("orders");
    private final int junk = mallory.queue("junk");
    private final long since = broker.position();
    private long nextId = 1_000;

    private enum Flood {
        PERSISTENT,
        IN_MEMORY,
        DELAYED,
        COMMITS
    }

    private static byte[] message(long producerId, boolean persistent, long deliveryTime) {
        return SimulatedClient.tracked(
                SimulatedClient.message(producerId, 1, new byte[1], persistent, 4, 0, null, deliveryTime));
    }

    private void flood(Flood kind, int ids) {
        long deliveryTime = kind == Flood.DELAYED ? broker.loop.clock().currentTimeMillis() + 60_000 : 0;
        for (int i = 0; i < ids; i++) {
            long id = nextId++;
            byte[] message = message(id, kind != Flood.IN_MEMORY, deliveryTime);
            if (kind == Flood.COMMITS) mallory.commit(id, 1, List.of(junk), List.of(message), reply -> {});
            else mallory.send(junk, message, code -> {});
            if (i % 1_000 == 0) broker.run();
        }
        broker.run();
    }

    private void assertRepeatIsRecognised(boolean persistent) {
        SimulatedClient again = broker.connectAs("alice");
        assertThat(broker.receipt(then -> again.resend(since, orders, message(ALICE, persistent, 0), then)))
                .isEqualTo(ErrorCode.OK);
        assertThat(broker.shard.state().destination(orders).unsettledMessages()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void aRepeatIsRecognisedAfterAnotherUsersFlood(Flood kind) {
        boolean persistent = kind != Flood.IN_MEMORY;
        alice.send(orders, message(ALICE, persistent, 0), code -> {});
        flood(kind, REMEMBERED);
        assertRepeatIsRecognised(persistent);
    }

    @Test
    void aRestartRemembersTheSameProducersAsTheRun() {
        alice.send(orders, message(ALICE, true, 0), code -> {});
        flood(Flood.PERSISTENT, 2 * REMEMBERED);
        String before = StateText.of(broker.shard.state());
        broker = SimulatedBroker.on(disk.afterPowerLoss(), new SimulatedClock());
        assertThat(StateText.of(broker.shard.state())).isEqualTo(before);
        assertRepeatIsRecognised(true);
    }

    @Test
    void aQuestionThatOverfillsTheMemorySparesOtherUsers() {
        alice.send(orders, message(ALICE, true, 0), code -> {});
        flood(Flood.PERSISTENT, REMEMBERED - 1);
        broker.answer(then -> mallory.outcome(nextId, 1, since, then));
        assertRepeatIsRecognised(true);
    }

    @Test
    void aCommitIsKnownAfterAFloodAndTheNextOneSucceeds() {
        List<byte[]> messages = List.of(message(ALICE, true, 0));
        alice.commit(ALICE, 1, List.of(orders), messages, reply -> {});
        flood(Flood.PERSISTENT, REMEMBERED);
        Reply outcome = broker.answer(then -> alice.outcome(ALICE, 1, since, then));
        assertThat(outcome.answer()).isEqualTo(Answer.Fact.COMMITTED);
        Reply next = broker.answer(then -> alice.commit(ALICE, 2, List.of(orders), messages, then));
        assertThat(next.code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aFloodThatACleanStopWritesOutSparesOtherUsers() {
        alice.send(orders, message(ALICE, true, 0), code -> {});
        flood(Flood.IN_MEMORY, REMEMBERED);
        broker.stop();
        broker = SimulatedBroker.on(disk, new SimulatedClock());
        assertRepeatIsRecognised(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCleanStopDoesNotMakeAForgottenMessageLookUnsent(boolean asksAfterwards) {
        byte[] second = SimulatedClient.tracked(SimulatedClient.message(8, 2, new byte[1], true, 4, 0));
        mallory.send(orders, message(8, false, 0), code -> {});
        mallory.send(orders, second, code -> {});
        flood(Flood.PERSISTENT, REMEMBERED);
        if (asksAfterwards) broker.answer(then -> mallory.outcome(8, 1, broker.position(), then));
        broker.stop();
        broker = SimulatedBroker.on(disk, new SimulatedClock());
        assertThat(broker.receipt(then -> broker.connect().resend(since, orders, second, then)))
                .isEqualTo(ErrorCode.OUTCOME_FORGOTTEN);
    }

    @Test
    void aRepeatOfWhatACleanStopWroteOutIsStoredOnce() {
        alice.send(orders, message(ALICE, false, 0), code -> {});
        broker.stop();
        broker = SimulatedBroker.on(disk, new SimulatedClock());
        assertRepeatIsRecognised(false);
    }
}

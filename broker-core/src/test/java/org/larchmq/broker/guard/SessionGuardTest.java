package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

class SessionGuardTest extends GuardFixture {
    private ErrorCode sendAs(SimulatedClient client, long producerId) {
        byte[] message = SimulatedClient.message(producerId, 1, new byte[1], true, 4, 0);
        return broker.receipt(then -> client.send(client.queue("q"), message, then));
    }

    /** Sends so much at once that alice is far ahead of one message a second. */
    private void overdraw(SimulatedClient alice) {
        List<byte[]> messages = Stream.generate(() -> message(1)).limit(60).toList();
        broker.answer(then -> alice.commit(1, Collections.nCopies(60, alice.queue("q")), messages, then));
        broker.advance(1_000);
    }

    @Test
    void aRevokedPermissionStopsEveryKindOfSendAtOnce() {
        SimulatedClient alice = broker.connectAs("alice");
        int queue = alice.queue("q");
        send(alice, queue);
        allowOnly("send", "other");
        List<ErrorCode> codes = new ArrayList<>();
        Consumer<Reply> answered = reply -> codes.add(reply.code());
        alice.send(queue, message(1), codes::add);
        alice.resend(broker.position(), queue, SimulatedClient.tracked(message(1)), codes::add);
        alice.send(1, queue, message(1), codes::add);
        alice.sendLarge(0, queue, message(50_000), codes::add);
        alice.commit(2, List.of(queue), List.of(message(1)), answered);
        alice.prepareHalf("shop", queue, List.of(message(1)), answered);
        broker.run();
        assertThat(codes).hasSize(6).containsOnly(ErrorCode.AUTHORIZATION);
        assertThat(broker.shard.state().destination(queue).unsettledMessages()).isEqualTo(1);
        allowOnly("send", "q");
        assertThat(send(alice, queue)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void onlyItsOwnerSendsToATemporaryQueueWithoutPermission() {
        SimulatedClient alice = broker.connectAs("alice");
        SimulatedClient other = broker.connect();
        int own = alice.handle(DestinationKind.TEMPORARY_QUEUE, "");
        send(other, own);
        allowOnly("consume", "#");
        assertThat(broker.receipt(then -> alice.sendLarge(0, own, message(50_000), then)))
                .isEqualTo(ErrorCode.OK);
        assertThat(send(other, own)).isEqualTo(ErrorCode.AUTHORIZATION);
    }

    @Test
    void aLostConnectionFreesItsSendingSessions() {
        SimulatedClient first = aliceWith(UserLimit.SESSIONS, 1);
        SimulatedClient second = broker.connectAs("alice");
        sendAs(first, 1);
        assertThat(sendAs(second, 2)).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(second.sendFailures).singleElement().asString().contains("sessions=1");
        first.disconnect();
        assertThat(sendAs(second, 2)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void sessionsOfAShardThatEndedAbruptlyCountNoLonger() {
        sendAs(aliceWith(UserLimit.SESSIONS, 1), 1);
        broker = new SimulatedBroker(disk.afterPowerLoss(), clock, false, SimulatedBroker.SETTINGS.with(access));
        assertThat(sendAs(broker.connectAs("alice"), 2)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void endingAConnectionTwiceFreesOnePlace() {
        SimulatedClient first = aliceWith(UserLimit.CONNECTIONS, 1);
        first.disconnect();
        first.disconnect();
        broker.connectAs("alice");
        assertThatThrownBy(() -> broker.connectAs("alice")).hasMessageContaining("connections=1");
    }

    @Test
    void aNewLimitCountsWhatIsAlreadyOpen() {
        consume(broker.connectAs("alice"), 1, DestinationKind.QUEUE, "q");
        assertThat(consume(aliceWith(UserLimit.CONSUMERS, 1), 1, DestinationKind.QUEUE, "q"))
                .isEqualTo(ErrorCode.LIMIT_REACHED);
    }

    @Test
    void aRefusedConsumerUsesUpNothing() {
        SimulatedClient alice = aliceWith(UserLimit.CONSUMERS, 1);
        Reply refused = broker.answer(then -> alice.consume(1, DestinationKind.QUEUE, "q", "a = = 1", 1, then));
        assertThat(refused.code()).isEqualTo(ErrorCode.INVALID_SELECTOR);
        assertThat(consume(alice, 2, DestinationKind.QUEUE, "q")).isEqualTo(ErrorCode.OK);
    }

    @Test
    void destinationsOfAUserWithALongerNameDoNotCount() {
        access.change(rules -> rules.withUser("alice2", user -> user.withLimits(Map.of(UserLimit.DESTINATIONS, 1L))));
        broker.connectAs("alice2").queue("one");
        Reply opened = open(aliceWith(UserLimit.DESTINATIONS, 1), DestinationKind.QUEUE, "two");
        assertThat(opened.code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void creatingAndDeletingQueuesPilesUpNoRecords() {
        SimulatedClient alice = aliceWith(UserLimit.DESTINATIONS, 2);
        for (int i = 0; i < 20; i++) broker.answer(then -> alice.delete(alice.queue("q"), then));
        assertThat(broker.shard.state().settings().access().under("")).hasSize(1);
    }

    @Test
    void aUserFarAheadOfItsRateGetsNoBodyLogged() {
        SimulatedClient alice = aliceWith(UserLimit.MESSAGES_PER_SECOND, 1);
        overdraw(alice);
        long end = broker.shard.log().endOffset();
        assertThat(broker.receipt(then -> alice.sendLarge(0, alice.queue("q"), message(50_000), then)))
                .isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(broker.shard.log().endOffset()).isEqualTo(end);
        assertThat(sendAs(broker.connect(), 1)).as("another user").isEqualTo(ErrorCode.OK);
    }

    @Test
    void aRemovedUserCannotConnectAndBequeathsNoDebt() {
        SimulatedClient alice = aliceWith(UserLimit.MESSAGES_PER_SECOND, 1);
        overdraw(alice);
        alice.disconnect();
        access.change(rules -> rules.withoutUser("alice"));
        assertThatThrownBy(() -> broker.connectAs("alice")).hasMessageContaining("was removed");
        broker.advance(100);
        assertThat(sendAs(aliceWith(UserLimit.MESSAGES_PER_SECOND, 1), 1)).isEqualTo(ErrorCode.OK);
    }
}

package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.access.UserLimit;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** Alice loses the permission for everything except "own" while she consumes. */
class ForbiddenConsumersTest extends GuardFixture {
    private final SimulatedClient alice = aliceWith(UserLimit.CONSUMERS, 2);

    private void hold(DestinationKind kind, int messages) {
        consume(alice, 1, kind, "secret");
        for (int i = 0; i < messages; i++) send(alice, alice.handle(kind, "secret"));
        assertThat(alice.deliveries).hasSize(messages);
    }

    private void revoke() {
        allowOnly("all", "own");
        broker.advance(100);
    }

    /** Returns what another client gets, as "number x delivery count". */
    private List<String> leftForOthers() {
        allowOnly("all", "#");
        SimulatedClient other = broker.connect();
        consume(other, 1, DestinationKind.QUEUE, "secret");
        return other.deliveries.stream()
                .map(delivery -> delivery.messageSequence() + "x" + delivery.count())
                .toList();
    }

    @Test
    void seenMessagesCanBeSettledAndUnseenOnesReturnUncounted() {
        hold(DestinationKind.QUEUE, 3);
        revoke();
        broker.answer(then -> alice.closeConsumer(1, 1, then));
        broker.answer(then -> alice.acknowledge(true, then, new long[] {1, 1, 1}));
        assertThat(alice.session.consumers().all()).isEmpty();
        assertThat(leftForOthers()).containsExactly("2x1", "3x1");
    }

    @Test
    void heldMessagesReturnWhenTheClientNeverAnswers() {
        hold(DestinationKind.QUEUE, 2);
        revoke();
        alice.disconnect();
        assertThat(leftForOthers()).containsExactly("1x2", "2x2");
    }

    @ParameterizedTest
    @CsvSource({"QUEUE,0", "TOPIC,2"})
    void aConsumerWithNothingToSettleIsForgottenAtOnce(DestinationKind kind, int messages) {
        hold(kind, messages);
        revoke();
        assertThat(alice.session.consumers().all()).isEmpty();
    }

    @Test
    void permittedAndTemporaryQueuesGoOn() {
        String temporary = open(alice, DestinationKind.TEMPORARY_QUEUE, "").name();
        consume(alice, 1, DestinationKind.TEMPORARY_QUEUE, temporary);
        consume(alice, 2, DestinationKind.QUEUE, "own");
        revoke();
        send(alice, alice.handle(DestinationKind.TEMPORARY_QUEUE, temporary));
        send(alice, alice.queue("own"));
        assertThat(alice.deliveries).hasSize(2);
    }

    @Test
    void aConsumerIsEndedAndCountedOutOnlyOnce() {
        hold(DestinationKind.QUEUE, 1);
        access.recorded.clear();
        revoke();
        revoke();
        assertThat(access.recorded).hasSize(1);
        broker.answer(then -> alice.closeConsumer(1, 0, then));
        assertThat(Stream.of(2, 3, 4).map(id -> consume(alice, id, DestinationKind.QUEUE, "own")))
                .containsExactly(ErrorCode.OK, ErrorCode.OK, ErrorCode.LIMIT_REACHED);
    }

    @Test
    void aSilentHolderLosesItsConnectionAndMessagesAfterAMinute() {
        hold(DestinationKind.QUEUE, 2);
        revoke();
        broker.advance(59_000);
        assertThat(alice.isGone()).isFalse();
        revoke(); // a further change of the rules gives no more time
        broker.advance(1_000);
        assertThat(alice.events).singleElement().asString().contains("AUTHORIZATION", "queue 'secret'", "60 s");
        assertThat(leftForOthers()).containsExactly("1x2", "2x2");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void closingTheConsumerWithEverythingSeenKeepsNothingLonger(boolean closesFirst) {
        hold(DestinationKind.QUEUE, 2);
        if (!closesFirst) revoke();
        broker.answer(then -> alice.closeConsumer(1, 2, then));
        if (closesFirst) revoke();
        broker.advance(60_000);
        assertThat(leftForOthers()).containsExactly("1x2", "2x2");
    }

    @Test
    void aClientThatSettlesInTimeKeepsItsConnection() {
        hold(DestinationKind.QUEUE, 1);
        revoke();
        broker.answer(then -> alice.acknowledge(true, then, new long[] {1, 1, 1}));
        broker.advance(60_000);
        assertThat(alice.isGone()).isFalse();
    }

    @Test
    void aPermissionThatReturnsSparesTheConnectionUntilItIsRevokedAgain() {
        hold(DestinationKind.QUEUE, 1);
        revoke();
        allowOnly("all", "#");
        broker.advance(60_000);
        revoke();
        assertThat(alice.isGone()).isFalse();
        broker.advance(60_000);
        assertThat(alice.isGone()).isTrue();
    }

    @Test
    void messagesOfItsOwnTemporaryQueueCostNoConnection() {
        String temporary = open(alice, DestinationKind.TEMPORARY_QUEUE, "").name();
        consume(alice, 1, DestinationKind.TEMPORARY_QUEUE, temporary);
        send(alice, alice.handle(DestinationKind.TEMPORARY_QUEUE, temporary));
        broker.answer(then -> alice.closeConsumer(1, 1, then));
        revoke();
        broker.advance(60_000);
        assertThat(alice.isGone()).isFalse();
    }
}

package org.larchmq.broker.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.shard.SimulatedClient.Delivery;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** What a client that reconnects may rely on: one send is one message (6.2.12), and a commit's outcome can be asked for. */
class ReconnectTest {
    private static final long PRODUCER = 7;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client;
    private long position;
    private int orders;
    private final List<ErrorCode> receipts = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();

    @BeforeEach
    void connect() {
        client = client == null ? broker.connect() : broker.connectAgain(client);
        position = broker.position();
        orders = client.queue("orders");
    }

    private static byte[] message(long sequence, boolean persistent) {
        return SimulatedClient.tracked(
                SimulatedClient.message(PRODUCER, sequence, new byte[] {(byte) sequence}, persistent, 4, 0));
    }

    private void send(long sequence, boolean persistent) {
        client.send(orders, message(sequence, persistent), receipts::add);
        broker.run();
    }

    private void resend(long sentSince, long sequence, boolean persistent) {
        client.resend(sentSince, orders, message(sequence, persistent), receipts::add);
        broker.run();
    }

    private void reconnect() {
        client.disconnect();
        broker.run();
        connect();
    }

    private void restartAfterDeath() {
        disk = disk.afterProcessDeath();
        broker = SimulatedBroker.on(disk, clock);
        connect();
    }

    private void restartInOrder() {
        client.disconnect();
        broker.stop();
        broker = SimulatedBroker.on(disk, clock);
        connect();
    }

    private List<Long> stored() {
        client.consume(99, DestinationKind.QUEUE, "orders", "", 1000, replies::add);
        broker.run();
        return client.deliveries.stream().map(Delivery::messageSequence).toList();
    }

    @Test
    void aSendThatIsRepeatedAfterAReconnectIsStoredOnce_6_2_12() {
        long since = position;
        send(1, true);
        send(2, true);
        reconnect();
        resend(since, 2, true);
        resend(since, 3, true);
        assertThat(receipts).containsOnly(ErrorCode.OK).hasSize(4);
        assertThat(stored()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aSendThatWasRefusedIsNotStoredBehindLaterOnes_6_2_9() {
        long since = position;
        send(1, true);
        send(3, true);
        reconnect();
        resend(since, 2, true);
        resend(since, 3, true);
        resend(since, 4, true);
        assertThat(receipts)
                .as("2 is neither stored nor taken for stored")
                .containsExactly(ErrorCode.OK, ErrorCode.OK, ErrorCode.REFUSED_BEFORE, ErrorCode.OK, ErrorCode.OK);
        assertThat(stored()).containsExactly(1L, 3L, 4L);
        restartAfterDeath();
        resend(since, 2, true);
        assertThat(receipts).last().isEqualTo(ErrorCode.REFUSED_BEFORE);
    }

    @Test
    void aRepeatedSendIsStoredOnceAlsoAfterTheDeathOfTheBrokerAndAfterAnOrderlyStop() {
        long since = position;
        send(1, true);
        restartAfterDeath();
        resend(since, 1, true);
        resend(since, 2, true);
        restartInOrder();
        resend(since, 1, true);
        resend(since, 2, true);
        assertThat(receipts).containsOnly(ErrorCode.OK).hasSize(5);
        assertThat(stored()).containsExactly(1L, 2L);
    }

    /** Its owner makes it again after a reconnect; until then what is sent to it is refused, and sent again behind others. */
    @Test
    void aReplyWhoseDestinationWasNotThereYetIsStoredBehindMessagesToOthers() {
        long since = position;
        SimulatedClient requester = broker.connect();
        requester.open(DestinationKind.TEMPORARY_QUEUE, "", replies::add);
        broker.run();
        int handle = (int) replies.get(0).value();
        send(2, true);
        client.resend(since, handle, message(1, true), receipts::add);
        broker.run();
        assertThat(receipts).containsOnly(ErrorCode.OK).hasSize(2);
    }

    @Test
    void aNonPersistentMessageIsNotStoredTwiceWhileTheBrokerLives_7_7() {
        long since = position;
        send(1, false);
        reconnect();
        resend(since, 1, false);
        resend(since, 2, false);
        assertThat(stored()).containsExactly(1L, 2L);
    }

    /** They come and go by the thousand, and what they send is in memory: the log stands still. */
    @Test
    void aPersistentMessageIsStoredHoweverManySendersOfOthersWereForgotten() {
        SimulatedClient others = broker.connect();
        int prices = others.handle(DestinationKind.TOPIC, "prices");
        for (int producer = 100; producer < 10_200; producer++) {
            byte[] price = SimulatedClient.message(producer, 1, new byte[1], false, 4, 0);
            others.send(prices, SimulatedClient.tracked(price), code -> {});
        }
        reconnect();
        resend(position, 1, true);
        assertThat(receipts).containsExactly(ErrorCode.OK);
        assertThat(stored()).containsExactly(1L);
    }

    /** At most once: it may have been delivered before the broker died. */
    @Test
    void aNonPersistentMessageIsNotStoredAgainAfterTheDeathOfTheBroker_7_7() {
        long since = position;
        send(1, false);
        restartAfterDeath();
        resend(since, 1, false);
        send(2, false);
        assertThat(receipts).containsOnly(ErrorCode.OK).hasSize(3);
        assertThat(stored()).containsExactly(2L);
    }

    @Test
    void aCommitWhoseAnswerWasLostIsKnownAfterTheDeathOfTheBroker_6_2_7() {
        long since = position;
        commit(5);
        restartAfterDeath();
        assertThat(outcome(5, since)).isEqualTo(Answer.Fact.COMMITTED);
        commit(6);
        assertThat(outcome(5, since)).isEqualTo(Answer.Fact.FORGOTTEN);
        assertThat(outcome(6, since)).isEqualTo(Answer.Fact.COMMITTED);
        assertThat(stored()).containsExactly(5L, 6L);
    }

    @Test
    void aCommitIsKnownFromTheCheckpointAlone() {
        long since = position;
        commit(5);
        restartInOrder();
        assertThat(outcome(5, since)).isEqualTo(Answer.Fact.COMMITTED);
    }

    @Test
    void whatWasSaidNotToBeCommittedNeverIs() {
        SimulatedClient dead = client;
        long since = position;
        client = broker.connect();
        assertThat(outcome(5, since)).isEqualTo(Answer.Fact.NOT_COMMITTED);
        client = dead; // its frames are still on the way
        commit(5);
        assertThat(replies.get(replies.size() - 1).code()).isEqualTo(ErrorCode.TRANSACTION_UNKNOWN);
        restartAfterDeath();
        commit(5);
        assertThat(replies.get(replies.size() - 1).code()).isEqualTo(ErrorCode.TRANSACTION_UNKNOWN);
        assertThat(outcome(5, since)).isEqualTo(Answer.Fact.NOT_COMMITTED);
        assertThat(stored()).isEmpty();
        commit(6);
        assertThat(replies.get(replies.size() - 1).code()).isEqualTo(ErrorCode.OK);
    }

    /** Neither such a question nor a commit of nothing needs a permission. */
    @Test
    void questionsAboutOutcomesDoNotMakeOtherProducersForgotten() {
        othersStayKnownAfter((stranger, producerId) -> stranger.outcome(producerId, 1, position, reply -> {}));
    }

    @Test
    void commitsOfNothingDoNotMakeOtherProducersForgotten() {
        othersStayKnownAfter(
                (stranger, producerId) -> stranger.commit(producerId, 1, List.of(), List.of(), reply -> {}));
    }

    private void othersStayKnownAfter(ObjLongConsumer<SimulatedClient> request) {
        long since = position;
        commit(5);
        send(6, true);
        SimulatedClient stranger = broker.connect();
        for (long producerId = 100; producerId < 12_100; producerId++) request.accept(stranger, producerId);
        broker.run();
        restartAfterDeath();
        assertThat(outcome(5, since)).isEqualTo(Answer.Fact.COMMITTED);
        resend(since, 6, true);
        assertThat(receipts).containsOnly(ErrorCode.OK);
        assertThat(stored()).containsExactly(5L, 6L);
    }

    @Test
    void aCommitThatOnlyAcknowledgesIsRemembered() {
        send(1, true);
        stored();
        long[] received = {99, client.deliveries.get(0).sequence(), 1};
        client.commit(PRODUCER, 5, List.of(), List.of(), replies::add, received);
        assertThat(outcome(5, position)).isEqualTo(Answer.Fact.COMMITTED);
    }

    private void commit(long number) {
        client.commit(PRODUCER, number, List.of(orders), List.of(message(number, true)), replies::add);
        broker.run();
    }

    private Answer outcome(long number, long since) {
        client.outcome(PRODUCER, number, since, replies::add);
        broker.run();
        Reply reply = replies.get(replies.size() - 1);
        assertThat(reply.code()).isEqualTo(ErrorCode.OK);
        return reply.answer();
    }

    /** Whether the disk has room for the body now says nothing about the first time. */
    @Test
    void aLargeMessageThatIsStoredIsConfirmedWhenItIsSentAgainToAFullDisk_6_2_12() {
        byte[] large = SimulatedClient.tracked(SimulatedClient.message(PRODUCER, 1, new byte[50_000], true, 4, 0));
        long sentSince = position;
        client.sendLarge(0, orders, large, code -> {});
        client.disconnect(); // before the answer
        broker.run();
        disk.capacity(disk.heldBytes());
        broker.advance(200);
        connect();
        client.resendLarge(sentSince, orders, large, receipts::add);
        broker.run();
        for (int i = 0; receipts.isEmpty() && i < 50; i++) broker.advance(100); // senders are slowed
        assertThat(receipts).containsExactly(ErrorCode.OK);
    }

    @Test
    void aTemporaryDestinationIsMadeAgainUnderItsName_6_2_2() {
        String[] name = new String[1];
        client.open(DestinationKind.TEMPORARY_QUEUE, "", reply -> name[0] = reply.name());
        broker.run();
        reconnect();
        client.restore(DestinationKind.TEMPORARY_QUEUE, name[0], replies::add);
        client.consume(1, DestinationKind.TEMPORARY_QUEUE, name[0], "", 1, replies::add);
        broker.run();
        assertThat(replies).extracting(Reply::code).containsOnly(ErrorCode.OK);
        SimulatedClient thief = broker.connect();
        thief.restore(DestinationKind.TEMPORARY_QUEUE, name[0], replies::add);
        thief.restore(DestinationKind.TEMPORARY_QUEUE, "orders", replies::add);
        thief.restore(DestinationKind.QUEUE, "temporary-queue-x", replies::add);
        broker.run();
        assertThat(replies.subList(2, 5)).extracting(Reply::code).containsOnly(ErrorCode.INVALID_DESTINATION);
    }
}

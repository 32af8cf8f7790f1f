package org.larchmq.broker.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class SessionConsumersTest {
    private static final int MOST_CONSUMERS = 10;
    private static final int MESSAGES = 5;

    private final SimulatedBroker broker = new SimulatedBroker(
            new SimulatedDisk(1),
            new SimulatedClock(),
            false,
            SimulatedBroker.SETTINGS.with(
                    new BrokerSettings.Limits(1 << 20, 1 << 20, 100, 1 << 20, 100, MOST_CONSUMERS, 100)));
    private final SimulatedClient client = broker.connect();
    private int orders;

    @BeforeEach
    void sendSome() {
        orders = client.queue("orders");
        for (int i = 1; i <= MESSAGES; i++) send(SimulatedClient.message(7, i, new byte[1], true, 4, 0));
    }

    private void send(byte[] message) {
        assertThat(broker.receipt(then -> client.send(orders, message, then))).isEqualTo(ErrorCode.OK);
    }

    private Reply consume(int consumerId, String selector, int credit) {
        return broker.answer(
                then -> client.consume(consumerId, DestinationKind.QUEUE, "orders", selector, credit, then));
    }

    private Reply browser(int id) {
        int flags = SimulatedClient.BROWSER;
        return broker.answer(then -> client.consume(id, DestinationKind.QUEUE, "orders", "", 0, flags, then));
    }

    private void close(int consumerId, long lastSeen) {
        assertThat(broker.answer(then -> client.closeConsumer(consumerId, lastSeen, then))
                        .code())
                .isEqualTo(ErrorCode.OK);
    }

    /** What another client gets of the queue. */
    private int waiting() {
        SimulatedClient other = broker.connect();
        other.consume(1, DestinationKind.QUEUE, "orders", "", 100, reply -> {});
        broker.run();
        int found = other.deliveries.size();
        other.disconnect();
        broker.run();
        return found;
    }

    @Test
    void anIdBelongsToOneConsumerOrBrowserAtATime() {
        assertThat(consume(1, "", 0).code()).isEqualTo(ErrorCode.OK);
        assertThat(consume(1, "", 0).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(browser(1).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(browser(2).code()).isEqualTo(ErrorCode.OK);
        assertThat(consume(2, "", 0).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        close(1, 0);
        close(2, 0);
        assertThat(consume(2, "", 0).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aConsumerThatIsRefusedLeavesNothingBehind() {
        assertThat(consume(1, "a = ", 0).code()).isEqualTo(ErrorCode.INVALID_SELECTOR);
        int flags = SimulatedClient.DURABLE;
        assertThat(broker.answer(then -> client.subscribe(1, "prices", "eu", flags, "a = 1", 0, then))
                        .code())
                .as("it has no client id")
                .isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(client.session.consumers().all()).isEmpty();
        assertThat(broker.used("selectors of open consumers")).isZero();
    }

    @Test
    void consumersAndBrowsersTogetherHaveALimit() {
        for (int i = 0; i < MOST_CONSUMERS - 1; i++)
            assertThat(consume(i, "", 0).code()).isEqualTo(ErrorCode.OK);
        assertThat(browser(50).code()).isEqualTo(ErrorCode.OK);
        assertThat(consume(51, "", 0).text()).contains("limits.maxConsumersPerConnection");
        close(50, 0);
        assertThat(consume(51, "", 0).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aClosedConsumerStaysUntilWhatItsApplicationHasSeenIsSettled() {
        consume(1, "", 100);
        close(1, 2);
        assertThat(waiting()).as("what was not seen has gone back").isEqualTo(MESSAGES - 2);
        assertThat(consume(1, "", 0).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(broker.answer(then -> client.acknowledge(true, then, new long[] {1, 1, 2}))
                        .code())
                .isEqualTo(ErrorCode.OK);
        assertThat(consume(1, "", 0).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aConsumerThatHasSeenMoreThanWasDeliveredGivesNothingBack() {
        consume(1, "", 100);
        close(1, Long.MAX_VALUE);
        assertThat(waiting()).isZero();
        client.disconnect();
        broker.run();
        assertThat(waiting()).isEqualTo(MESSAGES);
    }

    @Test
    void creditThatIsGivenOverAndOverDoesNotOverflow() {
        consume(1, "", 0);
        for (int i = 0; i < 5; i++) client.credit(1, Integer.MAX_VALUE);
        broker.run();
        assertThat(client.deliveries).hasSize(MESSAGES);
        assertThatThrownBy(() -> client.session().credit(1, -1, 0)).isInstanceOf(ProtocolException.class);
        assertThatThrownBy(() -> client.session().credit(77, 0, -1)).isInstanceOf(ProtocolException.class);
    }

    @Test
    void whatIsAskedOfAConsumerThatThereIsNotIsAnsweredOrIgnored() {
        client.credit(9, 1);
        client.ask(9);
        close(9, 5);
        assertThat(broker.answer(then -> client.drain(9, true, then)).code()).isEqualTo(ErrorCode.OK);
        assertThat(broker.answer(then -> client.browse(9, 1, then)).code()).isEqualTo(ErrorCode.CONSUMER_UNKNOWN);
        assertThatThrownBy(() -> client.browse(9, 0, reply -> {})).isInstanceOf(ProtocolException.class);
    }

    @Test
    void aDeliveryThatNeverArrivesCostsNoCredit() {
        consume(1, "", 1);
        broker.run();
        client.session().notDelivered(1);
        broker.run();
        assertThat(client.deliveries).hasSize(2);
    }

    @Test
    void creditThatWasTakenBackDoesNotReturnWithADeliveryThatNeverArrives() {
        consume(1, "", 1);
        broker.answer(then -> client.drain(1, true, then));
        client.session().notDelivered(1);
        broker.run();
        assertThat(client.deliveries).hasSize(1);
    }

    /** While selectors have used up the time of a turn, each of them would wait for its answer in the broker's memory. */
    @Test
    void aFloodOfDrainsEndsItsConnectionBeforeItFillsTheMemory() {
        String costly = "tag LIKE '%aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaab%'";
        for (int i = 10; i < 13; i++) {
            send(SimulatedClient.message(7, i, new byte[1], true, 4, 0, "a".repeat(50_000)));
        }
        consume(1, costly, 1);
        close(1, 0);
        client.consume(2, DestinationKind.QUEUE, "orders", costly, 1, reply -> {});
        List<Reply> drained = new ArrayList<>();
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10_000; i++) client.drain(2, false, drained::add);
                })
                .isInstanceOfSatisfying(
                        ProtocolException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LIMIT_REACHED));
        client.disconnect();
        broker.run();
        assertThat(waiting()).isEqualTo(MESSAGES + 3);
    }

    @Test
    void drainsOfEachConsumerAreAllAnswered() {
        for (int i = 0; i < MOST_CONSUMERS; i++) consume(i, "tag = 'x" + i + "'", 1);
        List<Reply> drained = new ArrayList<>();
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < MOST_CONSUMERS; i++) client.drain(i, false, drained::add);
            broker.run();
        }
        assertThat(drained).hasSize(20 * MOST_CONSUMERS).allMatch(reply -> reply.code() == ErrorCode.OK);
    }

    @Test
    void aDeliveryThatNeverArrivesIsNotHeldAndGoesToNobodyElse() {
        consume(1, "", 1);
        broker.run();
        client.session().notDelivered(1);
        broker.run();
        client.acknowledge(false, reply -> {}, new long[] {1, 2, 1});
        close(1, 2);
        assertThat(consume(1, "", 0).code()).as("the closed consumer is gone").isEqualTo(ErrorCode.OK);
        client.disconnect();
        assertThat(waiting()).isEqualTo(MESSAGES - 2);
    }
}

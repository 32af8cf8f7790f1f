package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.consume.SelectorTexts;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A few users cannot take all memory for selectors, or keep selectors that are not counted. */
class SelectorSharesTest {
    private static final String BUDGET = "selectors of open consumers";
    private static final String SHORT = "a IS NULL";
    private static final String LONG = SHORT + " ".repeat(20_000 - SHORT.length());

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private int lastId;

    private Reply consume(SimulatedClient client, String selector) {
        return broker.answer(then -> client.consume(++lastId, DestinationKind.QUEUE, "orders", selector, 1, then));
    }

    private List<SimulatedClient> takeAll(String user) {
        List<SimulatedClient> connections = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            SimulatedClient client = broker.connectAs(user);
            connections.add(client);
            ErrorCode code = ErrorCode.OK;
            while (code == ErrorCode.OK) code = consume(client, LONG).code();
            assertThat(code).isEqualTo(ErrorCode.LIMIT_REACHED);
        }
        return connections;
    }

    @Test
    void aUserGetsHalfAndGetsItAgainAfterLeaving() {
        takeAll("eve").forEach(SimulatedClient::disconnect);
        takeAll("eve");
        assertThat(broker.used(BUDGET)).isEqualTo(SelectorTexts.LIMIT_OF_ALL / 2);
        assertThat(consume(broker.connectAs("eve"), SHORT).text()).contains("user 'eve'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", ""})
    void severalGreedyUsersLeaveRoomForAModestOne(String modest) {
        for (String user : List.of("eve", "mallory", "")) takeAll(user);
        assertThat(consume(broker.connectAs(modest), LONG).code()).isEqualTo(ErrorCode.OK);
    }

    private SimulatedClient withClosedConsumersThatHoldMessages(int count) {
        SimulatedClient client = broker.connect();
        for (int i = 1; i <= count; i++) {
            client.send(client.queue("orders"), SimulatedClient.message(7, i, new byte[1], true, 4, 0), code -> {});
            consume(client, SHORT);
            broker.answer(then -> client.closeConsumer(lastId, 1, then));
        }
        assertThat(client.deliveries).hasSize(count);
        return client;
    }

    @Test
    void theSelectorOfAClosedConsumerCountsUntilItsMessagesAreSettled() {
        SimulatedClient client = withClosedConsumersThatHoldMessages(1);
        assertThat(broker.used(BUDGET)).isEqualTo(SHORT.length());
        broker.answer(then -> client.acknowledge(true, then, new long[] {1, 1, 1}));
        assertThat(broker.used(BUDGET)).isZero();
    }

    @Test
    void aBranchKeepsNoClosedConsumerAndStillGivesItsMessageBack() {
        SimulatedClient client = withClosedConsumersThatHoldMessages(1);
        BranchId branch = new BranchId(5, new byte[] {1}, new byte[] {2});
        broker.answer(then -> client.startBranch(branch, false, 1, 0, then));
        broker.answer(then -> client.endBranch(branch, false, List.of(), List.of(), then, new long[] {1, 1, 1}));
        assertThat(broker.used(BUDGET)).isZero();
        assertThat(ObjectCount.from(broker.shard).get(Consumer.class.getName())).isNull();
        broker.answer(then -> client.rollbackBranch(branch, then));
        consume(client, SHORT);
        broker.advance(10_000);
        assertThat(client.deliveries).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueKeepsNoClosedConsumersThatAreNotCountedAnyMore(boolean disconnects) {
        SimulatedClient client = withClosedConsumersThatHoldMessages(20);
        if (disconnects) client.disconnect();
        else for (int id = 1; id <= 20; id++) client.acknowledge(true, reply -> {}, new long[] {id, 1, 1});
        broker.run();
        assertThat(ObjectCount.from(broker.shard).get(Consumer.class.getName())).isNull();
    }
}

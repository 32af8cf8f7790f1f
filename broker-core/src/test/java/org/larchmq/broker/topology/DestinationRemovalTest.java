package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class DestinationRemovalTest {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {1}, new byte[0]);

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");

    private static byte[] message(long sequence) {
        return SimulatedClient.message(7, sequence, new byte[1], true, 4, 0);
    }

    private Reply delete() {
        return broker.answer(then -> client.delete(orders, then));
    }

    private Reply deleteAsOperator() {
        SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
        return broker.answer(then -> operator.admin("destination delete queue orders", then));
    }

    private void assertKept(Reply reply, String why) {
        assertThat(reply.code()).isEqualTo(ErrorCode.DESTINATION_IN_USE);
        assertThat(reply.text()).contains("queue 'orders' cannot be deleted", why);
        assertThat(broker.shard.state().find(false, "orders")).isNotNull();
    }

    private List<Long> received() {
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        broker.run();
        return client.deliveries.stream()
                .map(SimulatedClient.Delivery::messageSequence)
                .toList();
    }

    @Test
    void aClosedConsumerThatKeepsAQueueInUseIsListed() {
        client.send(orders, message(1), code -> {});
        assertThat(received()).containsExactly(1L);
        client.closeConsumer(1, 1, reply -> {});
        broker.run();
        assertKept(deleteAsOperator(), "acknowledge their messages");

        var listed = broker.shard.administrator().listings().consumers((isTopic, name) -> true, 0, "", 10);
        broker.run();

        assertThat(listed.join().items()).singleElement().asString().contains("queue://orders");
    }

    /** Its transaction manager was promised that it can be committed. */
    @Test
    void aQueueToWhichAPreparedBranchSendsIsKept() {
        client.startBranch(BRANCH, false, 1, 0, reply -> {});
        client.endBranch(BRANCH, false, List.of(orders), List.of(message(1)), reply -> {});
        assertThat(broker.answer(then -> client.prepareBranch(BRANCH, then)).code())
                .isEqualTo(ErrorCode.OK);
        assertKept(delete(), "transaction");
        assertKept(deleteAsOperator(), "transaction");
        client.commitBranch(BRANCH, false, reply -> assertThat(reply.code()).isEqualTo(ErrorCode.OK));
        assertThat(received()).containsExactly(1L);
    }

    @Test
    void aQueueToWhichAnOpenTransactionHasSentIsKeptUntilThatEnds() {
        client.send(9, orders, message(1), code -> {});
        assertKept(deleteAsOperator(), "transaction");
        client.rollback(9, reply -> {});
        broker.run();
        assertThat(deleteAsOperator().code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aQueueFromWhichAPreparedBranchHasReceivedIsKept() {
        client.send(orders, message(1), code -> {});
        received();
        client.startBranch(BRANCH, false, 1, 0, reply -> {});
        client.endBranch(BRANCH, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        client.prepareBranch(BRANCH, reply -> {});
        client.closeConsumer(1, 1, reply -> {});
        broker.run();
        assertKept(deleteAsOperator(), "prepared transaction");
        assertKept(deleteAsOperator(), "; commit it or roll it back first");
        client.commitBranch(BRANCH, false, reply -> {});
        broker.run();
        assertThat(deleteAsOperator().code()).isEqualTo(ErrorCode.OK);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, true",
        "true, false, false",
        "false, false, true",
        "false, true, true",
        "false, true, false"
    })
    void aQueueIsKeptWhileABranchThatTheLogDoesNotNameHoldsItsMessage(
            boolean isPersistent, boolean isPrepared, boolean commits) {
        client.send(orders, SimulatedClient.message(7, 1, new byte[1], isPersistent, 4, 0), code -> {});
        received();
        client.startBranch(BRANCH, false, 1, 0, reply -> {});
        client.endBranch(BRANCH, false, List.of(), List.of(), reply -> {}, new long[] {1, 1, 1});
        if (isPrepared) client.prepareBranch(BRANCH, reply -> {});
        client.closeConsumer(1, 1, reply -> {});
        broker.run();
        assertKept(deleteAsOperator(), "a distributed transaction has received from it");
        if (commits) client.commitBranch(BRANCH, !isPrepared, reply -> {});
        else client.rollbackBranch(BRANCH, reply -> {});
        broker.run();
        assertThat(deleteAsOperator().code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aClientKeepsAQueueWithDelayedOrUncommittedMessages() {
        long later = clock.currentTimeMillis() + 1_000;
        client.send(orders, SimulatedClient.message(7, 1, new byte[1], true, 4, 0, null, later), code -> {});
        assertKept(delete(), "it has 1 messages");
        client.send(orders, message(2), code -> {});
        client.delete(orders, reply -> assertKept(reply, "it has 2 messages")); // in the batch of the message
        broker.run();
    }

    @Test
    void theDeadLetterQueueIsKept() {
        int deadLetters = client.queue("DLQ");
        Reply reply = broker.answer(then -> client.delete(deadLetters, then));
        assertThat(reply.text()).contains("redelivery.deadLetterQueue", "; purge it instead");
        client.handle(DestinationKind.TOPIC, "DLQ");
        assertThat(broker.answer(then -> client.delete(client.handle(DestinationKind.TOPIC, "DLQ"), then))
                        .code())
                .as("a topic of the same name")
                .isEqualTo(ErrorCode.OK);
    }

    @Test
    void aQueueThatIsMadeAgainIsEmptyAndStaysSoAfterALossOfPower() {
        client.send(orders, message(1), code -> {});
        broker.run();
        assertThat(deleteAsOperator().code()).isEqualTo(ErrorCode.OK);
        client.queue("orders");
        assertThat(received()).isEmpty();
        broker = SimulatedBroker.on(disk.afterPowerLoss(), clock);
        client = broker.connect();
        client.queue("orders");
        assertThat(received()).isEmpty();
    }
}

package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** The numbers by which a session names destinations, and those that are its own. */
class SessionDestinationsTest {
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect().opensItself();
    private final SimulatedClient other = broker.connect().opensItself();

    private ErrorCode send(SimulatedClient by, int destination) {
        byte[] message = SimulatedClient.message(7, 1, new byte[1], true, 4, 0);
        return broker.receipt(then -> by.send(destination, message, then));
    }

    private Reply delete(SimulatedClient by, int destination) {
        return broker.answer(then -> by.delete(destination, then));
    }

    private boolean exists(int destination) {
        return broker.shard.state().destination(destination) != null;
    }

    @Test
    void aNumberIsOfUseOnlyToTheSessionThatHasOpenedIt() {
        int orders = client.queue("orders");
        assertThat(send(client, orders)).isEqualTo(ErrorCode.OK);
        assertThat(send(other, orders)).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(other.sendFailures).containsExactly(SessionDestinations.NOT_OPENED);
        assertThat(delete(other, orders).code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(other.queue("orders")).isEqualTo(orders);
        assertThat(send(other, orders)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void aDestinationThatWasDeletedIsGoneForThoseWhoHadOpenedIt() {
        int orders = client.queue("orders");
        assertThat(delete(client, orders).code()).isEqualTo(ErrorCode.OK);
        assertThat(send(client, orders)).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(client.sendFailures).containsExactly(SessionDestinations.GONE);
        assertThat(delete(client, orders).code()).as("again").isEqualTo(ErrorCode.OK);
        assertThat(client.queue("orders")).as("made again").isNotEqualTo(orders);
    }

    @Test
    void whatAnotherSessionHasOpenedIsNotDeletedUnderIt() {
        int orders = client.queue("orders");
        other.queue("orders");
        assertThat(delete(client, orders).text()).contains("uses it as well");
        other.disconnect();
        assertThat(delete(client, orders).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void oneThatOpensAndDeletesForEverRemembersFew() {
        int keeps = client.queue("keeps");
        for (int i = 0; i < 10_000; i++) {
            int passing = client.handle(DestinationKind.TEMPORARY_QUEUE, "");
            client.delete(passing, reply -> {});
            client.flush();
        }
        assertThat(client.session.destinations().temporaries()).isZero();
        assertThat(client.session.destinations().find(keeps)).isNotNull();
        assertThat(broker.shard.state().destinations()).hasSize(1);
    }

    @Test
    void onlyItsOwnerDeletesATemporaryDestinationAndNotWhileItIsConsumed_6_2_2() {
        Reply made = broker.answer(then -> client.open(DestinationKind.TEMPORARY_QUEUE, "", then));
        int answers = (int) made.value();
        other.handle(DestinationKind.TEMPORARY_QUEUE, made.name());
        assertThat(delete(other, answers).text()).contains("only the connection that created");
        client.consume(1, DestinationKind.TEMPORARY_QUEUE, made.name(), "", 1, reply -> {});
        assertThat(delete(client, answers).code()).isEqualTo(ErrorCode.DESTINATION_IN_USE);
        client.closeConsumer(1, 0, reply -> {});
        assertThat(delete(client, answers).code()).isEqualTo(ErrorCode.OK);
        assertThat(exists(answers)).isFalse();
    }

    @Test
    void temporaryDestinationsEndWithTheirSessionAndCanBeMadeAgainByTheSameClient() {
        Reply made = broker.answer(then -> client.open(DestinationKind.TEMPORARY_TOPIC, "", then));
        SimulatedClient again = broker.connectAgain(client);
        for (SimulatedClient each : List.of(other, again)) {
            Reply refused = broker.answer(then -> each.restore(DestinationKind.TEMPORARY_TOPIC, made.name(), then));
            assertThat(refused.code()).as("it is there").isEqualTo(ErrorCode.INVALID_DESTINATION);
        }
        client.disconnect();
        broker.run();
        assertThat(exists((int) made.value())).isFalse();
        Reply stolen = broker.answer(then -> other.restore(DestinationKind.TEMPORARY_TOPIC, made.name(), then));
        assertThat(stolen.code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        Reply restored = broker.answer(then -> again.restore(DestinationKind.TEMPORARY_TOPIC, made.name(), then));
        assertThat(restored.name()).isEqualTo(made.name());
    }

    /** An operator has deleted it, and a new connection of its client made it again, before the old one ended. */
    @Test
    void theEndOfASessionDoesNotTakeTheSuccessorOfItsDestination() {
        Reply made = broker.answer(then -> client.open(DestinationKind.TEMPORARY_QUEUE, "", then));
        SimulatedClient operator = broker.connectAs(Authenticator.OPERATOR);
        Reply deleted = broker.answer(then -> operator.admin("destination delete queue " + made.name(), then));
        assertThat(deleted.code()).isEqualTo(ErrorCode.OK);
        SimulatedClient again = broker.connectAgain(client);
        Reply restored = broker.answer(then -> again.restore(DestinationKind.TEMPORARY_QUEUE, made.name(), then));
        assertThat(restored.code()).isEqualTo(ErrorCode.OK);
        client.disconnect();
        broker.run();
        assertThat(broker.shard.state().find(false, made.name())).isNotNull();
        assertThat(send(again, (int) restored.value())).isEqualTo(ErrorCode.OK);
    }
}

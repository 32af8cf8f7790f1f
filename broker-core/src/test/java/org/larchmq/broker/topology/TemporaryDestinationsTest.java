package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class TemporaryDestinationsTest {
    private static final DestinationKind QUEUE = DestinationKind.TEMPORARY_QUEUE;

    private final SimulatedBroker broker = new SimulatedBroker(
            new SimulatedDisk(1),
            new SimulatedClock(),
            false,
            SimulatedBroker.SETTINGS.with(new BrokerSettings.Limits(4096, 64 << 10, 100, 1 << 20, 40, 10, 100)));

    private Reply make(SimulatedClient by) {
        return broker.answer(then -> by.open(QUEUE, "", then));
    }

    private Reply restore(SimulatedClient by, DestinationKind kind, String name) {
        return broker.answer(then -> by.restore(kind, name, then));
    }

    @Test
    void aConnectionHasATenthAndGetsAnotherWhenOneIsDeleted() {
        SimulatedClient client = broker.connect();
        List<Reply> made = new ArrayList<>();
        for (int i = 0; i < 4; i++) made.add(make(client));
        assertThat(make(client).code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        int first = (int) made.get(0).value();
        assertThat(broker.answer(then -> client.delete(first, then)).code()).isEqualTo(ErrorCode.OK);
        assertThat(make(client).code()).isEqualTo(ErrorCode.OK);
    }

    @Test
    void theConnectionsOfAUserHaveHalfAndAnotherUserHasTheRest() {
        List<SimulatedClient> ann = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            if (i % 4 == 0) ann.add(broker.connectAs("ann"));
            assertThat(make(ann.get(ann.size() - 1)).code()).isEqualTo(ErrorCode.OK);
        }
        assertThat(make(broker.connectAs("ann")).text()).contains("user 'ann'", "half of limits.maxDestinations");
        assertThat(make(broker.connectAs("bob")).code()).isEqualTo(ErrorCode.OK);
        ann.get(0).disconnect();
        broker.run();
        assertThat(make(broker.connectAs("ann")).code()).isEqualTo(ErrorCode.OK);
    }

    @ParameterizedTest
    @EnumSource(
            value = DestinationKind.class,
            names = {"TEMPORARY_QUEUE", "TEMPORARY_TOPIC"})
    void onlyTheClientThatHadOneCanHaveItAgain(DestinationKind kind) {
        SimulatedClient earlier = broker.connect();
        String name = broker.answer(then -> earlier.open(kind, "", then)).name();
        assertThat(restore(earlier, kind, name).name()).as("it has it still").isEqualTo(name);
        assertThat(restore(broker.connectAgain(earlier), kind, name).code())
                .as("the earlier connection has it")
                .isEqualTo(ErrorCode.INVALID_DESTINATION);
        earlier.disconnect();
        broker.run();
        assertThat(restore(broker.connect(), kind, name).code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(restore(broker.connectAgain(earlier), kind, name).name()).isEqualTo(name);
    }

    @Test
    void aNameThatIsNoneOfATemporaryDestinationIsNotMade() {
        SimulatedClient client = broker.connect();
        String own = "temporary-queue-" + client.ownName() + "-";
        for (String name : List.of("", "orders", own + "\n", own + "x".repeat(2000), "temporary-topic-x")) {
            assertThat(restore(client, QUEUE, name).code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        }
        assertThat(restore(client, DestinationKind.QUEUE, own + "1").code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(broker.used("destinations")).isZero();
    }

    @Test
    void onlyItsOwnerConsumesAndDeletesOneAndNotWhileItIsConsumed() {
        SimulatedClient owner = broker.connect();
        Reply made = make(owner);
        SimulatedClient other = broker.connect();
        int handle = other.handle(QUEUE, made.name());
        assertThat(broker.answer(then -> other.delete(handle, then)).code()).isEqualTo(ErrorCode.ILLEGAL_STATE);
        assertThat(broker.answer(then -> other.consume(1, QUEUE, made.name(), "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.INVALID_DESTINATION);
        owner.consume(1, QUEUE, made.name(), "", 1, reply -> {});
        assertThat(broker.answer(then -> owner.delete(handle, then)).code()).isEqualTo(ErrorCode.DESTINATION_IN_USE);
        owner.closeConsumer(1, 0, reply -> {});
        assertThat(broker.answer(then -> owner.delete(handle, then)).code()).isEqualTo(ErrorCode.OK);
        assertThat(broker.receipt(then ->
                        other.opensItself().send(handle, SimulatedClient.message(7, 1, new byte[1], true, 4, 0), then)))
                .isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(other.sendFailures).last().asString().contains("no longer exists");
    }

    @Test
    void itsNameCannotBeDeclaredWhileItsOwnerReconnects() {
        SimulatedClient earlier = broker.connect();
        String name = make(earlier).name();
        earlier.disconnect();
        broker.run();
        assertThatThrownBy(() -> broker.administer(shard -> shard.changes().create(false, name)))
                .hasMessageContaining("temporary destinations");
        assertThat(restore(broker.connectAgain(earlier), QUEUE, name).code()).isEqualTo(ErrorCode.OK);
    }
}

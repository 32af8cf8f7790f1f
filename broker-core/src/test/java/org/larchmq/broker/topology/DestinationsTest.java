package org.larchmq.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class DestinationsTest {
    private static final int MOST = 3;

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final BrokerSettings settings =
            SimulatedBroker.SETTINGS.with(new BrokerSettings.Limits(4096, 64 << 10, 100, 1 << 20, MOST, 10, 100));
    private SimulatedBroker broker = new SimulatedBroker(disk, clock, false, settings);
    private SimulatedClient client = broker.connect();

    private Reply open(DestinationKind kind, String name) {
        return broker.answer(then -> client.open(kind, name, then));
    }

    @Test
    void aQueueAndATopicOfOneNameAreTwoAndKeepTheirNumbers() {
        long queue = open(DestinationKind.QUEUE, "orders").value();
        long topic = open(DestinationKind.TOPIC, "orders").value();
        assertThat(topic).isNotEqualTo(queue);
        assertThat(open(DestinationKind.QUEUE, "orders").value()).isEqualTo(queue);
        broker = new SimulatedBroker(disk.afterProcessDeath(), clock, false, settings);
        client = broker.connect();
        assertThat(open(DestinationKind.TOPIC, "orders").value()).isEqualTo(topic);
        assertThat(open(DestinationKind.QUEUE, "orders").value()).isEqualTo(queue);
    }

    @Test
    void aNameThatIsNoneMakesNothing() {
        for (String name : List.of("", "a\tb", "x".repeat(1025), "ä".repeat(513), "\udc00")) {
            assertThat(open(DestinationKind.QUEUE, name).code()).isEqualTo(ErrorCode.INVALID_DESTINATION);
        }
        assertThat(open(DestinationKind.TEMPORARY_TOPIC, "gone").text())
                .contains("it is deleted when its connection closes");
        assertThat(broker.shard.state().destinations()).isEmpty();
    }

    @Test
    void beyondTheLimitThoseThatAreThereCanBeOpened() {
        for (int i = 0; i < MOST; i++) open(DestinationKind.QUEUE, "q" + i);
        assertThat(open(DestinationKind.TOPIC, "t").text()).contains("limits.maxDestinations");
        assertThat(open(DestinationKind.TEMPORARY_QUEUE, "").code()).isEqualTo(ErrorCode.LIMIT_REACHED);
        assertThat(open(DestinationKind.QUEUE, "q1").code()).isEqualTo(ErrorCode.OK);
    }

    /** Otherwise a message that nobody can consume would come back for ever. */
    @Test
    void theDeadLetterQueueIsMadeWhateverTheLimit() {
        for (int i = 0; i < MOST; i++) open(DestinationKind.QUEUE, "q" + i);
        int handle = client.queue("q0");
        client.send(handle, SimulatedClient.message(7, 1, new byte[1], true, 4, 0), code -> {});
        client.consume(1, DestinationKind.QUEUE, "q0", "", 10, reply -> {});
        for (int attempt = 1; attempt <= SimulatedBroker.MAX_DELIVERIES; attempt++) {
            broker.run();
            client.giveBack(true, reply -> {}, new long[] {1, attempt, 1});
        }
        broker.run();
        assertThat(broker.shard.state().find(false, "DLQ").unsettledMessages()).isEqualTo(1);
    }

    @Test
    void withoutCreationOnFirstUseOnlyTemporaryOnesAreMade() {
        broker = new SimulatedBroker(
                new SimulatedDisk(2), clock, false, settings.withCreateDestinationsOnFirstUse(false));
        client = broker.connect();
        assertThat(open(DestinationKind.TOPIC, "t").text()).contains("topic 't'", "destinations.createOnFirstUse");
        assertThat(broker.answer(then -> client.consume(1, DestinationKind.QUEUE, "q", "", 1, then))
                        .code())
                .isEqualTo(ErrorCode.INVALID_DESTINATION);
        assertThat(open(DestinationKind.TEMPORARY_QUEUE, "").code()).isEqualTo(ErrorCode.OK);
    }
}

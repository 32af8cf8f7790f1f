package org.larchmq.broker.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class ClosedConsumersTest {
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect();

    private void consume(int id) {
        broker.answer(then -> client.consume(id, DestinationKind.QUEUE, "orders", "", 1, then));
    }

    private List<Integer> idsAfterAcknowledging(int id) {
        broker.answer(then -> client.acknowledge(true, then, new long[] {id, 1, 1}));
        return client.session.consumers().all().stream().map(Consumer::id).toList();
    }

    @Test
    void eachIsForgottenWhenSettledAndItsIdIsFree() {
        for (int id : List.of(1, 2)) {
            client.send(client.queue("orders"), SimulatedClient.message(7, id, new byte[1], true, 4, 0), code -> {});
            consume(id);
            broker.answer(then -> client.closeConsumer(id, 1, then));
        }
        assertThat(idsAfterAcknowledging(2)).containsExactly(1);
        consume(2);
        assertThat(idsAfterAcknowledging(1)).containsExactly(2);
    }
}

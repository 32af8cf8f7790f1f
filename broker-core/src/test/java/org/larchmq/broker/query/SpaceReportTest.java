package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.SpaceUsage;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class SpaceReportTest {
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");

    private SpaceUsage space() {
        return broker.administer(shard -> shard.space().usage());
    }

    @Test
    void oneCountServesAllWhoAskMeanwhile() {
        SpaceReport report = broker.shard.administrator().space();
        assertThat(report.usage()).isSameAs(report.usage());
    }

    private void send(long sequence) {
        byte[] message = SimulatedClient.message(7, sequence, new byte[100], true, 4, 0);
        client.send(orders, message, code -> {});
        broker.run();
    }

    @Test
    void aCountHoldsForASecondAndIsMadeAnewAfterIt() {
        send(1);
        assertThat(space().holders().get(0).messages()).isEqualTo(1);
        send(2);
        broker.advance(999);
        assertThat(space().holders().get(0).messages()).isEqualTo(1);
        broker.advance(1);
        assertThat(space().holders().get(0).messages()).isEqualTo(2);
    }

    @Test
    void anEmptyBrokerKeepsNothing() {
        assertThat(space()).isEqualTo(new SpaceUsage(0, java.util.List.of()));
    }

    @Test
    void onlyThoseWhoKeepMostAreNamed() {
        for (int queue = 0; queue < 30; queue++) {
            int handle = client.queue("q" + queue);
            for (int i = 0; i <= queue; i++) {
                client.send(handle, SimulatedClient.message(7, i, new byte[100], true, 4, 0), code -> {});
            }
        }
        broker.run();
        assertThat(space().holders()).hasSize(20).first().asString().contains("'q29'", "messages=30");
    }

    @Test
    void whatIsSettledIsNotCounted() {
        send(1);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        broker.run();
        client.acknowledge(true, reply -> {}, new long[] {1, 1, 1});
        broker.run();
        assertThat(space()).isEqualTo(new SpaceUsage(0, java.util.List.of()));
    }
}

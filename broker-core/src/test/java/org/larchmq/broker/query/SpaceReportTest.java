package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.TransactionEntry.TransactionRolledBack;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.SpaceUsage;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

class SpaceReportTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedBroker broker = SimulatedBroker.on(disk, new SimulatedClock());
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
        assertThat(space()).isEqualTo(new SpaceUsage(0, List.of()));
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
    void anUnfinishedUploadIsNamedAlthoughOthersKeepMore() {
        for (int queue = 0; queue < 30; queue++)
            client.send(
                    client.queue("q" + queue),
                    SimulatedClient.message(7, queue, new byte[100], true, 4, 0),
                    code -> {});
        broker.administer(shard -> shard.changes().importPart("abandoned", 0, new byte[10]));

        assertThat(space().holders().getLast().toString()).contains("TRANSFER", "an import", "bytes=10");

        broker.advance(120_000);
        assertThat(space().holders().toString()).doesNotContain("TRANSFER");
    }

    @Test
    void aClientsUploadIsNamedUntilItsConnectionEnds() {
        client.part(0, new byte[10], 0, 10);
        assertThat(space().holders()).singleElement().asString().contains("TRANSFER", "large message arriving from");

        client.disconnect();
        broker.advance(1000);
        assertThat(space().holders()).isEmpty();
    }

    @Test
    void whatIsSettledIsNotCounted() {
        send(1);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 10, reply -> {});
        broker.run();
        client.acknowledge(true, reply -> {}, new long[] {1, 1, 1});
        broker.run();
        assertThat(space()).isEqualTo(new SpaceUsage(0, List.of()));
    }

    @Test
    void aFailureOfTheStoreGoesToTheCallerAlone() {
        List<StoreException> failures = new ArrayList<>();
        broker.fillTheLog(disk, Integer.MAX_VALUE);
        SpaceReport report = broker.shard.administrator().space();
        report.count(usage -> broker.journal().append(new TransactionRolledBack(1L << 40)), failures::add);
        broker.run();
        assertThat(failures).extracting(StoreException::error).containsExactly(StoreError.DISK_FULL);
        assertThat(space().holders()).isEmpty();
    }

    @Test
    void aBrokenInvariantEndsTheShardAndOtherCounts() {
        List<Object> told = new ArrayList<>();
        RuntimeException broken = new IllegalStateException("broken");
        SpaceReport report = broker.shard.administrator().space();
        report.count(
                usage -> {
                    throw broken;
                },
                told::add);
        report.count(told::add, told::add);
        broker.loop.runAll();
        assertThat(broker.failure).isSameAs(broken);
        assertThat(told).isEmpty();
    }
}

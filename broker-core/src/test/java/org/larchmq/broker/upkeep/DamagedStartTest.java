package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LogRepair;

/** A broker that stands alone starts on a log that was damaged after its last checkpoint. */
class DamagedStartTest {
    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk = new SimulatedDisk(1);
    private SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private int sent;

    /** Returns where the log ends afterwards. */
    private long send(int messages) {
        SimulatedClient client = broker.connect();
        int orders = client.queue("orders");
        for (int i = 0; i < messages; i++) {
            client.send(orders, SimulatedClient.message(7, ++sent, new byte[50], true, 4, 0), code -> {});
            broker.run();
        }
        return broker.shard.log().endOffset();
    }

    private void killAndStart() {
        disk = disk.afterProcessDeath();
        broker = SimulatedBroker.on(disk, clock);
    }

    private void killAndDamage(long from, long to) {
        disk = disk.afterProcessDeath();
        for (String name : disk.list("catalog")) disk.delete("catalog/" + name);
        try (DiskFile segment = disk.open("commitlog/00000000000000000000.log", false)) {
            segment.write(ByteBuffer.allocate((int) (to - from)), from);
        }
    }

    @Test
    void aRepairThatGivesUpTheBeginningsOfEpochsKeepsNoBrokerFromStarting() {
        long from = send(1);
        killAndStart();
        killAndStart();
        long to = broker.shard.log().endOffset();
        int lastEpoch = broker.shard.state().epoch();
        send(3);
        killAndDamage(from, to);
        LogRepair.repair(disk, "commitlog", CommitLogSettings.withSegmentSize(1 << 20, 1L << 30), 0, lost -> {});

        broker = SimulatedBroker.on(disk, clock);
        assertThat(broker.shard.state().epoch()).isGreaterThan(lastEpoch);
        assertThat(broker.shard.state().find(false, "orders").unsettledMessages())
                .isEqualTo(4);
    }

    /** The founding of a cluster makes the log that of a replica before it makes the directory that of a member. */
    @Test
    void damageIsNotCutAfterAFoundingThatWasCutShort() {
        broker.shard.log().replica();
        killAndStart();
        long from = send(1);
        long to = send(1);
        send(3);
        killAndDamage(from, to);

        assertThatThrownBy(() -> SimulatedBroker.on(disk, clock)).hasMessageContaining("DAMAGED_LOG");
    }
}

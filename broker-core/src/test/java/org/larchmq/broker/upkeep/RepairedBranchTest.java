package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.commit.RepairLosses;
import org.larchmq.broker.shard.CapturedLog;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLogSettings;
import org.larchmq.store.log.LogRepair;

/** The log is replayed from before a prepared branch, of which a repair has discarded a message. */
class RepairedBranchTest {
    private static final BranchId DAMAGED = new BranchId(1, new byte[] {1}, new byte[0]);
    private static final BranchId LATER = new BranchId(1, new byte[] {2}, new byte[0]);

    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedBroker broker = SimulatedBroker.on(disk, clock);
    private final SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");

    private void prepare(BranchId branch, int transaction) {
        List<byte[]> messages = IntStream.range(0, 3)
                .mapToObj(i -> SimulatedClient.message(transaction, i, new byte[100], true, 4, 0))
                .toList();
        broker.answer(then -> client.startBranch(branch, false, transaction, 0, then));
        broker.answer(then -> client.endBranch(branch, false, List.of(orders, orders, orders), messages, then));
        broker.answer(then -> client.prepareBranch(branch, then));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theStartNamesTheBranchThatMayLackAMessage(int lost) {
        prepare(DAMAGED, 1);
        var message = broker.shard
                .state()
                .openTransactions()
                .before(Long.MAX_VALUE, 3)
                .get(lost);
        prepare(LATER, 2);
        SimulatedDisk repaired = disk.afterProcessDeath();
        for (String name : repaired.list("catalog")) repaired.delete("catalog/" + name);
        try (DiskFile segment = repaired.open("commitlog/00000000000000000000.log", false)) {
            segment.write(ByteBuffer.allocate(message.entryBytes()), message.physicalOffset());
            segment.force(false);
        }
        LogRepair.repair(repaired, "commitlog", CommitLogSettings.withSegmentSize(1 << 20, 1L << 30), 0, range -> {});

        try (CapturedLog log = new CapturedLog(RepairLosses.class)) {
            SimulatedBroker restarted = SimulatedBroker.on(repaired, clock);
            restarted.run();
            assertThat(restarted.shard.state().branches().find(DAMAGED).messages())
                    .isEqualTo(2);
            assertThat(log.lines()).singleElement().asString().contains("LMQ128", DAMAGED.toString());
        }
    }
}

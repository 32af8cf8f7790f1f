package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.ReplicaFixture.Replica;

/** Verify and repair judge the log of a replica as its start does: by its own proof of what it has flushed. */
class ReplicaVerifyTest {
    private final Random random = new Random(1);
    private final Replica leader = ReplicaFixture.open(new SimulatedDisk(1));

    private void leadAndFlushEach(int messages) {
        ReplicaFixture.lead(leader, 1);
        for (int i = 0; i < messages; i++) {
            ReplicaFixture.write(leader, random, 1);
            leader.flush();
        }
    }

    private static List<VerifyReport.Fault> faults(SimulatedDisk disk) {
        return LogVerifier.verify(disk, "commitlog").faults();
    }

    @Test
    void whatAFollowerHadNotFlushedIsNeitherReportedNorRepaired() {
        leadAndFlushEach(20);
        for (int seed = 0; seed < 30; seed++) {
            Replica follower = ReplicaFixture.open(new SimulatedDisk(seed));
            ReplicaFixture.pullAll(follower, leader, random);
            SimulatedDisk disk = follower.disk().afterPowerLoss();
            assertThat(faults(disk)).as("seed %d", seed).isEmpty();
            RepairReport repaired = LogRepair.repair(disk, "commitlog", LogFixture.SMALL, 0, lost -> {});
            assertThat(repaired.lost()).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void damageInTheLastFlushedEntryIsReported() {
        ReplicaFixture.lead(leader, 1);
        long last = LogFixture.append(leader.log(), 2, 100);
        leader.log().write();
        leader.flush();
        SimulatedDisk disk = leader.disk().afterProcessDeath();
        disk.flipBit("commitlog/" + Segment.fileName(0), (last + 60) * Byte.SIZE);
        assertThat(faults(disk)).extracting(VerifyReport.Fault::physicalOffset).containsExactly(last);
    }
}

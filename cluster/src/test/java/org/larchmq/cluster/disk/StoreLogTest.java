package org.larchmq.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.cluster.quorum.VoterSet;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** The log of a store as the quorum sees it. */
class StoreLogTest {
    @Test
    void votersAreLearnedFromAHeadThatIsAppliedInSlices() {
        SimulatedDisk disk = new SimulatedDisk(1);
        FollowerStore store = new StoreRecovery(
                        SimulatedBroker.SETTINGS, disk, new SimulatedClock(), Runnable::run, LogOpening.USUAL)
                .open(new Catalog(disk, "catalog"));
        StoreLog log = new StoreLog(store.log(), null, VoterSet.NONE, 0);
        VoterSet voters = VoterSet.of(List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3)));
        log.learnVoters(VoterSet.NONE, 131_184);
        log.learnVoters(voters, 400_000);
        assertThat(log.voters()).isEqualTo(voters);
    }
}

package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.EntryKinds;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged.Voter;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.RecoveredStore;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.store.io.PowerLoss;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;

/** What {@code larchmq cluster recover} leaves in a data directory, and whether a broker starts on that. */
class RecoveredDirectoryTest {
    private static final long OLD_CLUSTER = 7, NEW_CLUSTER = 9;
    private static final int LEVEL = EntryKinds.featureLevel();
    private static final Voter SELF = new Voter(1, "a:1"), OTHER = new Voter(2, "b:1");

    private static Directory directory(SimulatedDisk disk) {
        Workplace place = new Workplace(
                disk, new SimulatedClock(), new Random(1)::nextLong, null, Runnable::run, Runnable::run, Runnable::run);
        return new Directory(place, SimulatedBroker.SETTINGS);
    }

    private static void found(SimulatedDisk disk, long clusterId) {
        directory(disk).found(new Roster(clusterId, LEVEL), clusterId, new ReplicaId(SELF.replicaId()));
    }

    private static SimulatedDisk memberWith(List<Voter> voters, List<Long> removed) {
        SimulatedDisk disk = new SimulatedDisk(1);
        found(disk, OLD_CLUSTER);
        FollowerStore store = directory(disk).open();
        RecoveredStore leading = store.lead();
        leading.journal().append(new ClusterChanged(OLD_CLUSTER, LEVEL, voters, removed, "a=1"));
        store.close();
        return disk;
    }

    private static ClusterChanged lastChange(SimulatedDisk disk) {
        FollowerStore store = directory(disk).open();
        List<ClusterChanged> changes = NamedVoters.in(store);
        store.close();
        return changes.get(changes.size() - 1);
    }

    /** Why a broker does not start; empty when it does. */
    private static String refusal(SimulatedDisk disk) {
        try {
            new Joining(new ClusterSettings("shop", false, List.of(), 0, 3, 1))
                    .begin(directory(disk), null, SimulatedBroker.SETTINGS, null);
            return "";
        } catch (CannotJoin e) {
            return e.getMessage();
        }
    }

    /** No election has given the replica the epoch that it writes, so the old cluster may have other entries in it. */
    @Test
    void entriesOfARecoveryThatWasCutShortNeverReachTheOldCluster() {
        SimulatedDisk member = memberWith(List.of(SELF, OTHER), List.of());
        boolean isDone = false;
        for (int step = 1; !isDone; step++) {
            SimulatedDisk disk = member.copy().losePowerAtWrite(step);
            try {
                found(disk, NEW_CLUSTER);
                isDone = true;
            } catch (PowerLoss expected) {
                assertThat(disk.hasLostPower()).isTrue();
            }
            disk = disk.afterPowerLoss();
            if (!refusal(disk).isEmpty()) {
                assertThat(refusal(disk)).contains("larchmq cluster recover");
                found(disk, NEW_CLUSTER);
            }
            assertThat(refusal(disk)).as("step %d", step).isEmpty();
            assertThat(lastChange(disk).clusterId())
                    .as("step %d", step)
                    .isEqualTo(directory(disk).membership().identity().clusterId());
        }
    }

    @Test
    void aMemberThatHasStartedStaysOneAlthoughTheProcessThatMadeItDied() {
        for (int seed = 1; seed <= 60; seed++) {
            SimulatedDisk disk = new SimulatedDisk(seed).losePowerAtWrite(1 + seed % 12);
            try {
                directory(disk).join(OLD_CLUSTER, new ReplicaId(SELF.replicaId()));
            } catch (PowerLoss expected) {
                assertThat(disk.hasLostPower()).isTrue();
            }
            SimulatedDisk restarted = disk.afterProcessDeath();
            if (!Directory.isMember(restarted)) continue;
            assertThat(refusal(restarted)).isEmpty();
            assertThat(Directory.isMember(restarted.afterPowerLoss()))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    void anEntryOfANewerTypeAfterTheCheckpointIsRefusedForItsFeatureLevel() {
        SimulatedDisk disk = memberWith(List.of(SELF, OTHER), List.of());
        FollowerStore store = directory(disk).open();
        CommitLog log = store.lead().log();
        log.begin((byte) 99, 8, 0);
        log.end();
        log.write();
        log.replica().keepProof(log.endOffset());

        assertThatThrownBy(directory(disk.afterProcessDeath())::open)
                .isInstanceOf(CannotJoin.class)
                .hasMessageContainingAll("feature level " + (LEVEL + 1) + " or higher", "Remedy: install");
    }

    @Test
    void aReplicaThatWasRemovedIsAMemberOfTheClusterThatIsMadeOfIt() {
        SimulatedDisk disk = memberWith(List.of(OTHER), List.of(SELF.replicaId()));
        directory(disk).leaveRemoved(Joining.removed("shop", SELF.address()));
        found(disk, NEW_CLUSTER);
        assertThat(refusal(disk)).isEmpty();
        assertThat(lastChange(disk).removed()).containsExactly(OTHER.replicaId());
    }

    /** The command is not given the settings that the broker is started with. */
    @Test
    void aRecoveredClusterKeepsTheSettingsInItsLog() {
        SimulatedDisk disk = memberWith(List.of(SELF, OTHER), List.of());
        found(disk, NEW_CLUSTER);
        assertThat(lastChange(disk).settings()).isEqualTo("a=1");
    }
}

package org.larchmq.cluster.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.quorum.Envelope;
import org.larchmq.cluster.quorum.LogEnd;
import org.larchmq.cluster.quorum.Message;

/** Bits of logs go bad while the cluster runs: each replica gets from the others what it has lost. */
class MendingTest {
    private static final double PATIENCE = 20_000;

    private final Random random = new Random(3);
    private final SimulatedCluster cluster =
            new SimulatedCluster(3, random, Rules::new, () -> new StoredLog(random, 2000), 0);

    private void writeSome() {
        cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        for (int i = 0; i < 300; i++) {
            cluster.write(cluster.serving());
            cluster.run(3);
        }
        for (SimulatedReplica replica : cluster.replicas) cluster.restart(replica); // a log knows what it began with
        cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        cluster.run(1000);
    }

    private int rot(SimulatedReplica replica, int bits) {
        int places = 0;
        for (int i = 0; i < bits; i++) {
            List<long[]> found = ((StoredLog) replica.log).rot(random);
            places += found.size();
            cluster.step(replica, () -> {
                for (long[] place : found) replica.quorum.damaged(place[0], place[1], cluster.clock(replica));
            });
        }
        return places;
    }

    private void awaitWhole(SimulatedReplica replica) {
        cluster.runUntil("all is mended", PATIENCE, () -> replica.quorum.damagedPlaces() == 0);
        assertThat(((StoredLog) replica.log).damage()).isEmpty();
    }

    @Test
    void whatRotsInOneReplicaComesFromAnother() {
        writeSome();
        for (SimulatedReplica replica : cluster.replicas) {
            assertThat(rot(replica, 40)).isPositive();
            awaitWhole(replica);
        }
        assertThat(cluster.serving()).isNotNull();
    }

    /** Each lacks something else, so that every entry is whole somewhere. */
    @Test
    void damagedReplicasMendEachOther() {
        writeSome();
        for (SimulatedReplica replica : cluster.replicas) rot(replica, 3);
        for (SimulatedReplica replica : cluster.replicas) awaitWhole(replica);
    }

    @Test
    void aPlaceThatIsNoneInOthersIsAskedForAndChangesNothing() {
        writeSome();
        SimulatedReplica replica = cluster.replicas.get(0);
        cluster.step(replica, () -> replica.quorum.damaged(4096 + 72, 4096 + 112, cluster.clock(replica)));
        cluster.run(3000);
        assertThat(replica.quorum.damagedPlaces()).isEqualTo(1);
        for (SimulatedReplica each : cluster.replicas)
            assertThat(((StoredLog) each.log).damage()).isEmpty();
    }

    @Test
    void aFetchFromInsideAnEntryCommitsNothing() {
        writeSome();
        SimulatedReplica leader = cluster.serving();
        SimulatedReplica other = cluster.replicas.get((leader.number + 1) % 3);
        cluster.isolate(leader);
        cluster.write(leader);
        cluster.run(10);
        long mark = leader.quorum.mark();
        int epoch = leader.quorum.epoch();
        for (long offset : new long[] {leader.log.endOffset() - 8, leader.log.endOffset() + 8}) {
            Message.DiskState disk = new Message.DiskState(offset, false, 0);
            Message fetch = new Message.Fetch(epoch, 1, new LogEnd(epoch, offset), disk, 0, 1 << 20);
            cluster.deliver(leader, new Envelope(SimulatedCluster.CLUSTER, 0, other.id, leader.id, fetch), 1);
            cluster.run(10);
            assertThat(leader.quorum.mark()).isEqualTo(mark);
        }
        assertThat(cluster.serving()).isSameAs(leader);
    }
}

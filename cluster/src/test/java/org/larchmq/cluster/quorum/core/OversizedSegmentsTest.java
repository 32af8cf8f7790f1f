package org.larchmq.cluster.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A leader makes a segment larger than usual for an entry that does not fit: its followers get the same segment. */
class OversizedSegmentsTest {
    private static final double PATIENCE = 20_000;
    private static final int USUAL_SEGMENT_BYTES = 4096;

    private final Random random = new Random(5);
    private final SimulatedCluster cluster =
            new SimulatedCluster(3, random, Rules::new, () -> new StoredLog(random, 2000, true), 0);

    private void writeSome() {
        cluster.sendsBytes = true;
        cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        for (int i = 0; i < 200; i++) {
            cluster.write(cluster.serving());
            cluster.run(3);
        }
    }

    /** The simulation itself compares the entries that each replica knows to be committed. */
    private void awaitLargeSegmentsEverywhere() {
        cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        long endOffset = cluster.serving().log.endOffset();
        for (SimulatedReplica replica : cluster.replicas) {
            cluster.runUntil("all is committed everywhere", PATIENCE, () -> replica.quorum.mark() >= endOffset);
            assertThat(((StoredLog) replica.log).largestSegmentBytes()).isGreaterThan(4 * USUAL_SEGMENT_BYTES);
            assertThat(((StoredLog) replica.log).damage()).isEmpty();
        }
    }

    @Test
    void followersHaveThemAlsoAfterALossOfPower() {
        writeSome();
        awaitLargeSegmentsEverywhere();
        for (SimulatedReplica replica : cluster.replicas) cluster.kill(replica, true);
        for (SimulatedReplica replica : cluster.replicas) cluster.start(replica);
        writeSome();
        awaitLargeSegmentsEverywhere();
    }

    @Test
    void aFollowerThatWasAwayCatchesUpOnThem() {
        cluster.runUntil("a leader serves", PATIENCE, () -> cluster.serving() != null);
        SimulatedReplica away = cluster.replicas.get((cluster.serving().number + 1) % 3);
        cluster.kill(away, true);
        writeSome();
        cluster.start(away);
        awaitLargeSegmentsEverywhere();
    }

    @Test
    void whatRotsInThemComesFromAnotherReplica() {
        writeSome();
        awaitLargeSegmentsEverywhere(); // the scrub of a start reads only what the log has then
        for (SimulatedReplica replica : cluster.replicas) cluster.restart(replica);
        awaitLargeSegmentsEverywhere();
        for (SimulatedReplica replica : cluster.replicas) {
            for (int i = 0; i < 20; i++) {
                List<long[]> found = ((StoredLog) replica.log).rot(random);
                cluster.step(replica, () -> {
                    for (long[] place : found) replica.quorum.damaged(place[0], place[1], cluster.clock(replica));
                });
            }
            cluster.runUntil("all is mended", PATIENCE, () -> replica.quorum.damagedPlaces() == 0);
        }
        awaitLargeSegmentsEverywhere();
    }
}

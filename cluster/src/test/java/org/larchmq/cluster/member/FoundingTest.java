package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.EntryKinds;
import org.larchmq.broker.journal.HalfEntry.DecidedBy;
import org.larchmq.broker.journal.HalfEntry.Decision;
import org.larchmq.broker.journal.HalfEntry.HalfDecided;
import org.larchmq.broker.journal.HalfEntry.HalfOutcome;
import org.larchmq.broker.journal.MessageEntry.LargePart;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.cluster.quorum.ReplicaId;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** A broker that stood alone founds a cluster. Other replicas get its log, and nothing else of it. */
class FoundingTest {
    private static final int DECISIONS = 50_000;
    private static final Decision DECISION = new Decision(9, HalfOutcome.ROLLED_BACK, DecidedBy.SENDER, 5);

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedClock clock = new SimulatedClock();

    @Test
    void theLogSaysHowHalvesWereDecidedInSegmentsThatAreGone() {
        decideAloneAndDeleteTheEntries();
        Workplace place =
                new Workplace(disk, clock, new Random(1)::nextLong, null, Runnable::run, Runnable::run, Runnable::run);
        Directory directory = new Directory(place, SimulatedBroker.SETTINGS);
        directory.found(new Roster(7, EntryKinds.featureLevel()), 7, new ReplicaId(1));

        try (Catalog catalog = new Catalog(disk, DataDirectory.CATALOG)) {
            catalog.discard();
        }
        FollowerStore fromTheLog = directory.open();
        fromTheLog.applyRest();
        for (int sequence = 0; sequence < DECISIONS; sequence++) {
            assertThat(fromTheLog.state().halves().decision(2, sequence)).isEqualTo(DECISION);
        }
        fromTheLog.close();
    }

    private void decideAloneAndDeleteTheEntries() {
        SimulatedBroker alone = SimulatedBroker.on(disk, clock);
        // as on a full disk, or in release 0.3: only the catalog keeps the outcomes
        alone.shard.state().hasDiskSpaceWhile(() -> false);
        for (int sequence = 0; sequence < DECISIONS; sequence++) {
            alone.journal().append(new HalfDecided(2, sequence, DECISION, List.of()));
        }
        long end = alone.shard.log().endOffset();
        while (alone.shard.log().endOffset()
                < end + SimulatedBroker.SETTINGS.store().segmentSizeBytes()) {
            alone.journal().append(new LargePart(ByteBuffer.allocate(10_000), 0, 10_000));
        }
        alone.stop();
        assertThat(alone.shard.log().startOffset()).isGreaterThan(end);
    }
}

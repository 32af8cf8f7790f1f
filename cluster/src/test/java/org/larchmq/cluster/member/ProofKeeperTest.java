package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.Flusher;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class ProofKeeperTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final SimulatedLoop loop = new SimulatedLoop(new SimulatedClock());
    private final FollowerStore store = new StoreRecovery(
                    SimulatedBroker.SETTINGS, disk, loop.clock(), Runnable::run, LogOpening.USUAL)
            .open(new Catalog(disk, "catalog"));
    private int flushes;
    private int rounds;

    @BeforeEach
    void begin() {
        Flusher counting = (force, done) -> {
            flushes++;
            Flusher.inline().flush(force, done);
        };
        new ProofKeeper(store.log(), store.log()::flushedOffset, counting, loop).syncEverySecond(() -> rounds++);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            loop.advance(ProofKeeper.SYNC_MILLIS);
            loop.runAll();
        }
    }

    @Test
    void anIdleReplicaWritesItsProofEverySecondAndFlushesItOnce() {
        passSeconds(1);
        long changes = disk.changes();
        passSeconds(9);
        assertThat(rounds).isEqualTo(10);
        assertThat(disk.changes() - changes).isEqualTo(9);
        assertThat(flushes).isOne();
    }

    @Test
    void aProofThatSaysSomethingNewIsFlushedWithinASecond() {
        passSeconds(5);
        store.lead(1);
        passSeconds(1);
        assertThat(flushes).isEqualTo(2);
    }
}

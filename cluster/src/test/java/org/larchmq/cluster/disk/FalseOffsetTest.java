package org.larchmq.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.cluster.quorum.VoterSet;
import org.larchmq.store.io.Machine;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLog;
import org.larchmq.store.log.CommitLogSettings;

/** A leader's log is asked for places that are none. */
class FalseOffsetTest implements StoreLog.OwnEntries {
    private static final CommitLogSettings SMALL = new CommitLogSettings(4096, 8192, 1024, 0, 1024, 512, 1024, 4);

    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final List<Long> entries = new ArrayList<>();
    private final List<Long> damaged = new ArrayList<>();
    private StoreLog log;

    /** So many that the first ones are not in memory any more. */
    @BeforeEach
    void writeEntries() {
        Machine machine = new Machine(disk, new SimulatedClock(), Runnable::run, new Random(1)::nextLong);
        CommitLog written = new CommitLog(machine, "commitlog", SMALL, opened -> {});
        written.recover(0, (offset, size, type, epoch, millis, payload) -> {});
        written.setEpoch(1);
        for (int i = 0; i < 50; i++) {
            written.begin((byte) 1, 200, 0).put(new byte[200]);
            entries.add(written.end());
            written.write();
        }
        written.force();
        log = new StoreLog(written.replica(), this, VoterSet.NONE, 0);
    }

    @Test
    void noOffsetMakesAWholeLogLookDamaged() {
        for (long from = 0; from < log.endOffset() + 100; from += 20) log.read(from, 100);
        assertThat(damaged).isEmpty();
        assertThat(log.read(entries.get(3), 100).endOffset()).isEqualTo(entries.get(4));
    }

    @Test
    void anEntryWhosePlaceWentBadIsStillReported() {
        long entry = entries.get(3);
        disk.flipBit("commitlog/00000000000000000000.log", (entry + 20) * 8);
        assertThat(log.read(entry, 100)).isNull();
        assertThat(damaged).containsExactly(entry);
    }

    @Test
    void aFalseOffsetCanBecomeAPlaceAfterACut() {
        Machine machine =
                new Machine(disk.afterProcessDeath(), new SimulatedClock(), Runnable::run, new Random(2)::nextLong);
        CommitLog reopened = new CommitLog(machine, "commitlog", SMALL, opened -> {}); // a log that was led is not cut
        reopened.recover(0, (offset, size, type, epoch, millis, payload) -> {});
        log = new StoreLog(reopened.replica(), this, VoterSet.NONE, 0);
        long afterShortEntry = entries.get(3) + 48;
        assertThat(log.read(afterShortEntry, 100)).isNull();

        log.truncateTo(entries.get(3));
        reopened.setEpoch(2);
        for (int i = 0; i < 2; i++) {
            reopened.begin((byte) 1, 8, 0).put(new byte[8]);
            reopened.end();
            reopened.write();
        }
        assertThat(log.read(afterShortEntry, 100)).isNotNull();
    }

    @Override
    public void damaged(long from, long to) {
        damaged.add(from);
    }

    @Override
    public boolean startEpoch(int epoch) {
        return false;
    }

    @Override
    public void beginAt(long offset) {}

    @Override
    public void changeVoters(VoterSet voters) {}

    @Override
    public VoterSet votersOf(byte type, ByteBuffer payload) {
        return null;
    }
}

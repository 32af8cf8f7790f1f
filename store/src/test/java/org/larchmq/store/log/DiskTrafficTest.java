package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskWrapper;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;

/** What writing and copying the log ask of the disk (decision 46). */
class DiskTrafficTest {
    private static final int MIB = 1 << 20;
    private static final String FIRST = "commitlog/" + Segment.fileName(0);

    private static CommitLog open(Disk disk) {
        var settings = new CommitLogSettings(16 * MIB, 8192, MIB, 0, MIB, 512, 1024, 4);
        CommitLog log = LogFixture.create(disk, settings, SegmentHead.NONE);
        log.recover(0, (offset, size, type, epoch, millis, payload) -> {});
        return log;
    }

    private static ReplicaLog leaderWith(Disk disk, int mebibytes) {
        CommitLog log = open(disk);
        log.setEpoch(1);
        while (log.endOffset() < (long) mebibytes * MIB) LogFixture.append(log, 1, 200_000);
        log.write();
        return log.replica();
    }

    private static void copy(ReplicaLog from, ReplicaLog to, int ranges) {
        for (int i = 0; i < ranges; i++) to.append(from.read(to.endOffset(), MIB));
    }

    @Test
    void noBlockHasToBeReadBeforeEntriesAreWrittenIntoIt() {
        Set<Long> cached = new HashSet<>();
        List<Long> read = new ArrayList<>();
        Disk disk = new DiskWrapper(new SimulatedDisk(1), file -> new DiskWrapper.File(file) {
            @Override
            public void write(ByteBuffer source, long position) {
                long end = position + source.remaining();
                for (long block = position & -Segment.BLOCK_BYTES; block < end; block += Segment.BLOCK_BYTES) {
                    boolean isPart = block < position || block + Segment.BLOCK_BYTES > end;
                    if (cached.add(block) && isPart) read.add(block);
                }
                super.write(source, position);
            }
        });
        CommitLog log = open(disk);
        LogFixture.append(log, 0, 8);
        cached.retainAll(Set.of(0L));
        read.clear();
        Random random = new Random(1);
        while (log.endOffset() < MIB / 4) {
            LogFixture.append(log, 1, 8 + random.nextInt(6_000));
            log.write();
        }
        assertThat(read).isEmpty();
        assertThat(open(disk).endOffset()).isEqualTo(log.endOffset());
    }

    @Test
    void aCopyInBulkFlushesNoZerosAndOutlivesALossOfPower() {
        ReplicaLog leader = leaderWith(new SimulatedDisk(1), 6);
        SimulatedDisk simulated = new SimulatedDisk(2);
        RecordingDisk disk = new RecordingDisk(simulated);
        CommitLog follower = open(disk);
        copy(leader, follower.replica(), 1);
        disk.forget();
        copy(leader, follower.replica(), 3);
        assertThat(disk.changes()).containsOnly("write " + FIRST);
        follower.force();
        copy(leader, follower.replica(), 1);

        ReplicaLog again = open(simulated.afterPowerLoss()).replica();
        assertThat(again.endOffset()).isGreaterThanOrEqualTo(follower.flushedOffset());
        copy(leader, again, 1);
    }

    @Test
    void aFullDiskTakesNoPartOfACopyInBulk() {
        ReplicaLog leader = leaderWith(new SimulatedDisk(1), 6);
        SimulatedDisk disk = new SimulatedDisk(2).capacity(7 * MIB / 2);
        CommitLog log = open(disk);
        ReplicaLog follower = log.replica();
        assertThatThrownBy(() -> copy(leader, follower, 5)).hasMessageContaining("DISK_FULL");
        assertThat(open(disk.copy()).endOffset()).isEqualTo(follower.endOffset());
        assertThat(log.acceptsMessages()).as("its leader is to refuse senders").isFalse();
        disk.capacity(100 * MIB);
        copy(leader, follower, 2);
    }

    @Test
    void aFillerRightAfterACopyInBulkCanBeRead() {
        ReplicaLog leader = leaderWith(new SimulatedDisk(1), 16);
        CommitLog elected = open(new SimulatedDisk(2));
        copy(leader, elected.replica(), 16);
        long filler = elected.endOffset();
        while (elected.endOffset() < 26 * MIB) LogFixture.append(elected, 1, 1_000_000); // out of the tail's memory
        elected.write();
        assertThat(elected.replica().read(filler, MIB).to()).isEqualTo(16 * MIB);
    }

    @Test
    void readingAheadIsBoundedAndItsFailureHarmless() {
        SimulatedDisk simulated = new SimulatedDisk(1);
        RecordingDisk disk = new RecordingDisk(simulated);
        ReplicaLog leader = leaderWith(disk, 10);
        List<Runnable> waiting = new ArrayList<>();
        leader.readAheadOn(waiting::add);
        for (int i = 0; i < 20; i++) leader.read(0, MIB);
        assertThat(waiting).hasSize(ReadAhead.MOST_WAITING);

        long reads = simulated.reads();
        disk.refuse("read " + FIRST, StoreError.IO_ERROR);
        waiting.forEach(Runnable::run);
        assertThat(simulated.reads()).isGreaterThan(reads);

        waiting.clear();
        for (long at = 0; at < leader.endOffset(); ) at = leader.read(at, MIB).to();
        assertThat(waiting).as("only for ranges far from the end").hasSize(2);
    }
}

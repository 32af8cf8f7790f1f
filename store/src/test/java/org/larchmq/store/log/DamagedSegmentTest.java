package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.ReplicaFixture.Replica;

/** A replica starts, and gets the log of the others again, when a segment's header or a part of its file is gone. */
class DamagedSegmentTest {
    private static final int SEGMENT_BYTES = 4096, SECTOR_BYTES = 512;

    private final Random random = new Random(1);
    private final Replica leader = ReplicaFixture.open(new SimulatedDisk(1));
    private final Replica follower = ReplicaFixture.open(new SimulatedDisk(2));
    private final long end = copyThreeEpochs();
    private final long lastBase = end / SEGMENT_BYTES * SEGMENT_BYTES;

    private long copyThreeEpochs() {
        for (int epoch = 1; epoch <= 3; epoch++) {
            ReplicaFixture.lead(leader, epoch);
            ReplicaFixture.write(leader, random, 12);
        }
        while (leader.copy().endOffset() % SEGMENT_BYTES < 2 * SECTOR_BYTES) ReplicaFixture.write(leader, random, 1);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.log().force();
        follower.copy().keepProof(leader.copy().endOffset());
        return leader.copy().endOffset();
    }

    private static String path(long base) {
        return "commitlog/" + Segment.fileName(base);
    }

    private SimulatedDisk stopped() {
        return follower.disk().copy().afterProcessDeath();
    }

    private SimulatedDisk overwritten(SimulatedDisk disk, String path, int bytes, boolean withZeros) {
        byte[] bad = new byte[bytes];
        if (!withZeros) random.nextBytes(bad);
        try (DiskFile file = disk.open(path, false)) {
            file.write(ByteBuffer.wrap(bad), 0);
        }
        return disk;
    }

    private SimulatedDisk cutShort(long base, long bytes) {
        SimulatedDisk disk = stopped();
        try (DiskFile file = disk.open(path(base), false)) {
            file.truncate(bytes);
        }
        return disk;
    }

    private static List<VerifyReport.Fault> faults(Replica replica) {
        List<VerifyReport.Fault> found = new ArrayList<>();
        replica.log().scrub().run(ReadPace.NONE, found::add);
        return found;
    }

    /** Does what a cluster does with the findings of the scrub, and looks at the result after another start. */
    private void assertMended(Replica replica, String as) {
        replica.copy().damageAtEndOf(0); // the epochs are looked up while entries are still damaged
        for (VerifyReport.Fault fault : faults(replica)) {
            long at = fault.physicalOffset(), to = at + fault.bytes();
            if (replica.copy().mendAlone(at, to)) continue;
            while (at < to) {
                LogRange whole = leader.copy().read(at, 1000);
                replica.copy().mend(whole);
                at = whole.to();
            }
        }
        ReplicaFixture.pullAll(replica, leader, random);
        replica.flush();
        ReplicaFixture.assertSame(leader, replica, as);
        Replica again = ReplicaFixture.open(replica.disk().afterPowerLoss());
        assertThat(faults(again)).as(as).isEmpty();
        ReplicaFixture.assertSame(leader, again, as);
    }

    private void assertKeptAndMended(SimulatedDisk disk, long checkpoint, String as) {
        Replica replica = ReplicaFixture.openFrom(disk, checkpoint);
        assertThat(replica.copy().endOffset()).as(as).isEqualTo(end);
        assertThat(replica.report().lostFlushed()).as(as).isFalse();
        assertThat(faults(replica)).as(as).isNotEmpty();
        assertMended(replica, as);
    }

    @Test
    void aLostHeaderCostsNoEntryBeforeOrAfterTheCheckpoint() {
        for (long base = 0; base <= lastBase; base += SEGMENT_BYTES) {
            for (long checkpoint :
                    new long[] {0, leader.copy().read(SEGMENT_BYTES, 1).to(), end}) {
                for (boolean zeros : new boolean[] {true, false}) {
                    SimulatedDisk disk = overwritten(stopped(), path(base), SegmentHeader.HEADER_BYTES, zeros);
                    assertKeptAndMended(disk, checkpoint, "segment " + base + ", checkpoint " + checkpoint);
                }
            }
        }
    }

    @Test
    void verifyReportsAHeaderThatAStartWouldRestore() {
        for (long base = 0; base <= lastBase; base += SEGMENT_BYTES) {
            SimulatedDisk flipped = stopped();
            flipped.flipBit(path(base), 100);
            SimulatedDisk lost = overwritten(stopped(), path(base), SegmentHeader.HEADER_BYTES, false);
            for (SimulatedDisk disk : List.of(flipped, lost)) {
                assertThat(LogVerifier.verify(disk, "commitlog").faults())
                        .extracting(VerifyReport.Fault::physicalOffset)
                        .containsExactly(base);
            }
        }
        assertThat(LogVerifier.verify(stopped(), "commitlog").faults()).isEmpty();
    }

    @Test
    void othersAreGivenTheTrueShapeOfASegmentWhoseHeaderIsLost() {
        for (long base = 0; base <= lastBase; base += SEGMENT_BYTES) {
            SimulatedDisk disk = overwritten(stopped(), path(base), SegmentHeader.HEADER_BYTES, false);
            ReplicaFixture.assertSame(leader, ReplicaFixture.openFrom(disk, end), "segment " + base);
        }
    }

    @Test
    void aLostFirstSectorBeforeTheCheckpointIsMendedInPlace() {
        for (long base = 0; base <= lastBase; base += SEGMENT_BYTES) {
            assertKeptAndMended(overwritten(stopped(), path(base), SECTOR_BYTES, false), end, "segment " + base);
        }
    }

    @Test
    void aLostFirstSectorAfterTheCheckpointIsFetchedAgain() {
        for (long base = 0; base <= lastBase; base += SEGMENT_BYTES) {
            Replica replica = ReplicaFixture.open(overwritten(stopped(), path(base), SECTOR_BYTES, false));
            assertThat(replica.report().lostFlushed()).isTrue();
            assertMended(replica, "segment " + base);
        }
    }

    @Test
    void anOlderSegmentThatIsCutShortIsMendedInPlace() {
        for (long base = 0; base < lastBase; base += SEGMENT_BYTES) {
            for (long bytes : new long[] {0, 30, 1001}) {
                assertKeptAndMended(cutShort(base, bytes), end, "segment " + base + " of " + bytes + " bytes");
            }
        }
    }

    @Test
    void segmentsThatAreMissingInTheMiddleAreMendedInPlace() {
        SimulatedDisk disk = stopped();
        disk.delete(path(SEGMENT_BYTES));
        disk.delete(path(2 * SEGMENT_BYTES));
        assertKeptAndMended(disk, end, "missing");
    }

    @Test
    void theHeaderOfAMissingSegmentWaitsForRoom() {
        SimulatedDisk disk = stopped();
        disk.delete(path(SEGMENT_BYTES));
        Replica replica = ReplicaFixture.openFrom(disk, end);
        disk.capacity(disk.heldBytes());
        assertThat(replica.copy().mendAlone(SEGMENT_BYTES, SEGMENT_BYTES + SegmentHeader.HEADER_BYTES))
                .isTrue();
        disk.capacity(Long.MAX_VALUE);
        assertMended(replica, "with room");
    }

    /** Otherwise a leader would tell a follower that their logs have nothing in common. */
    @Test
    void theEpochOfDamagedEntriesIsThatOfTheEntriesAroundThem() {
        long inside = leader.copy().read(SEGMENT_BYTES, 1).to();
        Replica replica = ReplicaFixture.openFrom(overwritten(stopped(), path(SEGMENT_BYTES), SECTOR_BYTES, true), end);
        assertThat(replica.copy().epochBefore(inside)).isEqualTo(leader.copy().epochBefore(inside));
    }

    /** Such a replica would not know the epoch of its last entry, and could vote for a shorter log. */
    @Test
    void aCheckpointIsRefusedWhenTheEndOfItsLogIsGone() {
        SimulatedDisk withoutLast = stopped();
        withoutLast.delete(path(lastBase));
        SimulatedDisk zeroed = overwritten(stopped(), path(lastBase), SEGMENT_BYTES, true);
        for (SimulatedDisk disk : List.of(withoutLast, zeroed, cutShort(lastBase, SECTOR_BYTES))) {
            assertThatThrownBy(() -> ReplicaFixture.openFrom(disk, end))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.error()).isEqualTo(StoreError.DAMAGED_CATALOG));
            Replica replica = ReplicaFixture.open(disk.afterProcessDeath());
            assertThat(replica.report().lostFlushed()).isTrue();
            assertThat(replica.copy().endOffset()).isGreaterThanOrEqualTo(lastBase);
            assertMended(replica, "without its checkpoint");
        }
    }

    /** The replica would name the epoch before, and could vote for a log that lacks committed entries. */
    @Test
    void aCheckpointIsRefusedWhenTheLastEntryIsDamaged() {
        long checkpoint = copyFirstEntryOf(4);
        assertCheckpointRefused(damagedBefore(checkpoint), checkpoint);
    }

    /** What follows the checkpoint can be taken back, and then the damaged entry is the last one. */
    @Test
    void aCheckpointIsRefusedWhenDamageBeforeItMayHideAnEpoch() {
        long checkpoint = copyFirstEntryOf(4);
        copyFirstEntryOf(5);
        assertCheckpointRefused(damagedBefore(checkpoint), checkpoint);
    }

    @Test
    void aCheckpointIsKeptWhenTheEntriesAroundTheDamageHaveOneEpoch() {
        copyFirstEntryOf(3);
        Replica replica = ReplicaFixture.openFrom(damagedBefore(end), end);
        assertThat(replica.report().lostFlushed()).isFalse();
        assertThat(replica.copy().epochBefore(end)).isEqualTo(3);
        assertMended(replica, "with its checkpoint");
    }

    @Test
    void aCheckpointIsKeptAfterEveryEntryOfAWholeLog() {
        for (long at = 0; at < end; ) {
            at = leader.copy().read(at, 1).to();
            Replica replica = ReplicaFixture.openFrom(stopped(), at);
            assertThat(replica.copy().endOffset()).as("checkpoint %d", at).isEqualTo(end);
        }
    }

    /** Returns where that entry ends. */
    private long copyFirstEntryOf(int epoch) {
        ReplicaFixture.lead(leader, epoch);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.flush();
        return leader.copy().endOffset();
    }

    private SimulatedDisk damagedBefore(long offset) {
        SimulatedDisk disk = stopped();
        byte[] bad = new byte[2 * EntryFormat.ALIGNMENT];
        random.nextBytes(bad);
        try (DiskFile file = disk.open(path(lastBase), false)) {
            file.write(ByteBuffer.wrap(bad), offset - lastBase - bad.length);
        }
        return disk;
    }

    private void assertCheckpointRefused(SimulatedDisk disk, long checkpoint) {
        assertThatThrownBy(() -> ReplicaFixture.openFrom(disk, checkpoint))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.error()).isEqualTo(StoreError.DAMAGED_CATALOG));
        Replica replica = ReplicaFixture.open(disk.afterProcessDeath());
        assertThat(replica.report().lostFlushed()).isTrue();
        assertThat(replica.copy().endOffset()).isEqualTo(end);
        assertMended(replica, "without its checkpoint");
    }

    @Test
    void aHeaderThatIsLostWithItsCopyIsNotGuessed() {
        SimulatedDisk disk = overwritten(stopped(), path(0), SegmentHeader.HEADER_BYTES, true);
        disk.delete(path(0).replace(".log", ".header"));
        long changes = disk.changes();
        assertThatThrownBy(() -> ReplicaFixture.openFrom(disk, end))
                .hasMessageContaining("larchmq cluster replace")
                .hasMessageNotContaining("larchmq repair");
        assertThat(disk.changes() - changes).as("the flush of the directory").isLessThanOrEqualTo(1);
    }

    @Test
    void aDamagedCopyOfAHeaderIsWrittenAgainAtTheStart() {
        SimulatedDisk disk = overwritten(stopped(), path(0).replace(".log", ".header"), 20, false);
        ReplicaFixture.openFrom(disk, end).log().close();
        assertKeptAndMended(overwritten(disk.afterProcessDeath(), path(0), 20, false), end, "one after the other");
    }

    @Test
    void theCopyOfAHeaderGoesWithItsSegment() {
        follower.log().deleteSegmentsBefore(SEGMENT_BYTES);
        follower.copy().truncateTo(2 * SEGMENT_BYTES);
        assertThat(follower.disk().list("commitlog"))
                .filteredOn(name -> name.endsWith(".header"))
                .containsExactly("00000000000000004096.header");
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.PowerLoss;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.ReplicaFixture.Replica;

/** Two logs, one of which follows the other through crashes, other leaders and bad ranges. */
class ReplicaLogTest {
    private static final String FIRST = "commitlog/" + Segment.fileName(0);

    private final Random random = new Random(1);
    private final Replica leader = ReplicaFixture.open(new SimulatedDisk(1));
    private final Replica follower = ReplicaFixture.open(new SimulatedDisk(2));

    @Test
    void aCopyHasTheSameBytesAndGoesOnAsLeader() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 200);
        ReplicaFixture.pullAll(follower, leader, random);
        ReplicaFixture.assertSame(leader, follower, "copied");
        follower.flush();

        ReplicaFixture.lead(follower, 2);
        ReplicaFixture.write(follower, random, 50);
        ReplicaFixture.write(leader, random, 30); // nobody was told of these
        Replica deposed = ReplicaFixture.open(leader.disk().afterProcessDeath());
        ReplicaFixture.pullAll(deposed, follower, random);
        ReplicaFixture.assertSame(follower, deposed, "copied back");
        Replica again = ReplicaFixture.open(deposed.disk().afterProcessDeath());
        ReplicaFixture.assertSame(follower, again, "after a restart");
    }

    @Test
    void whatACheckpointDescribesIsCommittedAlthoughThePowerTookTheMark() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 20);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.flush();
        long checkpoint = follower.copy().endOffset();
        ReplicaFixture.write(leader, random, 5);
        ReplicaFixture.pullAll(follower, leader, random);

        Replica again = ReplicaFixture.openFrom(follower.disk().afterPowerLoss(), checkpoint);

        assertThat(again.copy().mark()).isEqualTo(checkpoint);
    }

    /** Leaders that change, with crashes of both kinds: what was flushed stays, nobody refuses to start, all end up equal. */
    @Test
    void threeLogsFollowEachOtherThroughCrashes() {
        for (int seed = 0; seed < (Boolean.getBoolean("soak") ? 40 : 12); seed++) {
            Random chance = new Random(seed);
            List<Replica> replicas = new ArrayList<>();
            for (int i = 0; i < 3; i++) replicas.add(ReplicaFixture.open(new SimulatedDisk(3L * seed + i)));
            for (int epoch = 1; epoch < 12; epoch++) {
                int leads = chance.nextInt(3);
                ReplicaFixture.lead(replicas.get(leads), epoch);
                for (int step = 0; step < 6; step++) {
                    ReplicaFixture.write(replicas.get(leads), chance, chance.nextInt(20));
                    if (chance.nextBoolean()) replicas.get(leads).flush();
                    for (int i = 0; i < 3; i++) {
                        if (i == leads) continue;
                        ReplicaFixture.pull(replicas.get(i), replicas.get(leads), chance, chance.nextInt(8));
                        if (chance.nextBoolean()) replicas.get(i).flush();
                    }
                }
                for (int i = 0; i < 3; i++) {
                    if (i == leads || chance.nextInt(3) == 0) replicas.set(i, restart(replicas.get(i), chance, seed));
                }
            }
            ReplicaFixture.lead(replicas.get(0), 20);
            for (int i = 1; i < 3; i++) {
                ReplicaFixture.pullAll(replicas.get(i), replicas.get(0), chance);
                ReplicaFixture.assertSame(replicas.get(0), replicas.get(i), "seed " + seed);
            }
        }
    }

    @Test
    void damagedEntriesAreReplacedByThoseOfAnotherReplica() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 60);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.flush();
        follower.disk().flipBit(FIRST, 8 * 1500);
        Replica again = ReplicaFixture.openFrom(
                follower.disk().afterProcessDeath(), follower.copy().endOffset());
        List<long[]> damage = new ArrayList<>();
        again.log().scrub().run(bytes -> {}, fault -> damage.add(new long[] {fault.physicalOffset(), fault.bytes()}));
        assertThat(damage).hasSize(1);
        long from = damage.get(0)[0];
        assertThat(again.copy().mendAlone(from, from + damage.get(0)[1])).isFalse();
        assertThatThrownBy(() -> again.copy().read(from, 1)).hasMessageContaining("DAMAGED_ENTRY");

        LogRange whole = leader.copy().read(from, 1);
        ByteBuffer bytes = ByteBuffer.allocate(whole.bytes().remaining())
                .put(whole.bytes().duplicate())
                .flip();
        bytes.put(bytes.limit() - 1, (byte) (bytes.get(bytes.limit() - 1) ^ 1));
        assertThatThrownBy(() -> again.copy().mend(new LogRange(whole.segment(), whole.from(), whole.to(), bytes)))
                .isInstanceOf(RefusedRange.class);
        again.copy().mend(whole);
        ReplicaFixture.assertSame(leader, again, "mended");
    }

    @Test
    void whatWasTakenBackIsNoDamage() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 60);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.flush();
        Replica again = ReplicaFixture.open(follower.disk().afterProcessDeath());
        LogScrub scrub = again.log().scrub();
        again.copy().truncateTo(leader.copy().read(0, 1500).to());
        scrub.run(bytes -> {}, fault -> {
            throw new AssertionError(fault);
        });
    }

    private static Replica restart(Replica replica, Random chance, int seed) {
        long flushed = replica.copy().flushedOffset();
        boolean power = chance.nextBoolean();
        if (chance.nextInt(4) == 0) replica.log().close();
        SimulatedDisk disk = replica.disk();
        Replica again = ReplicaFixture.open(power ? disk.afterPowerLoss() : disk.afterProcessDeath());
        assertThat(again.copy().endOffset()).as("seed %d", seed).isGreaterThanOrEqualTo(flushed);
        assertThat(again.report().lostFlushed()).as("seed %d", seed).isFalse();
        return again;
    }

    /** What the leader flushed says nothing of this disk: without a proof of its own the follower would refuse to start. */
    @Test
    void aFollowerThatLosesPowerBeforeItsFlushStartsAgain() {
        int refusedWithoutProof = 0;
        for (int seed = 0; seed < 300; seed++) {
            Replica from = ReplicaFixture.open(new SimulatedDisk(seed));
            Replica to = ReplicaFixture.open(new SimulatedDisk(seed + 1000));
            ReplicaFixture.lead(from, 1);
            for (int batch = 0; batch < 12; batch++) {
                LogFixture.append(from.log(), batch, 300);
                LogFixture.flush(from.log());
                if (batch < 6) ReplicaFixture.pullAll(to, from, random);
                if (batch < 6) to.flush();
            }
            ReplicaFixture.pullAll(to, from, random);
            SimulatedDisk after = to.disk().afterPowerLoss();
            SimulatedDisk unproved = after.copy();
            unproved.delete("commitlog/flushed");
            Replica again = ReplicaFixture.open(after);
            assertThat(again.report().lostFlushed()).as("seed %d", seed).isFalse();
            assertThat(again.copy().endOffset())
                    .isGreaterThanOrEqualTo(to.copy().flushedOffset());
            try {
                ReplicaFixture.open(unproved);
            } catch (StoreException e) {
                assertThat(e.error()).isEqualTo(StoreError.DAMAGED_LOG);
                refusedWithoutProof++;
            }
        }
        assertThat(refusedWithoutProof)
                .as("the mutant that believes the leader's watermark")
                .isPositive();
    }

    @Test
    void damageBelowTheProofIsCutAndReportedUntilItIsWrittenDown() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 12);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.flush();
        long bad = leader.copy().read(0, 2000).to();
        follower.disk().flipBit(FIRST, (bad + 50) * 8);
        for (int start = 0; start < 3; start++) {
            Replica again = ReplicaFixture.open(follower.disk().afterProcessDeath());
            assertThat(again.report().lostFlushed()).isTrue();
            assertThat(again.copy().endOffset()).isEqualTo(bad);
        }
        Replica known = ReplicaFixture.open(follower.disk().afterProcessDeath());
        known.copy().keepProof(0);
        assertThat(ReplicaFixture.open(known.disk().afterProcessDeath())
                        .report()
                        .lostFlushed())
                .isFalse();
        ReplicaFixture.pullAll(known, leader, random);
        ReplicaFixture.assertSame(leader, known, "mended");
    }

    @Test
    void entriesThatReplaceDamagedOnesAreNotTakenForCommitted() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 12);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.log().force();
        follower.copy().keepProof(follower.copy().endOffset());
        follower.copy().syncProof();
        long bad = leader.copy().read(0, 2000).to();
        follower.disk().flipBit(FIRST, (bad + 50) * 8);
        Replica cut = ReplicaFixture.open(follower.disk().afterProcessDeath());
        assertThat(cut.copy().endOffset()).isEqualTo(bad);

        Replica again = afterAnUncommittedEpoch(cut);
        assertThat(again.copy().endOffset()).isGreaterThan(bad);
        assertThat(again.copy().mark()).isEqualTo(bad);
        assertThat(again.report().visitedEnd()).isEqualTo(bad);
        assertThat(again.report().lostFlushed()).as("the loss is still told").isTrue();
    }

    /** A follower may hear that entries are committed before it has flushed them. */
    @Test
    void entriesThatReplaceUnflushedOnesAreNotTakenForCommitted() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 4);
        for (int seed = 0; seed < 20; seed++) {
            Replica one = ReplicaFixture.open(new SimulatedDisk(seed));
            ReplicaFixture.pullAll(one, leader, random);
            one.copy().keepProof(one.copy().endOffset());
            one.copy().syncProof();
            Replica cut = ReplicaFixture.open(one.disk().afterPowerLoss());
            long kept = cut.copy().endOffset();
            Replica again = afterAnUncommittedEpoch(cut);
            assertThat(again.copy().mark()).as("seed %d", seed).isEqualTo(kept);
        }
    }

    /** Lets a replica flush an entry that no other one has, and starts it again after a loss of power. */
    private static Replica afterAnUncommittedEpoch(Replica replica) {
        ReplicaFixture.lead(replica, 2);
        replica.log().force();
        return ReplicaFixture.open(replica.disk().afterPowerLoss());
    }

    @Test
    void aReplicaThatCannotReadItsProofCountsAsOneThatHasLostSomething() {
        ReplicaFixture.lead(follower, 1);
        follower.flush();
        follower.flush();
        for (int slot = 0; slot < 2; slot++) follower.disk().flipBit("commitlog/flushed", (4096 * slot + 20) * 8);
        assertThat(ReplicaFixture.open(follower.disk().afterProcessDeath())
                        .report()
                        .lostFlushed())
                .isTrue();
    }

    @Test
    void powerLossAtAnyStepOfATruncationIsNoDamage() {
        for (int step = 1; step < 30; step++) {
            Replica one = ReplicaFixture.open(new SimulatedDisk(step));
            ReplicaFixture.lead(one, 1);
            ReplicaFixture.write(one, random, 8);
            long kept = one.copy().endOffset();
            ReplicaFixture.lead(one, 2);
            ReplicaFixture.write(one, random, 40);
            one.flush();
            Replica cut = ReplicaFixture.open(one.disk().afterProcessDeath());
            cut.disk().losePowerAtWrite(step);
            try {
                cut.copy().truncateTo(kept);
            } catch (PowerLoss expected) {
                // at this step
            }
            Replica again = ReplicaFixture.open(cut.disk().afterPowerLoss());
            assertThat(again.report().lostFlushed()).as("step %d", step).isFalse();
            assertThat(again.copy().endOffset()).as("step %d", step).isGreaterThanOrEqualTo(kept);
            if (again.copy().endOffset() > kept) again.copy().truncateTo(kept);
            ReplicaFixture.lead(again, 3);
            assertThat(again.copy().endOf(2).epoch()).isEqualTo(1);
        }
    }

    @Test
    void noFlippedBitOfARangeIsTaken() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 4);
        LogRange range = leader.copy().read(0, 1000);
        for (int bit = 0; bit < range.bytes().remaining() * 8; bit += 3) {
            ByteBuffer bytes = ByteBuffer.allocate(range.bytes().remaining());
            bytes.put(range.bytes().duplicate()).flip();
            bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ 1 << bit % 8));
            LogRange flipped = new LogRange(range.segment(), range.from(), range.to(), bytes);
            assertThatThrownBy(() -> follower.copy().append(flipped))
                    .as("bit %d", bit)
                    .isInstanceOf(RefusedRange.class);
        }
        follower.copy().append(range);
        assertThatThrownBy(() -> follower.copy().append(range)).isInstanceOf(RefusedRange.class);
    }

    @Test
    void aRangeThatDoesNotContinueTheLogIsRefused() {
        ReplicaFixture.lead(leader, 5);
        ReplicaFixture.write(leader, random, 30);
        LogRange first = leader.copy().read(0, 500);
        LogRange second = leader.copy().read(first.to(), 500);
        assertThatThrownBy(() -> follower.copy().append(second)).hasMessageContaining("continues with a segment at 0");
        follower.copy().append(first);
        LogRange later = leader.copy().read(second.to(), 500);
        assertThatThrownBy(() -> follower.copy().append(later)).hasMessageContaining("continues at " + first.to());
        SegmentShape other = new SegmentShape(0, 8192, first.segment().salt(), false);
        LogRange elsewhere = new LogRange(other, second.from(), second.to(), second.bytes());
        assertThatThrownBy(() -> follower.copy().append(elsewhere)).hasMessageContaining("belong to another segment");
        LogRange longer = new LogRange(second.segment(), second.from(), second.to() + 8, second.bytes());
        assertThatThrownBy(() -> follower.copy().append(longer)).hasMessageContaining("they end at " + second.to());
        follower.copy().append(second);
    }

    @Test
    void anEpochThatFallsIsRefused() {
        ReplicaFixture.lead(leader, 5);
        ReplicaFixture.pullAll(follower, leader, random);
        Segment segment = new Segment(
                leader.disk().open(FIRST, false),
                FIRST,
                0,
                4096,
                0,
                java.util.OptionalLong.of(leader.copy().read(0, 1).segment().salt()));
        LogFixture.writeEntry(segment, leader.copy().endOffset(), 100, 4);
        long end = leader.copy().endOffset();
        ByteBuffer bytes = ByteBuffer.allocate(144);
        segment.read(bytes, end);
        LogRange older = new LogRange(leader.copy().read(0, 1).segment(), end, end + 144, bytes.flip());
        assertThatThrownBy(() -> follower.copy().append(older)).hasMessageContaining("epoch 4 cannot follow epoch 5");
    }

    @Test
    void aFullDiskRefusesARangeAndTakesItWhenThereIsRoom() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 100);
        follower.disk().capacity(6000);
        assertThatThrownBy(() -> ReplicaFixture.pullAll(follower, leader, random))
                .hasMessageContaining("DISK_FULL");
        follower.flush();
        follower.disk().capacity(1 << 20);
        ReplicaFixture.pullAll(follower, leader, random);
        ReplicaFixture.assertSame(leader, follower, "after the full disk");
    }

    /** The index has no file: what was written before the start is found in the segments. */
    @Test
    void epochsAreFoundAgainWhenTheLogIsReadFromItsEnd() {
        List<Long> ends = new ArrayList<>();
        for (int epoch = 1; epoch < 15; epoch++) {
            ends.add(leader.copy().endOffset());
            ReplicaFixture.lead(leader, epoch * 2);
            ReplicaFixture.write(leader, random, random.nextInt(25));
        }
        leader.flush();
        long end = leader.copy().endOffset();
        Replica again = ReplicaFixture.openFrom(leader.disk().afterProcessDeath(), end);
        assertThat(again.copy().epochBefore(end)).isEqualTo(28);
        for (int epoch = 14; epoch > 1; epoch--) {
            assertThat(again.copy().endOf(epoch * 2 - 1)).isEqualTo(new EpochEnd(epoch * 2 - 2, ends.get(epoch - 1)));
        }
        assertThat(again.copy().endOf(1)).isEqualTo(new EpochEnd(-1, 0));
        ReplicaFixture.assertSame(leader, again, "all epochs");
    }

    @Test
    void aReplicaThatIsTooFarBehindBeginsAnew() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 20);
        ReplicaFixture.pullAll(follower, leader, random);
        ReplicaFixture.write(leader, random, 100);
        leader.flush();
        leader.log().deleteSegmentsBefore(leader.copy().endOffset());
        long start = leader.copy().startOffset();
        assertThat(start).isGreaterThan(follower.copy().endOffset());
        follower.copy().beginAt(start);
        ReplicaFixture.pullAll(follower, leader, random);
        follower.flush();
        ReplicaFixture.assertSame(leader, follower, "anew");
        ReplicaFixture.lead(follower, 2);
        Replica again = ReplicaFixture.open(follower.disk().afterPowerLoss());
        assertThat(again.copy().startOffset()).isEqualTo(start);
    }

    @Test
    void aLogThatBeginsAnewHasNothingToLoseBeforeItsFirstEntry() {
        follower.copy().beginAt(1 << 20);
        follower.copy().keepProof(1 << 20);
        Replica again = ReplicaFixture.open(follower.disk().afterProcessDeath());
        assertThat(again.report().lostFlushed()).isFalse();
    }

    /** What is not committed may be taken back: whoever applies entries must not see it. */
    @Test
    void recoveryVisitsWhatThisReplicaKnewToBeCommitted() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 10);
        ReplicaFixture.pullAll(follower, leader, random);
        long mark = follower.copy().read(0, 2000).to();
        follower.log().force();
        follower.copy().keepProof(mark);
        Replica again = ReplicaFixture.open(follower.disk().afterProcessDeath());
        assertThat(again.report().visitedEnd()).isEqualTo(mark);
        assertThat(again.copy().mark()).isEqualTo(mark);
        assertThat(again.copy().endOffset()).isEqualTo(leader.copy().endOffset());
        List<Long> visited = new ArrayList<>();
        long next = mark;
        long before = -1;
        while (next != before) {
            before = next;
            next = again.copy()
                    .visit(next, leader.copy().endOffset(), 500, (offset, size, type, epoch, millis, payload) -> {
                        assertThat(payload.remaining()).isEqualTo(size - 40);
                        visited.add(offset);
                    });
        }
        assertThat(next).isEqualTo(leader.copy().endOffset());
        assertThat(visited).isSorted().doesNotHaveDuplicates().first().isEqualTo(mark);
    }

    @Test
    void aLogThatWasLedTakesNoCopiesAndIsNotCut() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.lead(follower, 1);
        assertThatThrownBy(() -> leader.copy().append(follower.copy().read(0, 100)))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> leader.copy().truncateTo(0)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void anOffsetInsideAnEntryIsRefused() {
        ReplicaFixture.lead(leader, 1);
        leader.log().begin(LogFixture.MESSAGE, 200, 0).put(new byte[200]);
        long entry = leader.log().end();
        leader.log().write();
        assertThatThrownBy(() -> leader.copy().read(entry + 40, 100)).hasMessageContaining("DAMAGED_ENTRY");
    }

    @Test
    void aSegmentThatFoundNoRoomDoesNotKeepOutTheNextLeaders() {
        meetAFullDiskAtTheSecondSegment();
        Replica third = ReplicaFixture.open(new SimulatedDisk(3));
        copyFirstSegment(third);
        Replica next = ReplicaFixture.open(third.disk().afterProcessDeath()); // so that it draws another salt
        ReplicaFixture.lead(next, 2);
        ReplicaFixture.pullAll(follower, next, random);
        ReplicaFixture.assertSame(next, follower, "after the full disk");
    }

    @Test
    void aReplicaThatLeadsAfterAFullDiskWritesAHead() {
        meetAFullDiskAtTheSecondSegment();
        ReplicaFixture.lead(follower, 2);
        List<Byte> types = new ArrayList<>();
        follower.copy().visit(4096, Long.MAX_VALUE, 1, (offset, size, type, epoch, millis, payload) -> types.add(type));
        assertThat(types).containsExactly(ReplicaFixture.HEAD);
    }

    private void meetAFullDiskAtTheSecondSegment() {
        ReplicaFixture.lead(leader, 1);
        ReplicaFixture.write(leader, random, 40);
        copyFirstSegment(follower);
        follower.disk().capacity(follower.disk().heldBytes());
        assertThatThrownBy(() -> follower.copy().append(leader.copy().read(4096, 4096)))
                .hasMessageContaining("DISK_FULL");
        follower.disk().capacity(1 << 20);
    }

    private void copyFirstSegment(Replica to) {
        while (to.copy().endOffset() < 4096)
            to.copy().append(leader.copy().read(to.copy().endOffset(), 4096));
        to.flush();
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.ReplicaFixture.Replica;

/** Entries whose checksums are right, and which no log could hold: a follower that took them could not go on. */
class LogCopierTest {
    private static final SegmentShape SHAPE = new SegmentShape(0, 4096, 0x1234_5678_9ABC_DEF0L, false);

    private final Replica follower = ReplicaFixture.open(new SimulatedDisk(1));

    private static LogRange one(long from, byte type, int sizeBytes, int epoch) {
        ByteBuffer bytes = SegmentFixture.entry(SHAPE, from, type, sizeBytes, epoch, 0);
        return new LogRange(SHAPE, from, from + sizeBytes, bytes);
    }

    private void assertTaken(LogRange range) {
        follower.copy().append(range);
        assertThat(follower.copy().endOffset()).isEqualTo(range.to());
    }

    private void assertRefused(LogRange range, String why) {
        long changes = follower.disk().changes();
        long end = follower.copy().endOffset();
        assertThatThrownBy(() -> follower.copy().append(range))
                .isInstanceOf(RefusedRange.class)
                .hasMessageContaining(why);
        assertThat(follower.disk().changes()).isEqualTo(changes);
        assertThat(follower.copy().endOffset()).isEqualTo(end);
    }

    @Test
    void anEntryMustLeaveRoomForAFiller() {
        assertRefused(one(64, LogFixture.MESSAGE, 4000, 1), "cannot continue at 4064");
        assertTaken(one(64, LogFixture.MESSAGE, 3992, 1));
        assertTaken(one(4056, EntryFormat.FILLER, 40, 1));
    }

    @Test
    void aFillerMustReachTheEndOfItsSegment() {
        assertRefused(one(64, EntryFormat.FILLER, 1000, 1), "cannot continue at 1064");
    }

    @Test
    void nothingFollowsAHoleInOneRange() {
        ByteBuffer hole = one(64, EntryFormat.HOLE, 96, 0).bytes();
        ByteBuffer bytes = SegmentFixture.joined(hole, SegmentFixture.message(SHAPE, 160, 96));
        assertRefused(new LogRange(SHAPE, 64, 256, bytes), "something follows");
    }

    @Test
    void theBytesEndWhereTheRangeSays() {
        ByteBuffer message = SegmentFixture.message(SHAPE, 64, 96);
        assertRefused(new LogRange(SHAPE, 64, 256, message), "they end at 160");
        ByteBuffer longer = SegmentFixture.joined(message, ByteBuffer.allocate(8));
        assertRefused(new LogRange(SHAPE, 64, 160, longer), "they end at 160");
    }

    /** Recovery would take such an entry for a remainder of an earlier life, and cut the log there. */
    @Test
    void anEpochRisesNoFurtherThanRecoveryFollows() {
        assertTaken(one(64, LogFixture.MESSAGE, 96, 5));
        assertRefused(one(160, LogFixture.MESSAGE, 96, 5 + 65_537), "cannot follow epoch 5");
        assertRefused(one(160, LogFixture.MESSAGE, 96, Integer.MIN_VALUE), "cannot follow epoch 5");
        assertTaken(one(160, LogFixture.MESSAGE, 96, 5 + 65_536));
    }

    @Test
    void aHoleKeepsTheEpochBeforeIt() {
        assertTaken(one(64, LogFixture.MESSAGE, 96, 5));
        assertTaken(one(160, EntryFormat.HOLE, 96, 0));
        assertRefused(one(256, LogFixture.MESSAGE, 96, 4), "cannot follow epoch 5");
        assertTaken(one(256, LogFixture.MESSAGE, 96, 5));
    }
}

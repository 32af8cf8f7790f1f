package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.TransactionEntry.TransactionsFenced;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.CommitLogSettings;

/** When it is worth it to move what waits at the beginning of the log. */
@Tag("slow")
class RelocationPaceTest {
    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final RecoveredStore store = OpenStore.on(disk, clock);
    private final RelocationPace pace = new RelocationPace(store.log(), store.logSettings(), clock::currentTimeMillis);
    private final long segment = pace.segments(1);

    /** Others write so much, of which nothing is needed. */
    private void grow(double segments) {
        long end = store.log().endOffset() + (long) (segments * segment);
        while (store.log().endOffset() < end) {
            store.journal().append(new TransactionsFenced(1, 0));
            if (store.log().endOffset() - store.log().writtenOffset() > 100_000)
                store.log().write();
        }
        store.log().write();
        store.log().force();
    }

    private void countNow() {
        pace.countBegins();
        pace.counted(0, 0, 0);
    }

    /** Returns whether the oldest segment is to be moved when so many segments are unsettled. */
    private boolean isWorthItWith(double unsettledSegments) {
        pace.noteGrowth();
        pace.counted((long) (unsettledSegments * segment), segment, 0);
        return pace.isWorthIt(0, 0);
    }

    @Test
    void aLogThatHasNotGrownByASegmentIsNotStuck() {
        assertThat(pace.isStuck(0)).isFalse();
        grow(0.9);
        assertThat(pace.isStuck(0)).isFalse();
        grow(0.2);
        assertThat(pace.isStuck(0)).isTrue();
    }

    @Test
    void whatConsumersHaveFreedCountsAndWhatWasMovedDoesNot() {
        pace.isStuck(0);
        grow(3.1);
        store.log().deleteSegmentsBefore(3 * segment);
        assertThat(pace.isStuck(0)).as("consumers are at work").isFalse();
        grow(1.1);
        assertThat(pace.isStuck(0)).isTrue();
        store.log().deleteSegmentsBefore(4 * segment);
        assertThat(pace.isStuck(store.log().startOffset())).isTrue();
    }

    @Test
    void aLogWhoseEndOutrunsItsBeginningIsStuck() {
        pace.isStuck(0);
        grow(1.6);
        store.log().deleteSegmentsBefore(segment);
        assertThat(pace.isStuck(0)).isFalse();
        grow(1.6);
        store.log().deleteSegmentsBefore(2 * segment);
        assertThat(pace.isStuck(0)).isTrue();
    }

    @Test
    void aLogIsNoLongerStuckWhenConsumersHaveCaughtUp() {
        grow(3.1);
        store.log().deleteSegmentsBefore(2 * segment);
        assertThat(pace.isStuck(2 * segment)).as("two segments were moved").isTrue();
        grow(1.1);
        store.log().deleteSegmentsBefore(4 * segment);
        assertThat(pace.isStuck(2 * segment)).isFalse();
    }

    @Test
    void aCountHoldsUntilTheLogHasGrownByASegment() {
        assertThat(pace.isCounted(0)).isFalse();
        countNow();
        assertThat(pace.isCounted(0)).isTrue();
        grow(0.9);
        assertThat(pace.isCounted(0)).isTrue();
        grow(0.2);
        assertThat(pace.isCounted(0)).isFalse();
    }

    @Test
    void aCountThatIsBehindHoldsFiftyTimesAsLongAsItTook() {
        pace.countBegins();
        clock.advanceMillis(1_000);
        pace.counted(0, 0, 0);
        grow(0.01);
        clock.advanceMillis(49_999);
        assertThat(pace.isCounted(0)).isTrue();
        clock.advanceMillis(1);
        assertThat(pace.isCounted(0)).isFalse();
    }

    @Test
    void aCountOfALogThatHasNotChangedHoldsForEver() {
        countNow();
        clock.advanceMillis(3_600_000);
        assertThat(pace.isCounted(0)).isTrue();
    }

    @Test
    void onAFullDiskACountHoldsForSecondsAndForOneSegment() {
        countNow();
        disk.capacity(0);
        clock.advanceMillis(200);
        assertThat(store.log().acceptsMessages()).isFalse();
        assertThat(pace.isStuck(0)).as("nothing else makes room").isTrue();
        assertThat(pace.isCounted(0)).isTrue();
        assertThat(pace.isCounted(segment)).isFalse();
        clock.advanceMillis(5_000);
        assertThat(pace.isCounted(0)).isFalse();
    }

    @Test
    void aLittleThatIsSettledIsLeftAlone() {
        grow(0.9);
        countNow();
        pace.noteGrowth();
        assertThat(pace.isWorthIt(0, 0)).isFalse();
    }

    @Test
    void theBytesThatBuiltABacklogAllowNoCopiesWhileItIsDrained() {
        grow(10);
        assertThat(isWorthItWith(10)).isFalse();
        grow(0.5);
        assertThat(isWorthItWith(7))
                .as("consumers settle, and little is written")
                .isFalse();
        grow(0.6);
        assertThat(isWorthItWith(7)).as("others have written a segment").isTrue();
    }

    @Test
    void onlyUrgentMovesGoOnWhileAReplicaCatchesUp() {
        grow(10);
        long replicaEnd = fetch(0);
        assertThat(isWorthItWith(7)).isFalse();
        fetch(replicaEnd);
        assertThat(isWorthItWith(3)).as("urgent").isTrue();
    }

    @Test
    void aReplicaThatGetsNoFurtherHoldsNothingUp() {
        grow(10);
        fetch(0);
        assertThat(isWorthItWith(7)).isFalse();
        fetch(0);
        assertThat(isWorthItWith(7)).as("its disk may be full").isTrue();
    }

    @Test
    void theLogOfABrokerAloneDoesNotBecomeAReplica() {
        grow(10);
        isWorthItWith(7);
        assertThat(store.log().isReplica()).isFalse();
    }

    /** Reads as a leader does for a replica, and returns where that goes on. */
    private long fetch(long from) {
        return store.log().replica().read(from, 1 << 16).to();
    }

    @Test
    void movingStopsSparingSendersBeforeTheLogHasTwiceWhatIsUnsettled() {
        grow(29);
        assertThat(isWorthItWith(15)).isTrue();
        assertThat(pace.isLate(0)).isFalse();
        grow(0.8);
        assertThat(pace.isLate(0)).isTrue();
    }

    @Test
    void movingIsUrgentWellBeforeTheLogHasTwiceWhatIsUnsettled() {
        grow(16);
        assertThat(isWorthItWith(16)).isFalse();
        assertThat(isWorthItWith(9)).isFalse();
        assertThat(isWorthItWith(8)).isTrue();
    }

    @Test
    void muchThatIsSettledIsUrgentUntilASegmentWasMoved() {
        grow(2.5);
        countNow();
        assertThat(pace.isWorthIt(0, 0)).isTrue();
        assertThat(pace.isWorthIt(0, segment - 1)).isTrue();
        assertThat(pace.isWorthIt(0, segment)).isFalse();
        assertThat(pace.isWorthIt(store.log().endOffset(), 0)).isFalse();
    }

    @Test
    void behindASegmentThatStaysNothingIsCopiedIntoTheLastOfTheReserve() {
        var pace = new RelocationPace(
                store.log(),
                new CommitLogSettings(segment, 1 << 20, 1 << 16, segment, 1 << 18, 1 << 16, 1 << 16, 4),
                clock::currentTimeMillis);
        grow(4.5);
        disk.capacity(0);
        clock.advanceMillis(200);
        assertThat(store.log().acceptsMessages()).isFalse();
        pace.counted(0, 0, segment);
        assertThat(pace.isWorthIt(segment, 0)).as("an empty one is passed").isTrue();
        pace.counted(1, 1, segment);
        assertThat(pace.isWorthIt(segment, 0)).isFalse();
        assertThat(pace.isWorthIt(0, 0)).as("the oldest one makes room").isTrue();
    }
}

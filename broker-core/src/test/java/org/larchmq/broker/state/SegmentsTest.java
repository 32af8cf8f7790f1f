package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.HalfEntry.HalfStored;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.StagedMoved;
import org.larchmq.broker.journal.OutcomeEntry.OutcomesCopied;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.state.HalfMessages.StoredHalf;
import org.larchmq.broker.state.OpenTransactions.StagedPlace;
import org.larchmq.store.queue.Row;

/** Messages that wait are copied to the end of the log, so that its first segments can go: nothing is lost with those. */
class SegmentsTest {
    private static final int SEEDS = 8;
    private static final int STEPS = 100;

    @Test
    void anyHistoryIsRebuiltFromALogWhoseFirstSegmentsAreGone() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            TestState shard = new TestState();
            RandomHistory history = new RandomHistory(seed, shard, false);
            steps(history);
            shard.beginSegment();
            steps(history);
            moveWhatIsBefore(shard, shard.segmentStart());
            assertThat(shard.state.openTransactions().before(shard.segmentStart(), 1))
                    .isEmpty();
            assertRebuilt(shard, seed);
            steps(history);
            assertRebuilt(shard, seed);
        }
    }

    private static void steps(RandomHistory history) {
        for (int step = 0; step < STEPS; step++) history.step();
    }

    private static void assertRebuilt(TestState shard, long seed) {
        String difference =
                StateText.difference(StateText.ofRecovered(shard.state), StateText.ofRecovered(shard.rebuilt()));
        assertThat(difference).as("seed %d", seed).isEmpty();
    }

    private static void moveWhatIsBefore(TestState shard, long end) {
        for (Destination each : List.copyOf(shard.state.destinations())) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                if (each.lane(priority) != null) moveRows(shard, each.lane(priority), end);
            }
        }
        for (StagedPlace staged : shard.state.openTransactions().before(end, Integer.MAX_VALUE)) {
            long from = staged.physicalOffset();
            shard.apply(StagedMoved.of(staged.transactionId(), from, shard.payloadAt(from)));
        }
        OutcomesCopied outcomes;
        while ((outcomes = shard.state.outcomes().copyOfOneBefore(end)) != null) shard.apply(outcomes);
        HalfMessages halves = shard.state.halves();
        for (List<StoredHalf> some = List.of(); some != null; some = halves.before(end, Integer.MAX_VALUE)) {
            for (StoredHalf half : some) {
                ByteBuffer stored = shard.payloadAt(half.physicalOffset());
                HalfTerms terms = StoredPayload.half(stored, 0).checked(half.checks(), half.checkAtMillis());
                shard.apply(HalfStored.moved(half.physicalOffset(), stored, terms));
            }
        }
    }

    private static void moveRows(TestState shard, Lane lane, long end) {
        Row row = new Row();
        int holder = lane.destination().id();
        long rowsEnd = lane.logged().endOffset();
        for (long place = lane.nextWaiting(0); place < rowsEnd; place = lane.nextWaiting(place + 1)) {
            lane.logged().read(place, row);
            if (row.physicalOffset() >= end) continue;
            boolean isVolatile = ShardState.isVolatile(row.flags());
            shard.apply(MessageMoved.of(holder, place, isVolatile, shard.payloadAt(row.physicalOffset())));
        }
    }
}

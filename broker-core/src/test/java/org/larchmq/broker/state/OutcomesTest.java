package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.OutcomeEntry.OutcomesCopied;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.journal.ScheduleEntry.DelayDue;
import org.larchmq.broker.journal.ShardEntry.ClusterChanged;
import org.larchmq.broker.state.Schedule.Outcome;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.store.catalog.CatalogKey;

/** The log says all that is remembered of messages, so that every replica and a restored backup answer the same. */
class OutcomesTest {
    private static final long PRODUCER = 5;

    private final TestState shard = new TestState();
    private long cancelled;

    private void foundCluster() {
        shard.apply(new ClusterChanged(7, 1, List.of(), List.of(), ""));
    }

    private long cancel(int messages) {
        return shard.apply(new DelayCancelled(LongStream.range(0, messages)
                .mapToObj(each -> new DelayCancelled.Cancelled(PRODUCER, cancelled++, 0))
                .toList()));
    }

    private void copyWhatIsBefore(long physicalOffset) {
        OutcomesCopied copy;
        while ((copy = shard.state.outcomes().copyOfOneBefore(physicalOffset)) != null) shard.apply(copy);
    }

    private long oldestNeeded(ShardState state) {
        return state.oldestNeeded(shard.logEnd());
    }

    @Test
    void standaloneBrokerKeepsTheirEntriesUnlessItsDiskIsFull() {
        long first = cancel(10);
        assertThat(oldestNeeded(shard.state)).isEqualTo(first);

        shard.state.hasDiskSpaceWhile(() -> false);
        assertThat(oldestNeeded(shard.state)).isEqualTo(shard.logEnd());
        assertThat(shard.state.outcomes().keptBytesBefore(shard.logEnd())).isZero();
        assertThat(shard.state.hasIdsLoggedBefore(first)).isFalse();
        assertThat(shard.state.hasIdsLoggedBefore(shard.logEnd())).isTrue();
    }

    @Test
    void aClusterKeepsTheirEntriesUntilTheyAreCopied() {
        foundCluster();
        shard.state.hasDiskSpaceWhile(() -> false);
        long first = cancel(10);
        cancel(10);
        shard.checkpoint();
        assertThat(oldestNeeded(shard.state)).isEqualTo(first);
        assertThat(oldestNeeded(shard.restored())).isEqualTo(first);

        long copy = shard.logEnd();
        copyWhatIsBefore(copy);
        assertThat(shard.checkpoint().keySet())
                .extracting(CatalogKey::section)
                .contains("outcomes")
                .doesNotContain("delay-cancelled");
        assertThat(oldestNeeded(shard.state)).isEqualTo(copy);
        assertThat(oldestNeeded(shard.restored())).isEqualTo(copy);
    }

    /** The segment begins in the middle of a block, and the oldest blocks are forgotten before and after the copy. */
    @Test
    @Tag("slow")
    void aStateFromTheLastSegmentRemembersAndForgetsTheSameIds() {
        foundCluster();
        cancel(RememberedIds.MOST + 10_000);
        shard.beginSegment();
        cancel(10_000);
        copyWhatIsBefore(shard.segmentStart());
        cancel(10_000);

        ShardState rebuilt = shard.rebuilt();
        assertThat(oldestNeeded(rebuilt)).isEqualTo(oldestNeeded(shard.state));
        assertThat(rebuilt.schedule().outcome(PRODUCER, 0)).isEqualTo(Outcome.UNKNOWN);
        assertThat(rebuilt.schedule().outcome(PRODUCER, 30_000)).isEqualTo(Outcome.CANCELLED);
        assertThat(LongStream.range(0, cancelled)
                        .filter(sequence -> rebuilt.schedule().outcome(PRODUCER, sequence)
                                != shard.state.schedule().outcome(PRODUCER, sequence)))
                .isEmpty();
    }

    @Test
    void aMessageIsKnownAsDueWithoutTheEntryThatStoredIt() {
        MessageRef message = delay(shard.queue("orders"));
        shard.beginSegment();
        shard.apply(new DelayDue(shard.state.schedule().due(100, 1)));
        assertThat(shard.rebuilt().schedule().outcome(message.producerId(), message.sequence()))
                .isEqualTo(Outcome.DUE);
    }

    @Test
    void aMessageIsKnownAsDueWithoutItsTemporaryQueue() {
        MessageRef message = delay(shard.state.createTemporary(DestinationKind.TEMPORARY_QUEUE, "replies"));
        shard.apply(new DelayDue(shard.state.schedule().due(100, 1)));
        assertThat(shard.replayed().schedule().outcome(message.producerId(), message.sequence()))
                .isEqualTo(Outcome.DUE);
    }

    private MessageRef delay(Destination to) {
        MessageRef message = TestState.message(1, 4, MessageLayout.FLAG_PERSISTENT, 0, 100);
        shard.apply(new MessageStored().set(to.id(), 0, MessageEntry.DELAYED, false, null, message));
        return message;
    }
}

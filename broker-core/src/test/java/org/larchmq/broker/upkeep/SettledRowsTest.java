package org.larchmq.broker.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.TestState;
import org.larchmq.store.queue.Row;

/** A follower gives up the rows between messages that its leader has moved, and keeps the rows of those. */
class SettledRowsTest {
    /** More than the 64 pages that one step looks at. */
    private static final int LONG_QUEUE = 14_000;

    private final TestState shard = new TestState();
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private final SettledRows rows = new SettledRows(shard.state, steps::add);

    /** A queue of which the first, a middle and the last message wait, and where the first stands in the log. */
    private record Sparse(Destination queue, long firstAt, List<Long> places) {}

    private Sparse sparse(String name, int messages) {
        Destination queue = shard.queue(name);
        long firstAt = shard.logEnd();
        shard.store(queue, 4, messages);
        long middle = messages / 2;
        shard.settle(queue.onlySubscription(), 4, 1, middle - 1);
        shard.settle(queue.onlySubscription(), 4, middle + 1, messages - middle - 2);
        return new Sparse(queue, firstAt, List.of(0L, middle, messages - 1L));
    }

    /** Returns where the messages stand afterwards. */
    private List<Long> move(Sparse sparse) {
        List<Long> moved = new ArrayList<>();
        for (long place : sparse.places()) {
            long from = sparse.firstAt() + place * TestState.ENTRY_BYTES;
            moved.add(shard.apply(MessageMoved.of(sparse.queue().id(), place, false, shard.payloadAt(from))));
        }
        return moved;
    }

    private int runSteps() {
        int count = 0;
        for (; !steps.isEmpty(); count++) {
            assertThat(count).as("steps that never end").isLessThan(100);
            steps.remove().run();
        }
        return count;
    }

    private static void assertKeepsOnly(Sparse sparse, List<Long> entries) {
        var logged = sparse.queue().lane(4).logged();
        assertThat(logged.minPhysicalOffsetFrom(0)).isEqualTo(entries.get(0));
        Row row = new Row();
        for (int i = 0; i < entries.size(); i++) {
            logged.read(sparse.places().get(i), row);
            assertThat(row.physicalOffset()).isEqualTo(entries.get(i));
        }
    }

    @Test
    void eachLongQueueIsGoneThroughFromItsBeginning() {
        Sparse one = sparse("one", LONG_QUEUE);
        Sparse other = sparse("other", LONG_QUEUE);
        long before = shard.logEnd();
        List<Long> ofOne = move(one);
        List<Long> ofOther = move(other);
        rows.forgetBefore(before);
        assertThat(runSteps()).isEqualTo(4);
        assertKeepsOnly(one, ofOne);
        assertKeepsOnly(other, ofOther);
        rows.forgetBefore(before);
        assertThat(steps).as("nothing is left to do").isEmpty();
    }

    @Test
    void aSettledLargeMessageWhoseBodyItsLeaderHasDeletedDoesNotKeepTheLog() {
        Destination queue = shard.queue("orders");
        long firstAt = shard.logEnd();
        shard.store(queue, 4, 1);
        long bodyAt = shard.logEnd();
        shard.queue("in place of the body");
        long leadersStart = shard.logEnd();
        shard.apply(new MessageStored().set(queue.id(), 0, 1, false, null, TestState.large(bodyAt)));
        shard.settle(queue.onlySubscription(), 4, 1, 1);
        long movedTo = shard.apply(MessageMoved.of(queue.id(), 0, false, shard.payloadAt(firstAt)));

        rows.forgetBefore(leadersStart);
        runSteps();

        assertThat(shard.state.oldestNeeded(shard.logEnd())).isEqualTo(movedTo);
    }

    @Test
    void aSecondCallWhileAtWorkBeginsNothing() {
        sparse("orders", 1000);
        rows.forgetBefore(shard.logEnd());
        rows.forgetBefore(shard.logEnd());
        assertThat(runSteps()).isEqualTo(1);
    }

    @Test
    void aQueueDeletedHalfWayDoesNotHoldUpOthers() {
        Sparse gone = sparse("gone", LONG_QUEUE);
        Sparse other = sparse("other", 1000);
        long before = shard.logEnd();
        List<Long> ofOther = move(other);
        rows.forgetBefore(before);
        steps.remove().run();
        shard.apply(new DestinationDeleted(gone.queue().id()));
        runSteps();
        assertKeepsOnly(other, ofOther);
    }
}

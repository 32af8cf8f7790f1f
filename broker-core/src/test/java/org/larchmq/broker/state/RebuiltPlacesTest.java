package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.ShardEntry.SnapshotPart;
import org.larchmq.store.queue.Row;

/** A log whose first segments are gone: the head of a segment says where queues ended, and messages follow that were moved. */
class RebuiltPlacesTest {
    private final TestState before = new TestState();
    private final Destination queue = before.queue("orders");
    private final TestState rebuilt = new TestState();

    /** Reads the head of a segment that begins now. */
    private Destination readHead() {
        List<SnapshotPart> head = new ArrayList<>();
        new SnapshotWriter().write(before.state, part -> {
            byte[] copy = new byte[part.bulkBytes()];
            part.bulk().get(part.bulkAt(), copy);
            head.add(new SnapshotPart(part.first(), part.last(), ByteBuffer.wrap(copy), 0, copy.length));
        });
        head.forEach(rebuilt::apply);
        return rebuilt.state.destination(queue.id());
    }

    private long move(long place) {
        return rebuilt.apply(
                new MessageMoved(queue.id(), queue.id(), place, false, null, null, null, 0, rebuilt.message(4)));
    }

    @Test
    void messagesWhoseEntriesAreGoneAreSettledAndCounted() {
        before.store(queue, 4, 10);
        before.settle(queue.onlySubscription(), 4, 2, 3);
        Destination read = readHead();
        rebuilt.store(read, 4, 2);
        assertThat(rebuilt.state.settleMissing()).isEqualTo(7);
        assertThat(read.onlySubscription().logged(4).lowWater()).isEqualTo(10);
        assertThat(read.lane(4).logged().endOffset()).isEqualTo(12);
        assertThat(rebuilt.state.settleMissing()).isZero();
    }

    @Test
    void movedMessagesHaveTheirPlacesAgainBeforeThoseThatFollow() {
        before.store(queue, 4, 10);
        before.settle(queue.onlySubscription(), 4, 0, 3);
        Destination read = readHead();
        rebuilt.store(read, 4, 2);
        long third = move(7);
        long second = move(4);
        move(1); // settled meanwhile
        assertThat(rebuilt.state.settleMissing()).as("3, 5, 6, 8 and 9").isEqualTo(5);
        assertThat(TestState.waiting(read.onlySubscription(), 4)).containsExactly(4L, 7L, 10L, 11L);
        Row row = new Row();
        read.lane(4).logged().read(4, row);
        assertThat(row.physicalOffset()).isEqualTo(second);
        read.lane(4).logged().read(7, row);
        assertThat(row.physicalOffset()).isEqualTo(third);
        assertThat(read.lane(4).visibleEnd()).isEqualTo(12);
    }

    @Test
    void whatWasMovedAndThenSettledIsNotMissing() {
        before.store(queue, 4, 2);
        Destination read = readHead();
        move(0);
        move(1);
        rebuilt.settle(read.onlySubscription(), 4, 0, 2);
        assertThat(rebuilt.state.settleMissing()).isZero();
        assertThat(read.onlySubscription().unsettled()).isZero();
    }

    @Test
    void aMessageThatWasMovedTwiceStandsAtItsLastPlace() {
        before.store(queue, 4, 1);
        Destination read = readHead();
        move(0);
        long last = move(0);
        assertThat(rebuilt.state.settleMissing()).isZero();
        Row row = new Row();
        read.lane(4).logged().read(0, row);
        assertThat(row.physicalOffset()).isEqualTo(last);
    }

    /** A head has no cursor for a subscription that nobody has looked at. */
    @Test
    void messagesOfAQueueNeverReadAreMissedToo() {
        before.store(queue, 4, 3);
        Destination read = readHead();
        assertThat(rebuilt.state.settleMissing()).isEqualTo(3);
        assertThat(TestState.waiting(read.onlySubscription(), 4)).isEmpty();
    }
}

package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.message.MessageLayout;

/** Runs of delayed messages are counted by their sums wherever that gives the same result as reading them. */
class DelayedSpaceTest {
    private static final long BYTES = TestState.ENTRY_BYTES;
    private static final int RUN = DelayedRun.MESSAGES;

    private final TestState shard = new TestState();
    private final Destination orders = shard.queue("orders");
    private final Destination offers = shard.queue("offers");
    private final long first = shard.logEnd();

    private void delay(int messages) {
        for (int i = 0; i < messages; i++) {
            var message = TestState.message(i + 1, 4, MessageLayout.FLAG_PERSISTENT, 0, 1L << 41);
            Destination to = i % 2 == 0 ? orders : offers;
            shard.apply(new MessageStored().set(to.id(), 0, MessageEntry.DELAYED, false, null, message));
        }
    }

    private SpaceCount count(long before, int holders) {
        SpaceCount count = new SpaceCount(shard.state, before, holders);
        while (!count.step(1_000)) {}
        return count;
    }

    @Test
    void aCountWithoutHoldersReadsNoPage() {
        delay(30 * RUN + 7);
        long reads = shard.diskReads();
        assertThat(count(0, 0).unsettledBytes()).isEqualTo((30 * RUN + 7) * BYTES);
        assertThat(shard.diskReads()).isEqualTo(reads);

        assertThat(count(0, 10).result().holders()).hasSize(2).allMatch(holder -> holder.bytes() > 15 * RUN * BYTES);
        assertThat(shard.diskReads()).isGreaterThan(reads);
    }

    @Test
    void bytesBeforeAPlaceAreExactAtTheEdgesOfRuns() {
        delay(2 * RUN);
        for (int messages : new int[] {0, 1, RUN - 1, RUN, RUN + 1, 2 * RUN}) {
            assertThat(count(first + messages * BYTES, 0).bytesBefore()).isEqualTo(messages * BYTES);
        }
    }

    @Test
    void aCancelledMessageLeavesTheSum() {
        delay(RUN);
        var place = shard.state.schedule().before(first + 1, 1).get(0);
        var cancelled = new DelayCancelled.Cancelled(place.producerId(), place.sequence(), first);
        shard.apply(new DelayCancelled(List.of(cancelled)));
        assertThat(count(0, 0).unsettledBytes()).isEqualTo((RUN - 1) * BYTES);
    }

    @Test
    void messagesOfADeletedDestinationDoNotCount() {
        delay(2 * RUN);
        shard.apply(new DestinationDeleted(offers.id()));
        assertThat(count(0, 0).unsettledBytes()).isEqualTo(RUN * BYTES);
    }

    @Test
    void bodiesOfLargeMessagesCountAtBothEndsOfARun() {
        delay(2 * RUN);
        shard.state.large().stored(first, LargeMessagesTest.message(100), 0);
        shard.state.large().stored(shard.logEnd() - BYTES, LargeMessagesTest.message(200), 0);
        assertThat(count(0, 0).unsettledBytes()).isEqualTo(2 * RUN * BYTES + 2 * 1024);
    }
}

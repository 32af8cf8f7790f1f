package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.DueMessages;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.MessageEntry.MessageMoved;
import org.larchmq.broker.journal.MessageEntry.MessageStored;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled;
import org.larchmq.broker.journal.ScheduleEntry.DelayDue;
import org.larchmq.broker.journal.ShardEntry.EpochStarted;
import org.larchmq.broker.journal.TopologyEntry.DestinationDeleted;
import org.larchmq.broker.state.Schedule.DelayedPlace;
import org.larchmq.broker.state.Schedule.Outcome;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;

/** Messages wait for their delivery time, are cancelled, move in the log, and go with their destination. */
class ScheduleTest {
    private final TestState shard = new TestState();
    private final Schedule schedule = shard.state.schedule();
    private final Destination orders = shard.queue("orders");
    private final long producer = message(1, 1).producerId();

    private static MessageRef message(long sequence, long due) {
        return TestState.message(sequence, 4, MessageLayout.FLAG_PERSISTENT, 0, due);
    }

    private long delay(Destination to, long sequence, long due) {
        return delay(to, sequence, due, false);
    }

    private long delay(Destination to, long sequence, long due, boolean isVolatile) {
        return shard.apply(
                new MessageStored().set(to.id(), 0, MessageEntry.DELAYED, isVolatile, null, message(sequence, due)));
    }

    private int comeDue(long nowMillis, int most) {
        DueMessages due = schedule.due(nowMillis, most);
        if (due.size() > 0) shard.apply(new DelayDue(due));
        return due.size();
    }

    private void cancel(long sequence) {
        DelayedPlace place = schedule.find(producer, sequence);
        shard.apply(
                new DelayCancelled(List.of(new DelayCancelled.Cancelled(producer, sequence, place.physicalOffset()))));
    }

    private void tidyUp() {
        for (int steps = 0; schedule.tidy(); steps++) assertThat(steps).isLessThan(1_000);
    }

    @Test
    void messagesTakeTheirPlacesInTheOrderOfTheirTimes() {
        delay(orders, 1, 300);
        delay(orders, 2, 100);
        delay(orders, 3, 200);
        assertThat(schedule.nextDueMillis()).isEqualTo(100);
        assertThat(comeDue(99, 10)).isZero();
        assertThat(comeDue(250, 1)).isEqualTo(1);
        assertThat(schedule.nextDueMillis()).isEqualTo(200);
        assertThat(comeDue(250, 10)).isEqualTo(1);
        assertThat(TestState.waiting(orders.onlySubscription(), 4)).containsExactly(0L, 1L);
        assertThat(orders.delayedMessages()).isEqualTo(1);
    }

    @Test
    void theOutcomeOfAMessageIsKnown() {
        for (int i = 1; i <= 3; i++) delay(orders, i, 100 * i);
        comeDue(100, 10);
        cancel(2);
        assertThat(schedule.outcome(producer, 1)).isEqualTo(Outcome.DUE);
        assertThat(schedule.outcome(producer, 2)).isEqualTo(Outcome.CANCELLED);
        assertThat(schedule.outcome(producer, 3)).isEqualTo(Outcome.WAITING);
        assertThat(schedule.outcome(producer, 4)).isEqualTo(Outcome.UNKNOWN);
        assertThat(comeDue(1_000, 10)).as("the cancelled one never comes").isEqualTo(1);
    }

    @Test
    void whatIsCancelledTwiceWasCancelled() {
        long at = delay(orders, 1, 100);
        for (int i = 0; i < 2; i++) {
            shard.apply(new DelayCancelled(List.of(new DelayCancelled.Cancelled(producer, 1, at))));
        }
        assertThat(orders.delayedMessages()).isZero();
        assertThat(schedule.size()).isZero();
        assertThat(schedule.outcome(producer, 1)).isEqualTo(Outcome.CANCELLED);
    }

    /** Before they are taken out in steps they stand before others, and count for nothing. */
    @Test
    void theMessagesOfADeletedDestinationAreGoneAtOnce() {
        Destination gone = shard.queue("gone");
        for (int i = 1; i <= 5; i++) delay(gone, i, i);
        delay(orders, 6, 10);
        shard.apply(new DestinationDeleted(gone.id()));
        assertThat(schedule.size()).isEqualTo(1);
        assertThat(schedule.find(producer, 1)).isNull();
        assertThat(schedule.outcome(producer, 1)).isEqualTo(Outcome.UNKNOWN);
        assertThat(comeDue(100, 2)).as("some of them are looked at").isLessThanOrEqualTo(1);
        tidyUp();
        comeDue(100, 2);
        assertThat(schedule.isIdle()).isTrue();
        assertThat(TestState.waiting(orders.onlySubscription(), 4)).containsExactly(0L);
        assertThat(gone.lane(4)).as("a queue of something that is gone").isNull();
    }

    @Test
    void aDelayedMessageIsFoundWhereItWasMovedTo() {
        long former = delay(orders, 1, 100);
        long moved = shard.apply(
                new MessageMoved(orders.id(), orders.id(), ~former, false, null, null, null, 0, message(1, 100)));
        assertThat(schedule.find(producer, 1).physicalOffset()).isEqualTo(moved);
        assertThat(schedule.size()).isEqualTo(1);
        assertThat(orders.delayedMessages()).isEqualTo(1);
        assertThat(shard.state.oldestNeeded(shard.logEnd())).isEqualTo(moved);
    }

    @Test
    void anUncleanStopLosesVolatileMessagesOnly() {
        delay(orders, 1, 100, true);
        delay(orders, 2, 200, false);
        shard.apply(new EpochStarted(shard.state.epoch() + 1));
        assertThat(schedule.size()).isEqualTo(1);
        assertThat(schedule.nextDueMillis()).isEqualTo(200);
        assertThat(orders.delayedMessages()).isEqualTo(1);
    }

    @Test
    void messagesOfATemporaryDestinationDoNotOutliveTheProcess() {
        Destination temporary = shard.state.createTemporary(DestinationKind.TEMPORARY_QUEUE, "mine");
        delay(temporary, 1, 100);
        shard.checkpoint();
        for (ShardState restarted : List.of(shard.restored(), shard.replayed())) {
            restarted.createTemporary(DestinationKind.TEMPORARY_QUEUE, "another's");
            assertThat(restarted.schedule().isIdle()).isTrue();
        }
    }

    @Test
    void aPageBeginsWhereTheOneBeforeEnded() {
        for (int i = 1; i <= 25; i++) delay(orders, i, 7); // all at the same time
        DelayedPlace last = DelayedPlace.atTime(0);
        for (int page = 0; page < 5; page++) {
            List<DelayedPlace> some = schedule.after(DelayedPlace.parse(last.text()), 5);
            assertThat(some).extracting(DelayedPlace::sequence).first().isEqualTo(5L * page + 1);
            last = some.get(4);
        }
        assertThat(schedule.after(last, 5)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "1_2", "1_2_3_4", "a_2_3", "1_2_", "99999999999999999999_1_1"})
    void whatIsNoPageIsRefused(String text) {
        assertThatThrownBy(() -> DelayedPlace.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'");
    }

    @Test
    void theEndOfATemporaryQueueDoesNotHaveTheWholeScheduleRead() {
        for (int i = 1; i <= 20 * DelayedRun.MESSAGES; i++) delay(orders, i, 1_000_000);
        Destination replies = shard.state.createTemporary(DestinationKind.TEMPORARY_QUEUE, "replies");
        delay(replies, 0, 2_000_000);
        shard.state.deleteTemporary(replies);
        int steps = 0;
        while (schedule.tidy()) steps++;
        assertThat(steps).isLessThan(3);
        assertThat(schedule.size()).isEqualTo(20 * DelayedRun.MESSAGES);
    }
}

package org.larchmq.broker.upkeep;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.larchmq.broker.journal.DueMessages;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.ScheduleEntry.DelayDue;
import org.larchmq.broker.journal.SettlementEntry.RetryLater;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.ShardState;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.transaction.BranchPlaces;
import org.larchmq.store.queue.Row;

/**
 * Non-persistent messages of one queue or topic that went through the log because memory was full, while older ones were
 * still in memory. At a stop in order the older ones come into the log behind them; so that the order stays (6.2.9), the
 * younger ones are given a place behind those. Only their rows move, the messages stay where they are in the log.
 *
 * <p>The same applies to non-persistent messages with a deduplication id, which are always logged. Their new rows stay durable.
 */
final class OverflowRows {
    private final Journal journal;
    private final BranchPlaces places;
    private final Predicate<Row> isDurableNonPersistent;
    private final Consumer<Runnable> together;
    private final Destination destination;
    private final Lane lane;
    private final long end;
    private final Row row = new Row();
    private final long oldestInMemory;
    private long next;

    /**
     * @param isDurableNonPersistent tells whether a row that is not volatile holds a message that was sent as non-persistent
     * @param together       runs what must be written as a whole
     * @param oldestInMemory where the rows ended when the oldest message in memory came
     */
    OverflowRows(
            Journal journal,
            BranchPlaces places,
            Predicate<Row> isDurableNonPersistent,
            Consumer<Runnable> together,
            Destination destination,
            Lane lane,
            long oldestInMemory) {
        this.journal = journal;
        this.places = places;
        this.isDurableNonPersistent = isDurableNonPersistent;
        this.together = together;
        this.destination = destination;
        this.lane = lane;
        this.oldestInMemory = oldestInMemory;
        this.end = lane.logged().endOffset();
        this.next = nextWanted(0);
    }

    /** Gives those a place at the end whose places are below one. */
    void moveOlderThan(long loggedBefore) {
        for (; next < end && next < loggedBefore; next = nextWanted(next + 1)) {
            long offset = next;
            if (offset < oldestInMemory || offset < lane.volatileLostBelow()) continue;
            lane.logged().read(offset, row);
            if (ShardState.isVolatile(row.flags()) || isDurableNonPersistent.test(row))
                together.accept(() -> move(offset));
        }
    }

    private long nextWanted(long queueOffset) {
        long first = end;
        for (Subscription subscription : destination.subscriptions()) {
            if (!subscription.isDurable() || keepsItsRows(subscription)) continue;
            first = Math.min(first, subscription.logged(lane.priority()).firstUnsettledFrom(queueOffset));
        }
        return first;
    }

    /** The messages that other subscriptions have in memory must not reorder its backlog. */
    private boolean keepsItsRows(Subscription subscription) {
        return subscription.ordersAcrossDeliveryModes()
                && subscription.inMemory(lane.priority()).firstUnsettledFrom(0)
                        >= lane.inMemory().endOffset();
    }

    /** Adds a consume queue entry for a message that is already in the log, and returns its offset. */
    static long appendAgain(Journal journal, Lane lane, Row row, boolean isVolatile) {
        long place = lane.logged().endOffset();
        DueMessages again = new DueMessages();
        again.add(new DueMessages.Due(
                lane.destination().id(),
                lane.priority(),
                isVolatile,
                place,
                0,
                row.physicalOffset(),
                row.sizeBytes(),
                row.tagHash(),
                0,
                0));
        journal.append(new DelayDue(again));
        return place;
    }

    private void move(long offset) {
        boolean wasRetained = lane.isRetained(offset);
        long place = appendAgain(journal, lane, row, ShardState.isVolatile(row.flags()));
        if (lane.isRetained(place)) { // a replay must have it as often as before
            int retention = destination.retention().subscription().id();
            Settled.appendTo(journal, retention, lane.priority(), OffsetRanges.of(wasRetained ? offset : place));
        }
        for (Subscription subscription : destination.subscriptions()) {
            if (subscription.isDurable()) moveFor(subscription, offset, place);
        }
    }

    private void moveFor(Subscription subscription, long offset, long place) {
        Cursor cursor = subscription.logged(lane.priority());
        boolean settled = cursor.isSettled(offset);
        boolean delivered = cursor.deliveryCount(offset) > 1;
        int attempts = cursor.attempts(offset);
        if (settled || keepsItsRows(subscription)) {
            Settled.appendTo(journal, subscription.id(), lane.priority(), OffsetRanges.of(place));
            return;
        }
        long readyAtMillis = cursor.backOffs().readyAtMillis(offset); // settling the former place forgets it
        places.moved(subscription, lane.priority(), offset, place);
        Settled.appendTo(journal, subscription.id(), lane.priority(), OffsetRanges.of(offset));
        if (readyAtMillis != 0)
            journal.append(new RetryLater(subscription.id(), lane.priority(), readyAtMillis, OffsetRanges.of(place)));
        if (delivered && attempts == 0)
            Returned.appendTo(journal, subscription.id(), lane.priority(), OffsetRanges.of(place), false);
        for (int i = 0; i < attempts; i++)
            Returned.appendTo(journal, subscription.id(), lane.priority(), OffsetRanges.of(place), true);
    }
}

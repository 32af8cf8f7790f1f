package org.larchmq.broker.upkeep;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.journal.SettlementEntry.Settled;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.MemoryQueue;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.topology.ResumableSubscriptions;
import org.larchmq.store.queue.Row;

/**
 * Logs the pending messages of one topic's {@link ResumableSubscriptions} for the next leader. Followers have neither the messages
 * in memory nor the consume queue entries that only these subscriptions need, so each message is appended again, in order, and
 * settled for every other subscription. The new entries are volatile: an incomplete transfer discards them all.
 */
@NullMarked
final class SubscriptionTransfer {
    private final Journal journal;
    private final Destination topic;
    private final BooleanSupplier makeRoom;
    private final BiConsumer<Lane, MemoryQueue.Message> store;
    private final Map<Subscription, Subscription> carriers = new LinkedHashMap<>();
    private final Row row = new Row();

    /**
     * @param makeRoom returns whether the log accepts another message
     * @param store appends a message from memory to its lane
     */
    SubscriptionTransfer(
            Journal journal, Destination topic, BooleanSupplier makeRoom, BiConsumer<Lane, MemoryQueue.Message> store) {
        this.journal = journal;
        this.topic = topic;
        this.makeRoom = makeRoom;
        this.store = store;
    }

    /** Returns the number of messages for which the log had no space. */
    long run(List<Subscription> subscriptions, ResumableSubscriptions resumable) {
        List<Subscription> durable =
                topic.subscriptions().stream().filter(Subscription::isDurable).toList();
        for (Subscription each : subscriptions) carriers.put(each, resumable.createCarrier(each));
        long lost = 0;
        for (Lane lane : topic.lanes()) {
            long from = lane.logged().endOffset();
            AckList unwanted = new AckList();
            lost += appendPending(lane, unwanted);
            long appended = lane.logged().endOffset() - from;
            if (appended == 0) continue;
            for (Subscription other : durable)
                unwanted.of(other.id(), lane.priority()).add(from, appended);
            for (AckList.Part part : unwanted.parts())
                Settled.appendTo(journal, part.subscriptionId(), part.priority(), part.queueOffsets());
        }
        return lost;
    }

    private long appendPending(Lane lane, AckList unwanted) {
        long logEnd = lane.logged().endOffset();
        long logged = nextPending(lane, false, lane.volatileLostBelow());
        long memory = nextPending(lane, true, 0);
        long lost = 0;
        while (logged < logEnd || memory < lane.inMemory().endOffset()) {
            boolean inMemory = memory < lane.inMemory().endOffset()
                    && lane.inMemory().get(memory).loggedBefore() <= logged;
            if (makeRoom.getAsBoolean()) append(lane, inMemory, inMemory ? memory : logged, unwanted);
            else lost++;
            if (inMemory) memory = nextPending(lane, true, memory + 1);
            else logged = nextPending(lane, false, logged + 1);
        }
        return lost;
    }

    private long nextPending(Lane lane, boolean inMemory, long from) {
        long next = Long.MAX_VALUE;
        for (Subscription each : carriers.keySet())
            next = Math.min(next, cursor(each, lane, inMemory).firstUnsettledFrom(from));
        return next;
    }

    private static Cursor cursor(Subscription subscription, Lane lane, boolean inMemory) {
        return inMemory ? subscription.inMemory(lane.priority()) : subscription.logged(lane.priority());
    }

    private void append(Lane lane, boolean inMemory, long offset, AckList unwanted) {
        long newOffset = lane.logged().endOffset();
        if (inMemory) {
            store.accept(lane, lane.inMemory().get(offset));
        } else {
            lane.logged().read(offset, row);
            OverflowRows.appendAgain(journal, lane, row, true);
        }
        carriers.forEach((subscription, carrier) -> {
            Cursor cursor = cursor(subscription, lane, inMemory);
            if (cursor.isSettled(offset)) {
                unwanted.of(carrier.id(), lane.priority()).add(newOffset);
                return;
            }
            for (int count = 1; count < cursor.deliveryCount(offset); count++) {
                Returned.appendTo(
                        journal,
                        carrier.id(),
                        lane.priority(),
                        OffsetRanges.of(newOffset),
                        cursor.attempts(offset) > 0);
            }
        });
    }
}

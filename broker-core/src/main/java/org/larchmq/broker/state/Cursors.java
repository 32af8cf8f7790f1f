package org.larchmq.broker.state;

import java.util.List;
import org.larchmq.broker.journal.AckList;
import org.larchmq.broker.journal.FirstOffset;
import org.larchmq.broker.journal.OffsetRanges;
import org.larchmq.broker.journal.SettlementEntry;
import org.larchmq.broker.journal.SettlementEntry.DeliveryReserved;
import org.larchmq.broker.journal.SettlementEntry.RetryLater;
import org.larchmq.broker.journal.SettlementEntry.Returned;
import org.larchmq.broker.journal.SettlementEntry.Settled;

/**
 * Moves the subscriptions' cursors: applies the entries about messages that were handed out. The cursors' records go with
 * those of the destinations, see {@link DestinationRecords}. Shard thread only.
 */
final class Cursors {
    private final Directory directory;
    private final Queues queues;

    Cursors(Directory directory, Queues queues) {
        this.directory = directory;
        this.queues = queues;
    }

    void apply(SettlementEntry entry) {
        if (entry instanceof Settled settled) {
            settle(settled.subscriptionId(), settled.priority(), settled.queueOffsets());
        } else if (entry instanceof DeliveryReserved reserved) {
            reserve(reserved);
        } else if (entry instanceof Returned returned) {
            giveBack(returned.subscriptionId(), returned.priority(), returned.queueOffsets(), returned.counted());
        } else if (entry instanceof RetryLater later) {
            retryLater(later);
        } else {
            throw ShardState.noRule(entry);
        }
    }

    private void settle(int subscriptionId, int priority, OffsetRanges queueOffsets) {
        Subscription subscription = directory.subscriptions().find(subscriptionId);
        if (subscription == null) return;
        Cursor cursor = subscription.logged(priority);
        long before = cursor.lowWater();
        if (subscription.isRetention()) {
            for (int i = 0; i < queueOffsets.size(); i++) {
                subscription.settle(priority, queueOffsets.from(i), queueOffsets.count(i));
            }
        } else {
            cursor.settle(queueOffsets);
        }
        changed(subscription, priority, before, cursor);
    }

    /** Settles one message. */
    void settle(int subscriptionId, int priority, long queueOffset) {
        settle(subscriptionId, priority, OffsetRanges.of(queueOffset));
    }

    private void changed(Subscription subscription, int priority, long lowWaterBefore, Cursor cursor) {
        Destination destination = subscription.destination();
        directory.markChanged(destination);
        Lane lane = destination.lane(priority);
        if (lane != null) queues.releaseAfterStep(lane, lowWaterBefore, cursor.lowWater());
    }

    /** Settles what a transaction or branch has acknowledged. */
    void settle(AckList acknowledged) {
        for (AckList.Part part : acknowledged.parts()) {
            settle(part.subscriptionId(), part.priority(), part.queueOffsets());
        }
    }

    private void giveBack(int subscriptionId, int priority, OffsetRanges queueOffsets, boolean counted) {
        Subscription subscription = directory.subscriptions().find(subscriptionId);
        if (subscription == null) return;
        Cursor cursor = subscription.logged(priority);
        for (int i = 0; i < queueOffsets.size(); i++) {
            cursor.returned(queueOffsets.from(i), queueOffsets.count(i), counted);
        }
        directory.markChanged(subscription.destination());
    }

    private void retryLater(RetryLater entry) {
        Subscription subscription = directory.subscriptions().find(entry.subscriptionId());
        if (subscription == null) return;
        subscription.logged(entry.priority()).retryLater(entry.queueOffsets(), entry.readyAtMillis());
        directory.markChanged(subscription.destination());
    }

    /** What a branch has acknowledged goes back, after an attempt that counts. */
    void giveBack(AckList acknowledged, boolean counted) {
        for (AckList.Part part : acknowledged.parts()) {
            giveBack(part.subscriptionId(), part.priority(), part.queueOffsets(), counted);
        }
    }

    private void reserve(DeliveryReserved entry) {
        Subscription subscription = directory.subscriptions().find(entry.subscriptionId());
        if (subscription == null) return;
        subscription.logged(entry.priority()).reserve(entry.upTo());
        directory.markChanged(subscription.destination());
    }

    // ---- subscriptions that end with their consumers: no entries tell of them

    /** A subscription that is not durable is done with a message of the log. */
    void settleSoft(Subscription subscription, int priority, long queueOffset) {
        settleSoft(subscription, priority, queueOffset, 1);
    }

    void settleSoft(Subscription subscription, int priority, long from, long count) {
        checkSoft(subscription);
        if (subscription.isGone()) return; // a branch may hold messages for longer than the subscription lives
        Cursor cursor = subscription.logged(priority);
        long before = cursor.lowWater();
        cursor.settle(from, count);
        queues.releaseAfterStep(subscription.destination().lane(priority), before, cursor.lowWater());
    }

    /** A subscription that is not durable got a message of the log in vain. */
    void returnSoft(Subscription subscription, int priority, long queueOffset, boolean counted) {
        checkSoft(subscription);
        if (!subscription.isGone()) subscription.logged(priority).returned(queueOffset, 1, counted);
    }

    private static void checkSoft(Subscription subscription) {
        if (subscription.isDurable())
            throw new IllegalArgumentException("a durable subscription changes by entries only: " + subscription.id());
    }

    // ---- epochs

    /**
     * A broker took the log over. After an unclean stop, what was reserved may have been delivered, and volatile messages are
     * gone.
     */
    void epochStarted(boolean afterCleanStop, PreparedBranches branches, Topology topology) {
        for (PreparedBranch branch : branches.all()) {
            for (AckList.Part part : branch.acknowledged().parts()) skipHeld(part, topology);
        }
        for (Destination destination : directory.all()) {
            for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
                skipRecorded(destination, priority);
                Lane lane = destination.lane(priority);
                if (lane == null) continue;
                if (!afterCleanStop) lane.volatileLostBelow(lane.logged().endOffset());
                for (Subscription subscription : destination.subscriptions()) {
                    Cursor cursor = subscription.logged(priority);
                    if (afterCleanStop) cursor.forgetReserved();
                    else cursor.flagReserved(lane.logged().endOffset());
                }
            }
            directory.markChanged(destination);
        }
    }

    /** Skips offsets of discarded messages that a cursor knows of. A new message there would inherit their state, or be lost. */
    private void skipRecorded(Destination destination, int priority) {
        long known = queues.nextPlace(destination.id(), priority);
        long end = known;
        for (Subscription subscription : destination.holders()) {
            Cursor cursor = subscription.loggedIfAny(priority);
            if (cursor != null) end = Math.max(end, cursor.recordedEnd());
        }
        if (end > known) queues.fillUpTo(List.of(new FirstOffset(destination.id(), priority, end)));
    }

    /** Keeps what a prepared branch will settle from going to anything new, should repair have given it up. */
    private void skipHeld(AckList.Part part, Topology topology) {
        topology.reserveId(part.subscriptionId());
        Subscription subscription = directory.subscriptions().find(part.subscriptionId());
        if (subscription == null) return;
        OffsetRanges held = part.queueOffsets();
        long end = 0;
        for (int i = 0; i < held.size(); i++) end = Math.max(end, held.from(i) + held.count(i));
        if (end > 0)
            queues.fillUpTo(List.of(new FirstOffset(subscription.destination().id(), part.priority(), end)));
    }
}

package org.larchmq.broker.state;

import java.util.List;
import java.util.function.LongPredicate;
import org.larchmq.store.queue.ConsumeQueue;
import org.larchmq.store.queue.Row;

/**
 * The messages of one priority of a destination: those in the log (a consume queue) and those in memory. Shard thread
 * only.
 */
public final class Lane {
    static final long NOT_HELD = Long.MAX_VALUE;

    private final Destination destination;
    private final int priority;
    private ConsumeQueue logged;
    private final MemoryQueue inMemory;
    private long visibleEnd;
    private long indexedEnd;
    private boolean hasNewRows;
    private long overflowEnd;
    private final ExpiryIndex expiry = new ExpiryIndex();
    private boolean mayExpire;
    private long volatileLostBelow;
    private long heldFrom = NOT_HELD;
    private EarlyRows early;

    /** The progress of copying to dead-letter topics; null except in a leader's broker-wide dead-letter queue. Not durable. */
    private Cursor copied;

    /** The subscription that {@link #nextPending} last found furthest behind; null for none. It usually still is. */
    private Subscription slowest;

    private int laggingIndex;

    Lane(Destination destination, int priority, ConsumeQueue logged, MemoryBudget budget) {
        this.destination = destination;
        this.priority = priority;
        this.logged = logged;
        this.inMemory = new MemoryQueue(budget);
        this.visibleEnd = logged.endOffset();
    }

    public Destination destination() {
        return destination;
    }

    public int priority() {
        return priority;
    }

    /** Index of the messages in the log. */
    public ConsumeQueue logged() {
        return logged;
    }

    public MemoryQueue inMemory() {
        return inMemory;
    }

    /** Rows below are committed: consumers may see them. */
    public long visibleEnd() {
        return visibleEnd;
    }

    /** The topic's {@link Audience} has found the candidates of the rows below. */
    public long indexedEnd() {
        return indexedEnd;
    }

    public void indexedEnd(long queueOffset) {
        indexedEnd = queueOffset;
    }

    /** When messages of the log may expire. */
    public ExpiryIndex expiry() {
        return expiry;
    }

    /** True for the first message that may expire. */
    boolean markMayExpire() {
        if (mayExpire) return false;
        mayExpire = true;
        return true;
    }

    void forgetMayExpire() {
        mayExpire = false;
    }

    /** The last row is of a message that later ones in memory must not overtake. */
    void overflowed() {
        overflowEnd = logged.endOffset();
    }

    /** Whether an older message, which it must not overtake, is not committed yet. */
    public boolean isBehindUncommitted(MemoryQueue.Message message) {
        return overflowEnd > visibleEnd && message.loggedBefore() > visibleEnd;
    }

    /** Rows of volatile messages below were stored before an unclean stop: at most once means they are gone. */
    public long volatileLostBelow() {
        return volatileLostBelow;
    }

    void volatileLostBelow(long queueOffset) {
        volatileLostBelow = queueOffset;
    }

    // ---- what waits in the log's queue

    /** Whether a message is pending or retained. */
    public boolean isWaiting(long queueOffset) {
        return queueOffset >= heldFrom || isRetained(queueOffset) || isPending(queueOffset);
    }

    /** From this offset on, messages are kept for subscribers that are failing over; see {@link SubscriptionResumption}. */
    long heldFrom() {
        return heldFrom;
    }

    void holdFrom(long queueOffset) {
        heldFrom = queueOffset;
    }

    public boolean isRetained(long queueOffset) {
        return destination.retention() != null && destination.retention().retains(priority, queueOffset);
    }

    /** Like {@link #nextPending}, for messages that are pending or retained. */
    public long nextWaiting(long queueOffset) {
        long pending = Math.min(nextPending(queueOffset), Math.max(queueOffset, heldFrom));
        Retention retention = destination.retention();
        if (retention == null) return pending;
        return Math.min(pending, retention.next(priority, Math.max(queueOffset, logged.startOffset())));
    }

    /** Whether some subscription has not settled the message at a place. */
    public boolean isPending(long queueOffset) {
        List<Subscription> all = destination.subscriptions();
        for (int i = 0; i < all.size(); i++) if (!all.get(i).logged(priority).isSettled(queueOffset)) return true;
        return false;
    }

    /** The first place at or above one that some subscription has not settled; not below the queue's end for none. */
    public long nextPending(long queueOffset) {
        long from = Math.max(queueOffset, logged.startOffset());
        long next = logged.endOffset();
        if (slowest != null) next = Math.min(next, slowest.logged(priority).firstUnsettledFrom(from));
        List<Subscription> all = destination.subscriptions();
        for (int i = 0; i < all.size() && next > from; i++) {
            long first = all.get(i).logged(priority).firstUnsettledFrom(from);
            if (first >= next) continue;
            next = first;
            slowest = all.get(i);
        }
        return next;
    }

    /** Whether any low-water mark is below an offset. The search resumes at its last find, so all pass one in linear time. */
    boolean hasSubscriptionBelow(long queueOffset) {
        List<Subscription> all = destination.subscriptions();
        for (int left = all.size(); left > 0; left--, laggingIndex++) {
            if (laggingIndex >= all.size()) laggingIndex = 0;
            if (all.get(laggingIndex).logged(priority).lowWater() < queueOffset) return true;
        }
        return false;
    }

    void forget(Subscription removed) {
        if (slowest == removed) slowest = null;
    }

    // ---- copying to dead-letter topics

    /** Whether the log has to keep a message: it is waiting, or is still to be copied although it may be settled. */
    public boolean isKept(long queueOffset) {
        return isWaiting(queueOffset) || isUncopied(queueOffset);
    }

    /** Like {@link #nextWaiting}, for messages that are {@linkplain #isKept kept}. */
    public long nextKept(long queueOffset) {
        long waiting = nextWaiting(queueOffset);
        return copied == null ? waiting : Math.min(waiting, copied.firstUnsettledFrom(queueOffset));
    }

    public boolean keepsUncopied() {
        return copied != null;
    }

    boolean isUncopied(long queueOffset) {
        return copied != null && !copied.isSettled(queueOffset);
    }

    /** Keeps this queue's unsettled messages from an offset on, and all later arrivals, until they are copied. */
    public void keepUncopiedFrom(long queueOffset) {
        copied = destination.onlySubscription().logged(priority).copy();
        markCopiedBelow(Math.max(queueOffset, logged.startOffset()));
    }

    /** Requires {@link #keepsUncopied}, like the next two methods. Returns the queue's end if all is copied. */
    public long firstUncopied() {
        return copied.lowWater();
    }

    public long uncopiedMessages() {
        return copied.unsettled(logged.endOffset());
    }

    public void markCopiedBelow(long queueOffset) {
        copied.settle(0, queueOffset);
    }

    // ---- reading the log from a segment behind messages that were moved

    /** The row of a message that was moved, before the first one that is kept. */
    void addEarly(long queueOffset, long physicalOffset, int entryBytes, int tagHash, int flags) {
        if (early == null) early = new EarlyRows();
        early.put(queueOffset, physicalOffset, entryBytes, tagHash, flags);
    }

    boolean hasEarly() {
        return early != null && !early.isEmpty();
    }

    void forgetEarlyUnless(LongPredicate waits) {
        early = early.takeOnly(waits);
    }

    /** The places of the early rows, rising. */
    Iterable<Long> placesOfEarly() {
        return () -> early.places().iterator();
    }

    /** Hands the early rows over, and keeps none. */
    void drainEarly(EarlyRows.Visitor visitor) {
        if (early != null) early.drain(visitor);
        early = null;
    }

    /** Merges the early rows with the others. An early row replaces the other one of its offset. */
    void placeEarly(ConsumeQueue rows) {
        rows.startAt(Math.min(early.places().findFirst().orElseThrow(), logged.startOffset()));
        drainEarly((queueOffset, physicalOffset, entryBytes, tagHash, flags) -> {
            copyRowsBelow(queueOffset, rows);
            rows.append(physicalOffset, entryBytes, tagHash, flags);
        });
        copyRowsBelow(logged.endOffset(), rows);
        logged.delete();
        logged = rows;
        makeAllVisible();
    }

    /** Extends another queue up to an offset. */
    private void copyRowsBelow(long end, ConsumeQueue rows) {
        Row row = new Row();
        for (long offset = Math.max(rows.endOffset(), logged.startOffset()); offset < end; offset++) {
            if (!readIfAny(offset, row)) continue;
            rows.skipTo(offset);
            rows.append(row.physicalOffset(), row.sizeBytes(), row.tagHash(), row.flags());
        }
        rows.skipTo(end);
    }

    /** Returns false for an offset that was released or left empty. */
    boolean readIfAny(long queueOffset, Row row) {
        if (!logged.hasRow(queueOffset)) return false;
        logged.read(queueOffset, row);
        return row.sizeBytes() > 0;
    }

    /** Notes an appended row; true for the first since {@link #endNewRows}. */
    boolean markNewRows() {
        if (hasNewRows) return false;
        hasNewRows = true;
        return true;
    }

    /** Ends the rows of a batch; returns where. */
    long endNewRows() {
        hasNewRows = false;
        return logged.endOffset();
    }

    /** Rows below an offset are committed. */
    void makeVisible(long queueOffset) {
        visibleEnd = queueOffset;
        if (destination.audience() != null) {
            destination.audience().committed(this);
            return;
        }
        List<Subscription> all = destination.subscriptions();
        for (int i = 0; i < all.size(); i++) all.get(i).messageCame(priority);
    }

    void makeAllVisible() {
        visibleEnd = logged.endOffset();
        hasNewRows = false;
    }
}

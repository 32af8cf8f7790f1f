package org.larchmq.broker.state;

import org.jspecify.annotations.NullMarked;
import org.larchmq.store.queue.ConsumeQueue;
import org.larchmq.store.queue.Row;

/**
 * The retained messages of one destination. They are the unsettled messages of a hidden durable subscription, so rows, large
 * bodies, relocation and replicas treat them like the backlog of an absent subscriber. Confined to the shard's event loop.
 */
@NullMarked
public final class Retention {
    private final Subscription subscription;
    private final LargeMessages large;
    private final RetentionIndex[] indexes = new RetentionIndex[Destination.PRIORITIES];
    private final Row row = new Row();
    private long sinceMillis;
    private boolean truncated;
    private boolean changed = true;

    Retention(Subscription subscription, LargeMessages large, long sinceMillis, boolean truncated) {
        this.subscription = subscription;
        this.large = large;
        this.sinceMillis = sinceMillis;
        this.truncated = truncated;
    }

    /** The hidden subscription, which is not among {@link Destination#subscriptions}. */
    public Subscription subscription() {
        return subscription;
    }

    public Destination destination() {
        return subscription.destination();
    }

    /** The start of the retained range: no message with this or a later time was trimmed or has expired from it. */
    public long sinceMillis() {
        return sinceMillis;
    }

    /** Whether expiry or a broker-wide bound has made the range shorter than the destination's settings ask for. */
    public boolean isTruncated() {
        return truncated;
    }

    public long messages() {
        long sum = 0;
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            sum += messages(priority, 0, Long.MAX_VALUE);
        }
        return sum;
    }

    /** Counts the retained messages of a priority in {@code [from, end)}. */
    public long messages(int priority, long from, long end) {
        if (destination().lane(priority) == null) return 0;
        return subscription.logged(priority).unsettled(from, Math.min(end, endOffset(priority)));
    }

    /** The bytes that the retained messages take in the log. */
    public long bytes() {
        long sum = 0;
        for (RetentionIndex index : indexes) {
            if (index != null) sum += index.bytes();
        }
        return sum;
    }

    /** The bytes that one message takes in the log; 0 while a rebuild has not placed its row. */
    public long bytes(int priority, long queueOffset) {
        ConsumeQueue rows = destination().lane(priority).logged();
        if (!rows.hasRow(queueOffset)) return 0;
        rows.read(queueOffset, row);
        return logBytes(row.physicalOffset(), row.sizeBytes());
    }

    private long logBytes(long physicalOffset, int entryBytes) {
        return SpaceCount.aligned(entryBytes) + large.logBytes(physicalOffset);
    }

    public boolean retains(int priority, long queueOffset) {
        return !subscription.logged(priority).isSettled(queueOffset);
    }

    /** The queueOffset that the next message of a priority gets. */
    public long endOffset(int priority) {
        Lane lane = destination().lane(priority);
        return lane == null ? 0 : lane.logged().endOffset();
    }

    /** Returns the first retained message at or after a queueOffset; {@link #endOffset} if there is none. */
    public long next(int priority, long queueOffset) {
        long end = endOffset(priority);
        return queueOffset >= end
                ? end
                : Math.min(end, subscription.logged(priority).firstUnsettledFrom(queueOffset));
    }

    /** Like {@link #next}, but skips blocks without a time in {@code [fromMillis, beforeMillis)}. Check the result's time. */
    public long nextInRange(int priority, long queueOffset, long fromMillis, long beforeMillis) {
        long next = next(priority, queueOffset);
        if (next == endOffset(priority)) return next;
        return next(priority, index(priority).nextInRange(next, fromMillis, beforeMillis));
    }

    /** Returns the index block of a retained message. */
    public RetentionIndex.Block blockOf(int priority, long queueOffset) {
        return index(priority).blockOf(queueOffset);
    }

    /** Counts the settled messages that a seek to a queueOffset would make pending again. */
    public long replayable(Subscription reader, int priority, long queueOffset) {
        if (destination().lane(priority) == null) return 0;
        OffsetSet replayed = retainedFrom(priority, queueOffset);
        replayed.removeAll(reader.logged(priority).unsettledIn(queueOffset, endOffset(priority)));
        return replayed.size();
    }

    OffsetSet retainedFrom(int priority, long queueOffset) {
        return subscription.logged(priority).unsettledIn(queueOffset, endOffset(priority));
    }

    RetentionIndex index(int priority) {
        if (indexes[priority] == null) indexes[priority] = new RetentionIndex();
        return indexes[priority];
    }

    /** Indexes a new row whose time lies between two bounds, or skips it if the message is not persistent. */
    void add(NewMessage message, long queueOffset, long earliestMillis, long latestMillis) {
        changed = true;
        if (message.isVolatile) {
            subscription.logged(message.priority).settle(queueOffset, 1);
        } else if (retains(message.priority, queueOffset)) {
            RetentionIndex index = index(message.priority);
            index.addTime(queueOffset, earliestMillis, latestMillis);
            index.addBytes(queueOffset, logBytes(message.physicalOffset, message.entryBytes));
        }
    }

    /** Releases the messages in {@code [from, end)}. Reads rows only in blocks that keep other messages. */
    void release(int priority, long from, long end) {
        changed = true;
        long last = Math.min(end, endOffset(priority));
        for (long offset = next(priority, from); offset < last; ) {
            long blockStart = RetentionIndex.blockStart(offset);
            long blockEnd = blockStart + RetentionIndex.BLOCK_ROWS;
            long stop = Math.min(last, blockEnd);
            if (messages(priority, offset, stop) == messages(priority, blockStart, blockEnd)) {
                index(priority).removeBlockOf(offset);
            } else {
                for (; offset < stop; offset = next(priority, offset + 1)) {
                    index(priority).addBytes(offset, -bytes(priority, offset));
                }
            }
            offset = next(priority, stop);
        }
        subscription.logged(priority).settle(from, end - from);
    }

    void extend(long newSinceMillis) {
        sinceMillis = Math.min(sinceMillis, newSinceMillis);
        changed = true;
    }

    void trimmed(long newSinceMillis, boolean byBrokerBound) {
        sinceMillis = Math.max(sinceMillis, newSinceMillis);
        truncated = byBrokerBound;
        changed = true;
    }

    /** Sums the sizes from the rows. A rebuild from the log may see a relocated message twice, or before its row. */
    void recountBytes() {
        changed = true;
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            if (destination().lane(priority) == null) continue;
            index(priority).resetBytes(subscription.logged(priority));
            for (long offset = next(priority, 0); offset < endOffset(priority); offset = next(priority, offset + 1)) {
                index(priority).addBytes(offset, bytes(priority, offset));
            }
        }
    }

    /** Whether it has changed since the last call. */
    boolean takeChanged() {
        boolean result = changed;
        changed = false;
        return result;
    }
}

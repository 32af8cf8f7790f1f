package org.larchmq.broker.state;

import org.jspecify.annotations.NullMarked;
import org.roaringbitmap.RoaringBitmap;

/**
 * Hands out the IDs of destinations and durable subscriptions. They rise without gaps, so an ID that the log uses without having
 * created it belongs to an entry that a repair has discarded. That tells a lost destination from a deleted one. Confined to the
 * shard's event loop.
 */
@NullMarked
final class IdSequence {
    /** Not durable: only the replay that found a gap meets its IDs. */
    private final RoaringBitmap skipped = new RoaringBitmap();

    private int next = 1;

    /** {@link Integer#MAX_VALUE} when all are used up. */
    int next() {
        return next;
    }

    /** Takes over the next ID of a checkpoint or snapshot, which accounts for all earlier ones. */
    void restore(int nextId) {
        next = Math.max(next, nextId);
        skipped.clear();
    }

    /** Has no effect for the IDs of temporary destinations and non-durable subscriptions, which are not positive. */
    void use(int id) {
        reserve(id);
        skipped.remove(id);
    }

    /** Skips the IDs up to and including this one. */
    void reserve(int id) {
        if (id < next) return;
        skipped.add((long) next, id + 1L);
        next = id + 1;
    }

    boolean isLost(int id) {
        return id >= next || skipped.contains(id);
    }
}

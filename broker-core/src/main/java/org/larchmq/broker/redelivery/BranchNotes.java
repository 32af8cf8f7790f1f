package org.larchmq.broker.redelivery;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.DeliveryPolicy;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.SubscriptionNames;
import org.larchmq.broker.session.OnReturn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What applications have requested for messages of one subscription, in case the XA branches that hold them roll back. A note applies
 * to one delivery. It is not logged, so it ends with the leader. The policy removes itself when no note is left. Shard thread only.
 */
@NullMarked
public final class BranchNotes implements DeliveryPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(BranchNotes.class);

    /** Further messages are redelivered as their destination's settings say. */
    private static final int MAX_NOTES = 10_000;

    private static final long REVIEW_MILLIS = 1_000;

    private final Feed feed;
    private final Map<Long, OnReturn> byPlace = new HashMap<>();
    private long nextReviewMillis;
    private boolean hasWarned;

    private BranchNotes(Feed feed) {
        this.feed = feed;
    }

    /** Replaces an earlier note about the message. */
    public static void put(Feed feed, long place, OnReturn note) {
        BranchNotes notes = feed.policies().find(BranchNotes.class);
        if (notes == null) {
            notes = new BranchNotes(feed);
            feed.policies().add(notes);
            feed.wakeSoon();
        }
        if (notes.byPlace.size() < MAX_NOTES || notes.byPlace.containsKey(place)) notes.byPlace.put(place, note);
        else notes.warnOfLimit();
    }

    private void warnOfLimit() {
        if (hasWarned) return;
        hasWarned = true;
        LOG.warn(
                "LMQ267 XA branches hold {} messages of {} with an onReturn request. Further requests have no effect, so a"
                        + " rollback redelivers their messages as the destination's settings say."
                        + " Remedy: receive fewer messages in a transaction, or complete prepared branches",
                MAX_NOTES,
                SubscriptionNames.nameOf(feed.subscription()));
    }

    static OnReturn get(Feed feed, long place) {
        BranchNotes notes = feed.policies().find(BranchNotes.class);
        return notes == null ? OnReturn.NOTHING_SAID : notes.byPlace.getOrDefault(place, OnReturn.NOTHING_SAID);
    }

    static void remove(Feed feed, long place) {
        BranchNotes notes = feed.policies().find(BranchNotes.class);
        if (notes != null) notes.byPlace.remove(place);
    }

    @Override
    public void delivered(Consumer consumer, long sequence, long place) {
        byPlace.remove(place);
    }

    @Override
    public void committedByBranch(long place) {
        byPlace.remove(place);
    }

    /** A reclaim does not call {@link #delivered}, so the note would outlive its delivery. */
    @Override
    public boolean allowsReclaim(long place) {
        return !byPlace.containsKey(place);
    }

    @Override
    public long tick(long nowMillis) {
        if (nowMillis < nextReviewMillis) return nextReviewMillis;
        byPlace.keySet().removeIf(feed.keyed()::isSettled);
        if (byPlace.isEmpty()) {
            feed.policies().remove(this);
            return Long.MAX_VALUE;
        }
        nextReviewMillis = nowMillis + REVIEW_MILLIS;
        return nextReviewMillis;
    }
}

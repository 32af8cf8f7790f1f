package org.larchmq.broker.delivery;

import java.util.LinkedHashSet;
import java.util.Set;

/** Keeps the feeds of paused destinations from their turns, and wakes them when settings change. Shard thread only. */
public final class Pauses {
    private final RedeliveryRules rules;
    private final Set<Feed> heldBack = new LinkedHashSet<>();

    Pauses(RedeliveryRules rules) {
        this.rules = rules;
    }

    boolean holdsBack(Feed feed) {
        if (!rules.isPaused(feed.subscription().destination())) return false;
        if (!feed.subscription().isGone()) heldBack.add(feed);
        return true;
    }

    void forget(Feed feed) {
        heldBack.remove(feed);
    }

    /** Gives each feed that was held back a turn; those that are still paused come here again. */
    public void settingsChanged() {
        heldBack.forEach(Feed::everythingAvailable);
        heldBack.clear();
    }
}

package org.larchmq.broker.delivery;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;

/** Keeps the feeds of paused destinations from their turns, and wakes them when settings change. Shard thread only. */
public final class Pauses {
    private final RedeliveryRules rules;
    private final Map<Subscription, Feed> heldBack = new LinkedHashMap<>();

    private Predicate<Subscription> isHeld = subscription -> false;

    Pauses(RedeliveryRules rules) {
        this.rules = rules;
    }

    /** Holds back further subscriptions. Call {@link #settingsChanged()} when the condition may have ended. */
    public void holdAlso(Predicate<Subscription> condition) {
        isHeld = condition;
    }

    /** @param subscription null for a reader that has none */
    public boolean holdsBack(Destination destination, Subscription subscription) {
        return rules.isPaused(destination) || subscription != null && isHeld.test(subscription);
    }

    boolean holdsBack(Feed feed) {
        if (!holdsBack(feed.subscription().destination(), feed.subscription())) return false;
        if (!feed.subscription().isGone()) heldBack.put(feed.subscription(), feed);
        return true;
    }

    void forget(Feed feed) {
        heldBack.remove(feed.subscription(), feed);
    }

    /** Gives each feed that was held back a turn; those that are still paused come here again. */
    public void settingsChanged() {
        heldBack.values().forEach(Feed::everythingAvailable);
        heldBack.clear();
    }

    /** Like {@link #settingsChanged()}, for a change that concerns one destination only. */
    public void settingsChanged(Destination destination) {
        for (Subscription subscription : destination.subscriptions()) {
            Feed feed = heldBack.remove(subscription);
            if (feed != null) feed.everythingAvailable();
        }
    }
}

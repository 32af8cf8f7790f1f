package org.larchmq.broker.delivery;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** The feeds that wait for a time, in the order of those times. Shard thread only. */
final class DueFeeds {
    /** Feeds that the next release asks, since they may be due earlier than they have said. */
    private final Set<Feed> toAsk = new LinkedHashSet<>();

    private final Map<Feed, Due> byFeed = new IdentityHashMap<>();
    private final TreeSet<Due> byTime =
            new TreeSet<>(Comparator.comparingLong(Due::atMillis).thenComparingLong(Due::number));
    private long numbers;

    private record Due(long atMillis, long number, Feed feed) {}

    /** Notes that a feed has begun to wait for something: a redelivery, a key's rest, a recall or a halt. */
    void add(Feed feed) {
        toAsk.add(feed);
    }

    void remove(Feed feed) {
        toAsk.remove(feed);
        setTime(feed, Long.MAX_VALUE);
    }

    /**
     * Visits the feeds that are due or were added since the last call, once each.
     *
     * @param release returns when a feed is due next, {@link Long#MAX_VALUE} for never; must not add or remove feeds
     * @return the earliest time of all feeds
     */
    long release(long nowMillis, ToLongFunction<Feed> release) {
        for (Due due : byTime) {
            if (due.atMillis > nowMillis) break;
            toAsk.add(due.feed);
        }
        for (var feeds = toAsk.iterator(); feeds.hasNext(); ) {
            Feed feed = feeds.next();
            setTime(feed, release.applyAsLong(feed));
            feeds.remove();
        }
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().atMillis;
    }

    private void setTime(Feed feed, long atMillis) {
        Due before = byFeed.remove(feed);
        if (before != null) byTime.remove(before);
        if (atMillis == Long.MAX_VALUE) return;
        Due due = new Due(atMillis, numbers++, feed);
        byFeed.put(feed, due);
        byTime.add(due);
    }
}

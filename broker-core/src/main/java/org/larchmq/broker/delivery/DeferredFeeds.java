package org.larchmq.broker.delivery;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.state.Destination;

/**
 * Feeds that wait because a cycle's selector budget was spent. Destinations take turns, so a topic with hundreds of
 * subscriptions gets the same share as one queue. Confined to the shard's event loop.
 */
@NullMarked
final class DeferredFeeds {
    private final Map<Destination, ArrayDeque<Feed>> byDestination = new LinkedHashMap<>();
    private int size;

    int size() {
        return size;
    }

    void add(Feed feed) {
        byDestination
                .computeIfAbsent(feed.subscription().destination(), unused -> new ArrayDeque<>())
                .add(feed);
        size++;
    }

    /** Removes the first feed of the next destination. There must be one. */
    Feed next() {
        ArrayDeque<Feed> feeds = byDestination.values().iterator().next();
        Feed feed = feeds.remove();
        size--;
        Destination destination = feed.subscription().destination();
        byDestination.remove(destination);
        if (!feeds.isEmpty()) byDestination.put(destination, feeds);
        return feed;
    }

    void remove(Feed feed) {
        Destination destination = feed.subscription().destination();
        ArrayDeque<Feed> feeds = byDestination.get(destination);
        if (feeds == null || !feeds.remove(feed)) return;
        size--;
        if (feeds.isEmpty()) byDestination.remove(destination);
    }
}

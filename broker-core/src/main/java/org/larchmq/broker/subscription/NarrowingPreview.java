package org.larchmq.broker.subscription;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.commit.Slices;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.UnselectedMessages;
import org.larchmq.broker.ownership.ShardQuery;
import org.larchmq.broker.ownership.ShardReport;
import org.larchmq.broker.ownership.SubscriptionName;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.selector.SelectorHistory;
import org.larchmq.broker.session.SelectorChange;
import org.larchmq.broker.state.Subscription;

/**
 * Counts on each shard what a new selector would drop from a durable subscription. A report has an item {@code KIND COUNT TAG} for
 * each tag and for each other finding, and none if the selector only widens. Shard thread only.
 */
@NullMarked
final class NarrowingPreview {
    /** Well within the timeout of the query. */
    private static final long MAX_SEARCH_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final int MAX_TAGS = 10;

    private enum Item {
        DROPPED,
        HELD,
        SCHEDULED,
        INCOMPLETE,
        WIDER_CONSUMERS;

        String of(long count, String tag) {
            return name() + " " + count + " " + tag;
        }
    }

    private final Foundation core;
    private final Feeds feeds;
    private final Slices slices;

    NarrowingPreview(Foundation core, Feeds feeds) {
        this.core = core;
        this.feeds = feeds;
        this.slices = new Slices(core);
    }

    static ShardQuery query(SubscriptionName name, String selector) {
        return new ShardQuery(
                ShardQuery.Kind.SUBSCRIPTION_UNSELECTED, name.key().length() + " " + name.key() + selector);
    }

    /** Reads the merged reports of all shards. */
    static SelectorChange read(ShardReport report, SelectorChange.Result result) {
        SortedMap<String, Long> dropped = new TreeMap<>();
        boolean isComplete = true;
        long held = 0;
        long scheduled = 0;
        long widerConsumers = 0;
        for (String item : report.items()) {
            String[] parts = item.split(" ", 3);
            long count = Long.parseLong(parts[1]);
            switch (Item.valueOf(parts[0])) {
                case DROPPED -> count(dropped, parts[2], count);
                case HELD -> held += count;
                case SCHEDULED -> scheduled += count;
                case INCOMPLETE -> isComplete = false;
                case WIDER_CONSUMERS -> widerConsumers = Math.max(widerConsumers, count); // each is on every shard
            }
        }
        return new SelectorChange(
                result, dropped, held, scheduled, isComplete, !report.items().isEmpty(), widerConsumers);
    }

    private static void count(SortedMap<String, Long> byTag, String tag, long messages) {
        byTag.merge(byTag.size() < MAX_TAGS || byTag.containsKey(tag) ? tag : "", messages, Long::sum);
    }

    /** Answers a {@link #query}. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failure becomes the reply
    void answer(ShardQuery query, Consumer<ShardReport> reply) {
        String[] lengthAndRest = query.subject().split(" ", 2);
        int keyLength = Integer.parseInt(lengthAndRest[0]);
        Subscription local =
                SubscriptionName.ofKey(lengthAndRest[1].substring(0, keyLength)).findIn(core.state());
        String selector = lengthAndRest[1].substring(keyLength);
        if (local == null || SelectorHistory.includes(selector, local.terms().selector())) {
            reply.accept(ShardReport.CLEAR);
            return;
        }
        Feed feed = feeds.feed(local);
        List<String> items = new ArrayList<>(List.of(Item.WIDER_CONSUMERS.of(widerConsumers(feed, selector), "")));
        items.add(Item.SCHEDULED.of(core.state().scheduledFor(local.destination()), ""));
        AtomicLong held = new AtomicLong();
        var messages = new UnselectedMessages(feed, List.of(Selector.parse(selector)), Integer.MAX_VALUE);
        SortedMap<String, Long> dropped = new TreeMap<>();
        long beganNanos = core.clock().nanoTime();
        slices.each(messages, place -> {
                    if (messages.isUnselected(place)) {
                        if (messages.isHeld(place)) held.incrementAndGet();
                        else count(dropped, messages.tag(), 1);
                    }
                    if (core.clock().nanoTime() - beganNanos < MAX_SEARCH_NANOS) return;
                    items.add(Item.INCOMPLETE.of(0, ""));
                    messages.stop();
                })
                .whenComplete((done, failure) -> {
                    items.add(Item.HELD.of(held.get(), ""));
                    dropped.forEach((tag, count) -> items.add(Item.DROPPED.of(count, tag)));
                    reply.accept(
                            failure == null
                                    ? ShardReport.CLEAR.withItems(items)
                                    : ShardReport.ofObstacles(
                                            List.of("its backlog cannot be read: " + failure.getMessage())));
                });
    }

    private static long widerConsumers(Feed feed, String selector) {
        return feed.openConsumers().stream()
                .filter(consumer ->
                        consumer.isSubscriber() && !SelectorHistory.includes(selector, consumer.selectorText()))
                .count();
    }
}

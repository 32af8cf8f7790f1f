package org.larchmq.broker.query;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.delivery.Consumer;
import org.larchmq.broker.delivery.Feed;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.SubscriptionNames;
import org.larchmq.broker.delivery.UnselectedMessages;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.ownership.SubscriptionDefinition;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.selector.SelectorHistory;
import org.larchmq.broker.selector.SelectorSyntaxException;
import org.larchmq.broker.session.Views.Unconsumed;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.state.Traffic;
import org.larchmq.broker.state.Traffic.Event;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds messages that the connected consumers will never get, or keep passing over, during the walks of the {@link Census}. Shard thread only. */
@NullMarked
final class UnconsumedSearch {
    private static final Logger LOG = LoggerFactory.getLogger(UnconsumedSearch.class);
    private static final long RECENT_DISCARD_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** Messages that no consumer takes gather at the head of a lane. */
    private static final int MAX_READS_PER_LANE = 64;

    private final Foundation shard;
    private final Feeds feeds;
    private final DestinationPolicy policy;
    private final Map<Destination, Discards> discards = new WeakHashMap<>();
    private final Set<Destination> unreadQueues = Collections.newSetFromMap(new WeakHashMap<>());
    private final Set<Destination> unusedQueues = Collections.newSetFromMap(new WeakHashMap<>());

    /** @param sinceNanos when a walk first saw this number */
    private record Discards(long messages, long sinceNanos) {}

    UnconsumedSearch(Foundation shard, Feeds feeds, DestinationPolicy policy) {
        this.shard = shard;
        this.feeds = feeds;
        this.policy = policy;
    }

    /** Keeps the first finding of each kind. */
    final class Walk {
        private String unselected = "";
        private String remedy = "";
        private String discardingTopic = "";
        private String costlyScan = "";

        void add(Destination destination) {
            for (Subscription each : destination.subscriptions()) reviewScans(feeds.find(each));
            if (!destination.isTopic()) return;
            warnOfUnreadQueue(destination);
            warnOfUnusedQueue(destination);
            if (discardsForQueue(destination) && discardingTopic.isEmpty()) discardingTopic = destination.name();
            for (Subscription each : destination.subscriptions()) {
                Feed feed = feeds.find(each);
                if (!unselected.isEmpty() || feed == null || !feed.hasConsumers()) continue;
                searchWiderConsumer(feed);
                if (feed.hasOnlySelectiveConsumers()) search(feed);
            }
        }

        private void reviewScans(@Nullable Feed feed) {
            if (feed == null || !costlyScan.isEmpty()) return;
            long reads = feed.scanCost().readsPerDelivery(feed.context().time().millis());
            if (reads == 0) return;
            costlyScan = "Selectors on " + SubscriptionNames.nameOf(feed.subscription()) + " have read " + reads
                    + " messages for each one that they matched";
        }

        private void searchWiderConsumer(Feed feed) {
            Subscription subscription = feed.subscription();
            if (subscription.terms().earlierSelectors().isEmpty()) return;
            feed.openConsumers().stream()
                    .filter(Consumer::isSubscriber)
                    .map(Consumer::selectorText)
                    .distinct()
                    .filter(stated ->
                            !SelectorHistory.includes(subscription.terms().selector(), stated))
                    .findFirst()
                    .ifPresent(stated -> {
                        unselected = "A consumer of " + SubscriptionNames.nameOf(subscription)
                                + " states an earlier selector, and may ask for messages that the subscription discards";
                        remedy = "Update the consumer, or run: "
                                + SubscriptionDefinition.of(subscription).widenCommand(stated);
                    });
        }

        /** The consumers of a subscription queue may leave messages for later, as those of a queue do. */
        private void search(Feed feed) {
            List<Consumer> consumers = feed.openConsumers();
            if (consumers.stream().noneMatch(Consumer::isSubscriber)) return;
            var messages = new UnselectedMessages(
                    feed, consumers.stream().map(Consumer::selector).distinct().toList(), MAX_READS_PER_LANE);
            while (messages.hasNext()) {
                long place = messages.next();
                if (messages.isHeld(place) || !messages.isUnselected(place)) continue;
                String tag = messages.tag();
                unselected = SubscriptionNames.describe(
                                feed.subscription(), false, feed.context().message(), place)
                        + (tag.isEmpty() ? "" : ", with the tag '" + tag + "',")
                        + " waits, because no connected consumer selects it";
                remedy =
                        "Start a consumer that selects it. If none will, drop all such messages with this command, which"
                                + " --dry-run previews: "
                                + SubscriptionDefinition.of(feed.subscription()).setCommand(unionOf(consumers))
                                + " --drop";
                return;
            }
        }

        /** Brokers below feature level 5 cannot read the checks that report the findings. */
        Unconsumed result() {
            return shard.journal().supports(FeatureLevel.V5)
                    ? new Unconsumed(unselected, remedy, discardingTopic, costlyScan)
                    : new Unconsumed("", "", "", "");
        }
    }

    private static String unionOf(List<Consumer> consumers) {
        try {
            return consumers.stream()
                    .map(Consumer::selectorText)
                    .distinct()
                    .reduce(SelectorHistory::union)
                    .orElseThrow();
        } catch (SelectorSyntaxException tooLarge) {
            return "SELECTOR";
        }
    }

    private boolean discardsForQueue(Destination topic) {
        long messages = topic.traffic() == null ? 0 : topic.traffic().unsubscribed();
        Destination queue = messages == 0 ? null : shard.state().find(false, topic.name());
        if (queue == null) return false;
        long nowNanos = shard.clock().nanoTime();
        Discards before = discards.get(topic);
        boolean wasRecent = before != null && nowNanos - before.sinceNanos < RECENT_DISCARD_NANOS;
        boolean hasMore = before == null || before.messages != messages;
        if (!(wasRecent || hasMore) || feeds.consumers(queue.onlySubscription()) == 0 || !discardsAll(topic))
            return false;
        if (hasMore) discards.put(topic, new Discards(messages, nowNanos));
        if (!wasRecent)
            LOG.warn(
                    "LMQ284 Every message sent to {} is discarded, because it has no subscription, while consumers wait on {}."
                            + " Remedy: consume from the topic (in Spring, with @TopicListener), or send to the queue",
                    topic,
                    queue);
        return true;
    }

    /** The reverse of {@link #discardsForQueue}. Nothing is lost, and the queue's consumer may only be late, so this warns once. */
    private void warnOfUnreadQueue(Destination topic) {
        if (topic.subscriptions().isEmpty()) return;
        Destination queue = shard.state().find(false, topic.name());
        Traffic traffic = queue == null ? null : queue.traffic();
        if (queue == null || traffic == null || traffic.of(Event.IN) == 0 || traffic.of(Event.OUT) > 0) return;
        if (queue.onlySubscription().unsettled() == 0 || feeds.consumers(queue.onlySubscription()) > 0) return;
        if (topic.subscriptions().stream().anyMatch(each -> feeds.consumers(each) > 0) && unreadQueues.add(queue))
            LOG.warn(
                    "LMQ297 Messages wait in {}, which has no consumer, while consumers wait on {}."
                            + " Remedy: send to the topic, or consume from the queue",
                    queue,
                    topic);
    }

    /** Like {@link #discardsForQueue}, if others get the topic's messages. The queue's producer may only be late, so this warns once. */
    private void warnOfUnusedQueue(Destination topic) {
        Destination queue = topic.counted(Event.IN) == 0 ? null : shard.state().find(false, topic.name());
        if (queue == null || !queue.lanes().isEmpty() || feeds.consumers(queue.onlySubscription()) == 0) return;
        if (!discardsAll(topic) && unusedQueues.add(queue))
            LOG.warn(
                    "LMQ298 Consumers wait on {}, which has never had a message, while messages are sent to {}."
                            + " Remedy: consume from the topic (in Spring, with @TopicListener), or send to the queue",
                    queue,
                    topic);
    }

    private boolean discardsAll(Destination topic) {
        return topic.subscriptions().isEmpty()
                && topic.retention() == null
                && !policy.forwards(topic)
                && shard.state().patterns().matching(topic).stream()
                        .allMatch(pattern -> pattern.subscriptions().isEmpty());
    }
}

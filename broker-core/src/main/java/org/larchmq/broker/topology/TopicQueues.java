package org.larchmq.broker.topology;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.FeatureLevel;
import org.larchmq.broker.journal.Journal;
import org.larchmq.broker.journal.PositionEntry;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;
import org.larchmq.message.DestinationKind;

/** Starts the positions of topics, and knows their number of RocketMQ queues. */
@NullMarked
public final class TopicQueues {
    /** Above the numbers that clients were given as offsets before feature level 3, which they may still hold. */
    private static final long FIRST_OFFSET_AFTER_UPGRADE = 1L << 36;

    /** More than one queue sustains, and small enough for the 49 bits in which a consumer quotes an offset. */
    private static final long OFFSETS_PER_MILLI = 128;

    private TopicQueues() {}

    /** Starts a topic's positions if the feature level allows it. Call it before the topic's first group or default retention. */
    public static void start(Journal journal, Destination topic) {
        if (topic.positions() != null || !journal.supports(FeatureLevel.V3)) return;
        if (topic.kind() != DestinationKind.TOPIC || topic.isPattern()) return;
        journal.append(new PositionEntry.PositionsStarted(
                topic.id(), hasRocketMqClients(topic) ? FIRST_OFFSET_AFTER_UPGRADE : 0));
    }

    /**
     * Prepares an unused topic for another broker's export, whose messages get other offsets here. These start above all offsets of
     * that broker, so that one which a client has stored names no other message. Returns whether anything has changed.
     */
    public static boolean renumber(Journal journal, Destination topic, long nowMillis) {
        if (!journal.supports(FeatureLevel.V3) || topic.kind() != DestinationKind.TOPIC || topic.isPattern())
            return false;
        boolean isDone = topic.positions() != null && topic.positions().firstOffset() > FIRST_OFFSET_AFTER_UPGRADE;
        if (isDone || !isUnused(topic)) return false;
        journal.append(new PositionEntry.PositionsStarted(topic.id(), unusedOffset(nowMillis)));
        return true;
    }

    /** An offset above all that any broker has assigned before a time. */
    public static long unusedOffset(long nowMillis) {
        return nowMillis * OFFSETS_PER_MILLI;
    }

    /** Whether a topic has never logged a message, or skipped an offset. */
    public static boolean isUnused(Destination topic) {
        return topic.lanes().stream().allMatch(lane -> lane.logged().endOffset() == 0)
                && (topic.positions() == null || topic.positions().usedQueues() == 0);
    }

    public static boolean hasRocketMqClients(Destination topic) {
        return topic.hasDefaultRetention() || topic.subscriptions().stream().anyMatch(Subscription::isGroup);
    }

    public static int writeQueues(DestinationPolicy policy, Destination topic) {
        return policy.of(topic, DestinationSettings.ROCKETMQ_QUEUES);
    }

    /** A queue that has had a message stays readable when the setting is lowered. */
    public static int readQueues(DestinationPolicy policy, Destination topic) {
        return Math.max(
                writeQueues(policy, topic),
                topic.positions() == null ? 0 : topic.positions().usedQueues());
    }
}

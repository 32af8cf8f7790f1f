package org.larchmq.routing;

import org.jspecify.annotations.NullMarked;

/**
 * The names of a consumer group's subscriptions, retry topic and dead-letter topic. Each shard fills its own partition of those two
 * topics, whatever the placement rules say, and each partition has one queue.
 */
@NullMarked
public final class GroupTopicNames {
    public static final String RETRY = "%RETRY%", DEAD_LETTERS = "%DLQ%";

    private GroupTopicNames() {}

    public static boolean isRetry(String topic) {
        return topic.startsWith(RETRY);
    }

    public static boolean isDeadLetters(String topic) {
        return topic.startsWith(DEAD_LETTERS);
    }

    /** Whether it is a retry topic or a dead-letter topic. */
    public static boolean isGroupTopic(String topic) {
        return isRetry(topic) || isDeadLetters(topic);
    }

    /** The group's name alone would collide between its topics. */
    public static String subscription(String group, String topic) {
        return group + "@" + topic;
    }

    /** Returns the group in the name of a subscription of this topic; empty if the name has another form. */
    public static String groupOf(String subscription, String topic) {
        return subscription.endsWith("@" + topic)
                ? subscription.substring(0, subscription.length() - topic.length() - 1)
                : "";
    }

    /** Returns the group that a retry topic belongs to. */
    public static String ownerOf(String retryTopic) {
        return retryTopic.substring(RETRY.length());
    }
}

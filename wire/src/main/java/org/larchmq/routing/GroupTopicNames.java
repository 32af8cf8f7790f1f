package org.larchmq.routing;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Names;
import org.larchmq.message.Trail;

/**
 * The names of a consumer group's subscriptions, retry topic and dead-letter topic. Each shard fills its own partition of those two
 * topics, whatever the placement rules say, and each partition has one queue.
 */
@NullMarked
public final class GroupTopicNames {
    public static final String RETRY = Names.RETRY_PREFIX, DEAD_LETTERS = Names.DEAD_LETTER_PREFIX;

    private static final Pattern GROUP = Pattern.compile("[%|\\w.-]+");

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

    /** Returns the topic that gets a copy of a message with this trail; empty unless it is a group's dead letter. */
    public static String deadLetterTopicOf(Trail trail) {
        if (!trail.isDeadLetter() || !trail.originKind().isTopic()) return "";
        String group = groupOf(trail.subscription(), trail.originName());
        String topic = DEAD_LETTERS + group;
        // a group that fails its own dead letters would otherwise get them again and again
        boolean isLoop = topic.equals(trail.originName());
        return isLoop || !GROUP.matcher(group).matches() || topic.length() > Names.MAX_NAME_BYTES ? "" : topic;
    }
}

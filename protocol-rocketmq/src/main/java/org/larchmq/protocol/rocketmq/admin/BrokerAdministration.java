package org.larchmq.protocol.rocketmq.admin;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.GroupTopicNames;

/**
 * The broker's administrative operations, for all shards. They check no permissions. Each blocks, and throws a
 * {@link org.larchmq.message.ProtocolException} if it is refused or if a shard does not answer.
 */
@NullMarked
public interface BrokerAdministration {
    /** @param name empty if it is not durable, or belongs to a client id */
    record TopicSubscription(String topic, String name, long lag, double consumedPerSecond) {
        /** Empty unless the subscription is that of a consumer group. */
        public String group() {
            return GroupTopicNames.groupOf(name, topic);
        }
    }

    /** A message that a search has found. */
    record Match(int queue, long offset, long timeMillis) {}

    /** Messages since the leaders began to serve. */
    record Totals(long received, long delivered) {}

    /** Average message rates of one sampling interval. */
    record Rates(long timeMillis, double receivedPerSecond, double deliveredPerSecond) {}

    /** The broker that serves the connection. */
    record Status(
            String version,
            long startedMillis,
            long logStartOffset,
            long logEndOffset,
            long unflushedBytes,
            long diskBytes,
            long diskFreeBytes) {}

    /** The names of the permanent topics. */
    List<String> topics();

    boolean exists(String topic);

    List<TopicSubscription> subscriptionsOf(String topic);

    /** The subscriptions of all topics whose names contain a text. */
    List<TopicSubscription> searchSubscriptions(String text);

    /** Finds the messages with a key, message id or correlation id that have a position. */
    List<Match> find(String topic, String key, Predicate<Match> wanted, int limit);

    /** The text of a setting's effective value for a topic. */
    String setting(String topic, String name);

    /** Whether a rule or a run-time value, rather than the broker-wide one, decides a setting of a topic. */
    boolean isOverridden(String topic, String name);

    /** The topics that have their own run-time value of a setting. */
    Set<String> topicsWithSetting(String name);

    /** Sets a run-time value, but leaves the room that is reserved for operators. */
    void set(String topic, String name, String value);

    /** Removes a topic's own run-time value, if it has one. */
    void unset(String topic, String name);

    void deleteSubscription(String name, boolean isDryRun);

    void createTopic(String topic);

    void deleteTopic(String topic);

    /** The broker's configuration, without secrets. */
    Map<String, String> configuration();

    Totals totals();

    /** The samples of the last hour. */
    List<Rates> rates();

    Status status();
}

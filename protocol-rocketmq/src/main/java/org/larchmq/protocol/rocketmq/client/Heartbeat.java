package org.larchmq.protocol.rocketmq.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.Names;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.routing.GroupTopicNames;

/** What a remoting client reports about itself at its start and every 30 s. The C++ client sends enums by their ordinals. */
@NullMarked
public record Heartbeat(String clientId, List<String> producerGroups, Map<String, Group> consumerGroups) {
    public static final Heartbeat NONE = new Heartbeat("", List.of(), Map.of());

    /** Where a consumer starts in a queue without an offset. */
    public enum StartRule {
        CONSUME_FROM_LAST_OFFSET,
        CONSUME_FROM_FIRST_OFFSET,
        CONSUME_FROM_TIMESTAMP
    }

    /** @param version rises when the client subscribes again, and at each rebalance */
    public record Subscription(Filter filter, long version) {}

    /**
     * @param isPush false if the application polls
     * @param subscriptions by topic
     */
    public record Group(
            boolean isPush, boolean isBroadcasting, StartRule startRule, Map<String, Subscription> subscriptions) {
        public static Group decode(String consumeType, Json consumer, List<Json> subscriptionData) {
            Map<String, Subscription> subscriptions = new HashMap<>();
            for (Json each : subscriptionData) {
                subscriptions.put(
                        Topics.checkName(each.text("topic")),
                        new Subscription(filter(each, "subString"), each.number("subVersion", 0)));
            }
            StartRule startRule = switch (consumer.text("consumeFromWhere")) {
                case "CONSUME_FROM_FIRST_OFFSET", "4" -> StartRule.CONSUME_FROM_FIRST_OFFSET;
                case "CONSUME_FROM_TIMESTAMP", "5" -> StartRule.CONSUME_FROM_TIMESTAMP;
                default -> StartRule.CONSUME_FROM_LAST_OFFSET;
            };
            return new Group(
                    !consumeType.matches("CONSUME_ACTIVELY|0"),
                    consumer.text("messageModel").matches("(?i)BROADCASTING|0"),
                    startRule,
                    subscriptions);
        }

        public @Nullable Filter filterOf(String topic) {
            Subscription subscription = subscriptions.get(topic);
            return subscription == null ? null : subscription.filter;
        }

        public boolean startsAtEnd() {
            return startRule == StartRule.CONSUME_FROM_LAST_OFFSET;
        }

        /** Whether it subscribes to {@code %QUEUE%} topics, and to no others but its retry topic. */
        public boolean readsOnlyQueues() {
            return subscriptions.keySet().stream().anyMatch(Topics::isQueue)
                    && subscriptions.keySet().stream()
                            .allMatch(topic -> Topics.isQueue(topic) || GroupTopicNames.isRetry(topic));
        }
    }

    public static Heartbeat decode(Json body) {
        Map<String, Group> consumers = new HashMap<>();
        for (Json consumer : body.objects("consumerDataSet")) {
            String name = Topics.checkName(consumer.text("groupName"));
            Group group = Group.decode(consumer.text("consumeType"), consumer, consumer.objects("subscriptionDataSet"));
            // a client whose queues the broker assigns adds RocketMQ's topic for POP retries, which does not exist here
            for (String topic : List.copyOf(group.subscriptions.keySet()))
                group.subscriptions.remove(Topics.RETRY + name + "_" + topic);
            consumers.put(name, group);
        }
        List<String> producers = body.objects("producerDataSet").stream()
                .map(producer -> producer.text("groupName"))
                .filter(group -> !group.equals("CLIENT_INNER_PRODUCER"))
                .toList();
        return new Heartbeat(Names.checkClientId(body.text("clientID")), producers, consumers);
    }

    public static Filter filter(Json subscription, String expressionField) {
        return new Filter(
                subscription.text("expressionType").equals("SQL92") ? Filter.Type.SQL92 : Filter.Type.TAG,
                subscription.text(expressionField));
    }

    /** Returns a copy in which a group is replaced, or with null, removed. */
    public Heartbeat with(String name, @Nullable Group group) {
        Map<String, Group> groups = new HashMap<>(consumerGroups);
        if (group == null) groups.remove(name);
        else groups.put(name, group);
        return new Heartbeat(clientId, producerGroups, groups);
    }

    /** An estimate of the heap that it takes. */
    public long sizeBytes() {
        long size = 512L * (producerGroups.size() + consumerGroups.size());
        for (Group group : consumerGroups.values()) {
            for (Subscription each : group.subscriptions.values())
                size += 512 + 2L * each.filter.expression().length();
        }
        return size;
    }
}

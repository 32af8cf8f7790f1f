package org.larchmq.protocol.rocketmq.remoting;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.message.Names;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.Json;

/** What a client reports about itself at its start and every 30 s. The C++ client sends enums by their ordinals. */
@NullMarked
record Heartbeat(String clientId, List<String> producerGroups, Map<String, Group> consumerGroups) {
    static final Heartbeat NONE = new Heartbeat("", List.of(), Map.of());

    /**
     * @param start {@link GroupStart#NONE} for broadcasting
     * @param isPush false if the application polls
     * @param filters by topic
     */
    record Group(GroupStart start, boolean isPush, Map<String, Filter> filters) {}

    static Heartbeat decode(Json body) {
        Map<String, Group> consumers = new HashMap<>();
        for (Json consumer : body.objects("consumerDataSet")) {
            Map<String, Filter> filters = new HashMap<>();
            for (Json subscription : consumer.objects("subscriptionDataSet"))
                filters.put(Topics.checkName(subscription.text("topic")), filter(subscription, "subString"));
            consumers.put(
                    Topics.checkName(consumer.text("groupName")),
                    new Group(start(consumer), !consumer.text("consumeType").matches("CONSUME_ACTIVELY|0"), filters));
        }
        List<String> producers = body.objects("producerDataSet").stream()
                .map(producer -> producer.text("groupName"))
                .filter(group -> !group.equals("CLIENT_INNER_PRODUCER"))
                .toList();
        return new Heartbeat(Names.checkClientId(body.text("clientID")), producers, consumers);
    }

    private static GroupStart start(Json consumer) {
        if (consumer.text("messageModel").matches("(?i)BROADCASTING|0")) return GroupStart.NONE;
        return consumer.text("consumeFromWhere").matches("CONSUME_FROM_(FIRST_OFFSET|TIMESTAMP)|4|5")
                ? GroupStart.EARLIEST
                : GroupStart.AUTO;
    }

    static Filter filter(Json subscription, String expressionField) {
        return new Filter(
                subscription.text("expressionType").equals("SQL92") ? Filter.Type.SQL92 : Filter.Type.TAG,
                subscription.text(expressionField));
    }

    /** An estimate of the heap that it takes. */
    long sizeBytes() {
        long size = 512L * (producerGroups.size() + consumerGroups.size());
        for (Group group : consumerGroups.values()) {
            for (Filter filter : group.filters.values())
                size += 512 + 2L * filter.expression().length();
        }
        return size;
    }
}

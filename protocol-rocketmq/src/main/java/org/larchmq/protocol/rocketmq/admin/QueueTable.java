package org.larchmq.protocol.rocketmq.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.message.Json;

/** A map whose keys are message queues. RocketMQ writes such keys as objects, which is not valid JSON. */
@NullMarked
final class QueueTable {
    private final StringJoiner entries = new StringJoiner(",", "{", "}");
    private final String brokerName;

    QueueTable(String brokerName) {
        this.brokerName = brokerName;
    }

    void put(String topic, int queue, Object value) {
        entries.add(text(Map.of("brokerName", brokerName, "topic", topic, "queueId", queue)) + ":" + text(value));
    }

    Json.Raw toJson() {
        return new Json.Raw(entries.toString());
    }

    private static String text(Object value) {
        return new String(Json.encode(value), UTF_8);
    }
}

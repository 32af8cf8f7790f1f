package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.client.Heartbeat;
import org.larchmq.protocol.rocketmq.message.Json;

/** What a Java consumer reports when the broker asks. It stands in for a heartbeat, but has no client id. */
@NullMarked
record RunningInfo(Heartbeat.Group group, boolean isOrderly) {
    private static final String PROPERTIES = "\"properties\":{";

    /** Returns null unless the response describes the consumer fully. */
    static @Nullable RunningInfo decode(@Nullable Command response) {
        if (response == null || response.code() != ResponseCode.SUCCESS) return null;
        // The tables before the properties have objects as keys, which is not JSON.
        String text = UTF_8.decode(response.body().duplicate()).toString();
        int from = text.indexOf(PROPERTIES);
        if (from < 0) return null;
        try {
            Json info = Json.parse(UTF_8.encode("{" + text.substring(from)));
            Json properties = info.object("properties");
            if (properties.text("messageModel").isEmpty()) return null;
            String consumeType = properties.text("PROP_CONSUME_TYPE");
            return new RunningInfo(
                    Heartbeat.Group.decode(consumeType, properties, info.objects("subscriptionSet")),
                    Boolean.parseBoolean(properties.text("PROP_CONSUMEORDERLY")));
        } catch (ProtocolException unreadable) {
            return null; // the consumer waits for its heartbeat instead
        }
    }
}

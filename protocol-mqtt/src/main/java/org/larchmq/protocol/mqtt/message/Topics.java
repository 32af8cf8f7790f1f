package org.larchmq.protocol.mqtt.message;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.SlashSpelling;
import org.larchmq.protocol.message.Address;

/** Checks MQTT's topics, and maps them to destinations by {@link SlashSpelling}. */
@NullMarked
public final class Topics {
    /** Starts the response topics that stand for a queue or a temporary destination. */
    static final String SEND_PREFIX = "$send/";

    private static final Map<DestinationKind, String> PREFIXES = Map.of(
            DestinationKind.QUEUE, SEND_PREFIX + "queue/",
            DestinationKind.TEMPORARY_QUEUE, SEND_PREFIX + "temp-queue/",
            DestinationKind.TEMPORARY_TOPIC, SEND_PREFIX + "temp-topic/");

    private Topics() {}

    /** Returns where a publication goes. Throws INVALID_DESTINATION. */
    public static Address target(String topic) {
        Address address = addressOf(topic);
        if (address.name().startsWith("$"))
            throw refusal(topic, "begins with $, which is reserved for the broker; publish to another topic");
        return address;
    }

    /** Whether a Mosquitto bridge reports its state on this topic by default. No client can subscribe to it here. */
    public static boolean isBridgeState(String topic) {
        return topic.startsWith("$SYS/broker/connection/") && topic.endsWith("/state");
    }

    /** Whether no client may publish to this topic. */
    public static boolean isReserved(String topic) {
        return topic.startsWith("$") && !topic.startsWith(SEND_PREFIX);
    }

    /** Like {@link #target}, but accepts reserved topics. */
    public static Address addressOf(String topic) {
        if (topic.startsWith(SEND_PREFIX)) {
            for (var prefix : PREFIXES.entrySet()) {
                if (topic.startsWith(prefix.getValue()))
                    return new Address(
                            prefix.getKey(),
                            nameOf(topic.substring(prefix.getValue().length())));
            }
        }
        return Address.topic(nameOf(topic));
    }

    /** Returns the name of a topic in the broker. Throws INVALID_DESTINATION. */
    public static String nameOf(String topic) {
        if (hasWildcard(topic)) throw refusal(topic, "has + or #; wildcards are for subscribing");
        return patternOf(topic);
    }

    /** Translates a topic, or a filter with valid syntax. */
    static String patternOf(String filter) {
        if (!MqttStrings.isSafe(filter)) throw refusal(filter, "has a control character or a noncharacter; remove it");
        if (filter.startsWith(Names.RETRY_PREFIX) || filter.startsWith(Names.DEAD_LETTER_PREFIX))
            throw refusal(filter, "has a prefix that is reserved for consumer groups; use another topic");
        return Names.checkName(SlashSpelling.toName(filter));
    }

    public static String topicOf(String name) {
        return MqttStrings.escape(SlashSpelling.toTopic(name));
    }

    static String topicOf(Address address) {
        return PREFIXES.getOrDefault(address.kind(), "") + topicOf(address.name());
    }

    static boolean hasWildcard(String text) {
        return text.indexOf('+') >= 0 || text.indexOf('#') >= 0;
    }

    static ProtocolException refusal(String text, String problem) {
        return new ProtocolException(ErrorCode.INVALID_DESTINATION, MqttStrings.quote(text) + " " + problem);
    }
}

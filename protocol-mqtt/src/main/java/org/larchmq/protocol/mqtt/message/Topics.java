package org.larchmq.protocol.mqtt.message;

import java.util.HexFormat;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.Names;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Wildcards;
import org.larchmq.protocol.message.Address;

/**
 * Translates between MQTT's topics and the broker's names, level by level. Slashes and dots are swapped. What is a wildcard only on
 * the other side is percent-encoded: the levels {@code *} and {@code >} in a name, and the characters {@code +} and {@code #} in a
 * topic. A percent sign is encoded only where it would be taken for such an escape, so both sides can spell each other's names.
 */
@NullMarked
public final class Topics {
    /** Starts the response topics that stand for a queue or a temporary destination. */
    static final String SEND_PREFIX = "$send/";

    private static final Map<DestinationKind, String> PREFIXES = Map.of(
            DestinationKind.QUEUE, SEND_PREFIX + "queue/",
            DestinationKind.TEMPORARY_QUEUE, SEND_PREFIX + "temp-queue/",
            DestinationKind.TEMPORARY_TOPIC, SEND_PREFIX + "temp-topic/");

    /** A wildcard of the broker that is encoded any number of times. */
    private static final Pattern BROKER_WILDCARD = Pattern.compile("[*>]|%(?:25)*+2A|%(?:25)*+3E");

    private static final Pattern MQTT_WILDCARD = Pattern.compile("[+#]|%(?:25)*+2[B3]");
    /** A whole level {@code #} is a wildcard on both sides, so nothing may decode to it. */
    private static final Pattern ENCODED_TAIL = Pattern.compile("%(?:25)*+23");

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
        String name = swapSeparators(filter);
        return Names.checkName(isPlain(name) ? name : mapWords(name, Topics::wordOf));
    }

    public static String topicOf(String name) {
        return MqttStrings.escape(swapSeparators(isPlain(name) ? name : mapWords(name, Topics::levelOf)));
    }

    static String topicOf(Address address) {
        return PREFIXES.getOrDefault(address.kind(), "") + topicOf(address.name());
    }

    static boolean hasWildcard(String text) {
        return text.indexOf('+') >= 0 || text.indexOf('#') >= 0;
    }

    private static boolean isPlain(String text) {
        return !hasWildcard(text) && text.indexOf('%') < 0 && text.indexOf('*') < 0 && text.indexOf('>') < 0;
    }

    private static String swapSeparators(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] == '/') chars[i] = '.';
            else if (chars[i] == '.') chars[i] = '/';
        }
        return new String(chars);
    }

    private static String mapWords(String name, Function<String, String> mapping) {
        return Wildcards.words(name).stream().map(mapping).collect(Collectors.joining("."));
    }

    private static String wordOf(String level) {
        if (level.equals("+")) return Wildcards.ONE_WORD;
        if (ENCODED_TAIL.matcher(level).matches()) return level;
        if (BROKER_WILDCARD.matcher(level).matches()) return encodeFirst(level);
        return MQTT_WILDCARD.matcher(level).replaceAll(match -> decodeFirst(match.group()));
    }

    private static String levelOf(String word) {
        if (ENCODED_TAIL.matcher(word).matches()) return word;
        if (BROKER_WILDCARD.matcher(word).matches()) return decodeFirst(word);
        return MQTT_WILDCARD.matcher(word).replaceAll(match -> encodeFirst(match.group()));
    }

    private static String encodeFirst(String text) {
        return "%" + HexFormat.of().withUpperCase().toHexDigits((byte) text.charAt(0)) + text.substring(1);
    }

    private static String decodeFirst(String text) {
        return text.startsWith("%") ? (char) HexFormat.fromHexDigits(text, 1, 3) + text.substring(3) : text;
    }

    static ProtocolException refusal(String text, String problem) {
        return new ProtocolException(ErrorCode.INVALID_DESTINATION, MqttStrings.quote(text) + " " + problem);
    }
}

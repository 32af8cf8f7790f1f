package org.larchmq.message;

import java.nio.charset.StandardCharsets;

/** Checks the names of destinations, clients, subscriptions and users. */
public final class Names {
    /** The longest name of a destination, client, subscription or user, in encoded bytes. */
    public static final int MAX_NAME_BYTES = 1024;

    private static final String HALF_A_CHARACTER = "an unpaired surrogate, which cannot be encoded; leave it out";

    /** Followed by a consumer group's name, these name its retry topic and its dead-letter topic. */
    public static final String RETRY_PREFIX = "%RETRY%", DEAD_LETTER_PREFIX = "%DLQ%";

    /** Starts the name of each durable or shared subscription of MQTT. */
    public static final String MQTT_SUBSCRIPTION_PREFIX = "$larchmq.mqtt:";

    private Names() {}

    /**
     * Returns a client id that may be used. The empty one stands for none.
     *
     * @throws ProtocolException INVALID_CLIENT_ID
     */
    public static String checkClientId(String clientId) {
        if (!fits(clientId)) {
            throw new ProtocolException(
                    ErrorCode.INVALID_CLIENT_ID, "a client id is longer than " + MAX_NAME_BYTES + " encoded bytes");
        }
        int control = firstControl(clientId);
        if (control >= 0) {
            throw new ProtocolException(
                    ErrorCode.INVALID_CLIENT_ID, "a client id has a control character at " + control);
        }
        if (!isText(clientId)) {
            throw new ProtocolException(ErrorCode.INVALID_CLIENT_ID, "a client id has " + HALF_A_CHARACTER);
        }
        return clientId;
    }

    private static boolean fits(String name) {
        return name.length() <= MAX_NAME_BYTES && name.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES;
    }

    private static int firstControl(String name) {
        for (int i = 0; i < name.length(); i++) if (Character.isISOControl(name.charAt(i))) return i;
        return -1;
    }

    /** Returns a destination name that may be used. @throws ProtocolException INVALID_DESTINATION */
    public static String checkName(String name) {
        if (name.isEmpty()) throw new ProtocolException(ErrorCode.INVALID_DESTINATION, "a destination name is empty");
        if (!fits(name)) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    "a destination name is longer than " + MAX_NAME_BYTES + " encoded bytes");
        }
        int control = firstControl(name);
        if (control >= 0) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION, "a destination name has a control character at " + control);
        }
        if (!isText(name)) {
            throw new ProtocolException(ErrorCode.INVALID_DESTINATION, "a destination name has " + HALF_A_CHARACTER);
        }
        return name;
    }

    /**
     * Removes one leading {@code queue://} or {@code topic://}. A destination whose own name starts with such a prefix is
     * addressed as, for example, {@code queue://queue://orders}.
     *
     * @throws ProtocolException INVALID_DESTINATION if the prefix names the other kind of destination
     */
    public static String withoutPrefix(String name, boolean isTopic) {
        String kind = isTopic ? "topic" : "queue";
        String prefix = isTopic ? "topic://" : "queue://";
        if (name.startsWith(isTopic ? "queue://" : "topic://")) {
            throw new ProtocolException(
                    ErrorCode.INVALID_DESTINATION,
                    ("'%1$s' is not a %2$s; open it as a %3$s. If you mean a %2$s, remove the prefix,"
                                    + " or write '%4$s' for one with exactly this name")
                            .formatted(
                                    name,
                                    kind,
                                    isTopic ? "queue" : "topic (in Spring, with @TopicListener)",
                                    prefix + name));
        }
        return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
    }

    /** Whether a name can be encoded. A Java string can have unpaired surrogates, which are no characters. */
    public static boolean isText(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!Character.isSurrogate(c)) continue;
            boolean isPair = i + 1 < name.length() && Character.isSurrogatePair(c, name.charAt(i + 1));
            if (!isPair) return false;
            i++;
        }
        return true;
    }
}

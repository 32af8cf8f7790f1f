package org.larchmq.server.config;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.protocol.mqtt.MqttSettings;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.retained.RetainedLimits;
import org.larchmq.protocol.mqtt.session.SessionPolicy;

/** The broker-wide limits of MQTT. */
@NullMarked
final class MqttKeys {
    private static final SettingKey MAX_PACKET = new SettingKey(
            "mqtt.maxPacket",
            SettingType.SIZE,
            "",
            "4MiB",
            "Largest packet from an MQTT client, from 1KiB to 256MiB. CONNECT is also limited to 96KiB.");
    private static final SettingKey MAX_SESSIONS = new SettingKey(
            "mqtt.maxSessions",
            SettingType.WHOLE_NUMBER,
            "",
            "100000",
            "Most MQTT sessions that outlive their connections; a client that asks for another one is refused.");
    private static final SettingKey MAX_RETAINED = new SettingKey(
            "mqtt.maxRetained",
            SettingType.WHOLE_NUMBER,
            "",
            "100000",
            "Most retained MQTT messages; a publication that would add another one is refused.");
    private static final SettingKey MAX_RETAINED_SIZE = new SettingKey(
            "mqtt.maxRetainedSize", SettingType.SIZE, "", "64MiB", "Maximum total size of the retained MQTT messages.");
    private static final SettingKey WILL_GRACE = new SettingKey(
            "mqtt.willGrace",
            SettingType.DURATION,
            "",
            "30s",
            "How long MQTT clients have to return after a restart or failover, before their wills are published.");

    private static final SettingKey MAX_QUEUED = new SettingKey(
            DestinationSettings.MQTT_MAX_QUEUED.name(),
            SettingType.TEXT,
            "",
            DestinationSettings.MQTT_MAX_QUEUED.defaultText(),
            DestinationSettings.MQTT_MAX_QUEUED.meaning());

    private static final SettingKey MAX_FILTERS = new SettingKey(
            "mqtt.maxFilters",
            SettingType.WHOLE_NUMBER,
            "",
            "5000",
            "Most topic filters of one MQTT session. Each also counts towards limits.maxConsumersPerConnection.");
    private static final SettingKey SESSION_EXPIRY = new SettingKey(
            "mqtt.sessionExpiry",
            SettingType.TEXT,
            "",
            "none",
            "How long an absent client keeps an MQTT session that has no expiry of its own, as in MQTT 3.1.1. The session is then deleted with its messages. A duration such as 30d, or none.");
    private static final SettingKey DROP_FORBIDDEN = new SettingKey(
            "mqtt.dropForbidden",
            SettingType.SWITCH,
            "",
            "false",
            "Acknowledge and drop a forbidden MQTT publication or will, where a refusal would close the connection. Drops are counted and audited.");
    private static final SettingKey MERGE_OVERLAPPING = new SettingKey(
            "mqtt.mergeOverlapping",
            SettingType.SWITCH,
            "",
            "false",
            "Send an MQTT client one copy of a message that matches several of its filters. Shared"
                    + " subscriptions get their own, each new filter gets its retained messages, and filters with"
                    + " different limits can cause repeats.");

    static final List<SettingKey> ALL = List.of(
            MAX_PACKET,
            MAX_QUEUED,
            MAX_SESSIONS,
            MAX_RETAINED,
            MAX_RETAINED_SIZE,
            WILL_GRACE,
            MAX_FILTERS,
            SESSION_EXPIRY,
            DROP_FORBIDDEN,
            MERGE_OVERLAPPING);

    private MqttKeys() {}

    /** @throws IllegalArgumentException with a text that starts with the name of the wrong setting */
    static MqttSettings read(Function<SettingKey, Object> values) {
        return MqttSettings.DEFAULT
                .withMaxPacketBytes((int) Math.min(Integer.MAX_VALUE, (Long) values.apply(MAX_PACKET)))
                .withMaxSessions((int) atMost("10000000", MAX_SESSIONS, values))
                .withRetained(new RetainedLimits(
                        (int) atMost("10000000", MAX_RETAINED, values), atMost("64GiB", MAX_RETAINED_SIZE, values)))
                .withWillGraceMillis(atMost("1d", WILL_GRACE, values))
                .withPolicy(new SessionPolicy(
                        (int) atMost("20000", MAX_FILTERS, values),
                        expirySeconds((String) values.apply(SESSION_EXPIRY)),
                        (Boolean) values.apply(DROP_FORBIDDEN),
                        (Boolean) values.apply(MERGE_OVERLAPPING)));
    }

    private static long expirySeconds(String text) {
        if (text.equalsIgnoreCase("none")) return Packet.NEVER;
        try {
            return ((Long) SettingType.DURATION.parse(text) + 999) / 1000;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(SESSION_EXPIRY.name() + " must be none, or a duration such as 30d", e);
        }
    }

    private static long atMost(String maximum, SettingKey key, Function<SettingKey, Object> values) {
        long value = (Long) values.apply(key);
        if (value < 0 || value > (Long) key.type().parse(maximum))
            throw new IllegalArgumentException(key.name() + " must be from 0 to " + maximum);
        return value;
    }
}

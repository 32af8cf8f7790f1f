package org.larchmq.protocol.mqtt;

import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.mqtt.retained.RetainedLimits;
import org.larchmq.protocol.mqtt.session.SessionPolicy;

/**
 * The limits of MQTT.
 *
 * @param maxPacketBytes the largest packet that a client may send
 * @param maxSessions how many sessions may outlive their connections
 * @param willGraceMillis how long clients have to return after a restart or failover, before their wills are published
 */
@NullMarked
public record MqttSettings(
        int maxPacketBytes, int maxSessions, long willGraceMillis, RetainedLimits retained, SessionPolicy policy) {
    public static final int MIN_PACKET_BYTES = 1024;
    public static final int MAX_PACKET_BYTES = 256 << 20;
    public static final MqttSettings DEFAULT = new MqttSettings(4 << 20, 100_000, 30_000, RetainedLimits.DEFAULT);

    public MqttSettings {
        if (maxPacketBytes < MIN_PACKET_BYTES || maxPacketBytes > MAX_PACKET_BYTES)
            throw new IllegalArgumentException("mqtt.maxPacket must be from 1KiB to 256MiB");
        if (maxSessions < 0) throw new IllegalArgumentException("mqtt.maxSessions must not be negative");
        if (willGraceMillis < 0) throw new IllegalArgumentException("mqtt.willGrace must not be negative");
    }

    public MqttSettings(int maxPacketBytes, int maxSessions, long willGraceMillis, RetainedLimits retained) {
        this(maxPacketBytes, maxSessions, willGraceMillis, retained, SessionPolicy.DEFAULT);
    }

    public MqttSettings withPolicy(SessionPolicy changed) {
        return new MqttSettings(maxPacketBytes, maxSessions, willGraceMillis, retained, changed);
    }

    public MqttSettings withMaxPacketBytes(int bytes) {
        return new MqttSettings(bytes, maxSessions, willGraceMillis, retained, policy);
    }

    public MqttSettings withMaxSessions(int count) {
        return new MqttSettings(maxPacketBytes, count, willGraceMillis, retained, policy);
    }

    public MqttSettings withWillGraceMillis(long millis) {
        return new MqttSettings(maxPacketBytes, maxSessions, millis, retained, policy);
    }

    public MqttSettings withRetained(RetainedLimits limits) {
        return new MqttSettings(maxPacketBytes, maxSessions, willGraceMillis, limits, policy);
    }
}

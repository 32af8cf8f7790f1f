package org.larchmq.protocol.mqtt.packet;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.mqtt.message.Publication;

/** A valid packet from a client. Absent properties have their defaults. */
@NullMarked
public sealed interface Packet {
    /** The expiry interval of a session that does not expire. */
    long NEVER = 0xFFFF_FFFFL;
    /** The size of the largest packet that MQTT can encode. */
    int MAX_BYTES = (1 << 28) + 4;

    /** @param sessionExpirySeconds in MQTT 3.1.1, 0 for a clean session and otherwise {@link #NEVER} */
    @SuppressWarnings("ArrayRecordComponent")
    record Connect(
            Version version,
            String clientId,
            boolean cleanStart,
            int keepAliveSeconds,
            @Nullable String user,
            byte @Nullable [] password,
            @Nullable Publication will,
            long willDelaySeconds,
            long sessionExpirySeconds,
            int receiveMaximum,
            int maxPacketBytes,
            boolean wantsProblems)
            implements Packet {
        public boolean isV5() {
            return version == Version.V5;
        }
    }

    /** @param packetId 0 for QoS 0 */
    record Publish(Publication publication, int packetId, boolean isDuplicate) implements Packet {}

    /** PUBACK, PUBREC, PUBREL or PUBCOMP. */
    record Ack(PacketType type, int packetId, int reason) implements Packet {
        public boolean isFailure() {
            return reason >= ReasonCode.UNSPECIFIED_ERROR.number();
        }
    }

    /** @param subscriptionId 0 for none */
    record Subscribe(int packetId, int subscriptionId, List<Filter> filters) implements Packet {}

    /** @param retainHandling when to send retained messages: 0 always, 1 for a new subscription, 2 never */
    record Filter(String text, int qos, boolean noLocal, boolean retainAsPublished, int retainHandling) {}

    record Unsubscribe(int packetId, List<String> filters) implements Packet {}

    record Ping() implements Packet {}

    /** @param sessionExpirySeconds -1 if it stays as it is */
    record Disconnect(int reason, long sessionExpirySeconds) implements Packet {
        public boolean keepsWill() {
            return reason != 0;
        }
    }
}

package org.larchmq.protocol.mqtt.packet;

import static io.netty.handler.codec.mqtt.MqttProperties.ASSIGNED_CLIENT_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.CONTENT_TYPE;
import static io.netty.handler.codec.mqtt.MqttProperties.CORRELATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.MAXIMUM_PACKET_SIZE;
import static io.netty.handler.codec.mqtt.MqttProperties.PAYLOAD_FORMAT_INDICATOR;
import static io.netty.handler.codec.mqtt.MqttProperties.PUBLICATION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.REASON_STRING;
import static io.netty.handler.codec.mqtt.MqttProperties.RECEIVE_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.RESPONSE_TOPIC;
import static io.netty.handler.codec.mqtt.MqttProperties.SERVER_KEEP_ALIVE;
import static io.netty.handler.codec.mqtt.MqttProperties.SESSION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.SUBSCRIPTION_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.TOPIC_ALIAS_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.USER_PROPERTY;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.Trail;
import org.larchmq.protocol.mqtt.message.MqttStrings;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.message.PublishProperties;

/**
 * Encodes the broker's packets for one client. A packet is its type and flags (1 byte), the length of the rest (a variable integer),
 * its fields, in MQTT 5 its properties after their length, and its payload.
 */
@NullMarked
final class PacketEncoder {
    private static final int MAX_REASON_CHARS = 1000;
    /** A string with its identifier and length. */
    private static final int MAX_FIELD_BYTES = 3 + 0xFFFF;
    /** The topic, content type, response topic and correlation data, and one more for all numbers. */
    private static final int MOST_OTHER_FIELDS = 5;

    private final PacketDecoder client;

    PacketEncoder(PacketDecoder client) {
        this.client = client;
    }

    ByteBuffer connAck(ConnAck ack) {
        ByteWriter properties = new ByteWriter(32);
        properties.putByte(RECEIVE_MAXIMUM).putShort(ack.receiveMaximum());
        properties.putByte(MAXIMUM_PACKET_SIZE).putInt(Math.min(client.maxPacketBytes(), ack.maxMessageBytes()));
        if (ack.keepAliveSeconds() >= 0) properties.putByte(SERVER_KEEP_ALIVE).putShort(ack.keepAliveSeconds());
        if (ack.sessionExpirySeconds() >= 0)
            properties.putByte(SESSION_EXPIRY_INTERVAL).putInt((int) ack.sessionExpirySeconds());
        putText(properties, ASSIGNED_CLIENT_IDENTIFIER, ack.assignedClientId());
        properties.putByte(TOPIC_ALIAS_MAXIMUM).putShort(PacketDecoder.MAX_TOPIC_ALIAS);
        ByteWriter fields = new ByteWriter(2)
                .putByte(ack.sessionPresent() && client.version() != Version.V3_1 ? 1 : 0)
                .putByte(0);
        return head(PacketType.CONNACK.firstByte(), fields, properties, 0).toByteBuffer();
    }

    /** Returns a CONNACK or DISCONNECT; null if the client's version is not known yet, or has no way to say it. */
    @Nullable
    ByteBuffer refusal(PacketType type, ReasonCode reason, String why) {
        if (client.version() == null) return null;
        if (!client.isV5() && (type == PacketType.DISCONNECT || reason.returnCode() == 0)) return null;
        ByteWriter fields = new ByteWriter(2);
        if (type == PacketType.CONNACK) fields.putByte(0);
        fields.putByte(client.isV5() ? reason.within(type).number() : reason.returnCode());
        return explained(type, fields, why, 0).toByteBuffer();
    }

    ByteBuffer ack(PacketType type, int packetId, ReasonCode reason, @Nullable String why) {
        if (client.isV5() && reason != ReasonCode.SUCCESS) {
            ByteWriter fields = new ByteWriter(3)
                    .putShort(packetId)
                    .putByte(reason.within(type).number());
            return explained(type, fields, client.wantsProblems() ? why : null, 0)
                    .toByteBuffer();
        }
        if (reason.isFailure() && (type == PacketType.PUBACK || type == PacketType.PUBREC))
            throw new IllegalArgumentException("in MQTT 3.1.1, " + type + " would confirm a refused message: " + why);
        return ByteBuffer.allocate(4)
                .put((byte) type.firstByte())
                .put((byte) 2)
                .putShort((short) packetId)
                .flip();
    }

    /** Returns a SUBACK or UNSUBACK. */
    ByteBuffer results(PacketType type, int packetId, List<ReasonCode> reasons, @Nullable String why) {
        List<ReasonCode> listed = client.isV5() || type == PacketType.SUBACK ? reasons : List.of();
        ByteWriter out = explained(
                type, new ByteWriter(2).putShort(packetId), client.wantsProblems() ? why : null, listed.size());
        for (ReasonCode reason : listed) {
            int number = reason.within(type).number();
            out.putByte(client.isV5() ? number : Math.min(number, ReasonCode.UNSPECIFIED_ERROR.number()));
        }
        return out.toByteBuffer();
    }

    ByteBuffer pingResp() {
        return ByteBuffer.allocate(2).put(0, (byte) PacketType.PINGRESP.firstByte());
    }

    /** Returns a PUBLISH up to its payload. */
    ByteBuffer publishHead(OutboundMessage message, Envelope envelope) {
        ByteWriter fields = new ByteWriter(message.topic().length() + 4).putShortString(message.topic());
        if (envelope.qos() > 0) fields.putShort(envelope.packetId());
        ByteWriter properties = new ByteWriter(16);
        if (client.isV5()) putProperties(properties, message.properties());
        for (int id : envelope.subscriptionIds()) putVariable(properties.putByte(SUBSCRIPTION_IDENTIFIER), id);
        int flags = (envelope.isDuplicate() && envelope.qos() > 0 ? 8 : 0)
                | (envelope.qos() << 1)
                | (envelope.retain() ? 1 : 0);
        return head(PacketType.PUBLISH.firstByte() | flags, fields, properties, message.payloadBytes())
                .toByteBuffer();
    }

    /** Only a message near the limit is encoded to tell. */
    boolean fits(OutboundMessage message, Envelope envelope) {
        int userProperties = client.isV5() ? message.properties().user().size() : 0;
        long mostHeadBytes = (MOST_OTHER_FIELDS + 2L * userProperties) * MAX_FIELD_BYTES;
        return fits(mostHeadBytes + message.payloadBytes())
                || fits(publishHead(message, envelope).remaining() + message.payloadBytes());
    }

    boolean fits(long packetBytes) {
        return packetBytes <= client.clientMaxPacketBytes();
    }

    private static void putProperties(ByteWriter out, PublishProperties properties) {
        if (properties.isText()) out.putByte(PAYLOAD_FORMAT_INDICATOR).putByte(1);
        if (properties.expirySeconds() >= 0)
            out.putByte(PUBLICATION_EXPIRY_INTERVAL).putInt((int) properties.expirySeconds());
        putText(out, CONTENT_TYPE, properties.contentType());
        putText(out, RESPONSE_TOPIC, properties.responseTopic());
        byte[] data = properties.correlationBytes();
        if (data != null) out.putByte(CORRELATION_DATA).putShort(data.length).putBytes(data);
        for (var user : properties.user())
            out.putByte(USER_PROPERTY).putShortString(user.name()).putShortString(user.value());
    }

    /** Adds the reason string, unless the packet would then be too large for the client. */
    private ByteWriter explained(PacketType type, ByteWriter fields, @Nullable String why, int payloadBytes) {
        ByteWriter properties = new ByteWriter(16);
        if (why != null) putText(properties, REASON_STRING, MqttStrings.escape(Trail.cut(why, MAX_REASON_CHARS)));
        ByteWriter head = head(type.firstByte(), fields, properties, payloadBytes);
        return why == null || fits((long) head.size() + payloadBytes)
                ? head
                : explained(type, fields, null, payloadBytes);
    }

    private ByteWriter head(int firstByte, ByteWriter fields, ByteWriter properties, long payloadBytes) {
        int bytes = fields.size() + (client.isV5() ? variableBytes(properties.size()) + properties.size() : 0);
        ByteWriter out = new ByteWriter(5 + bytes).putByte(firstByte);
        putVariable(out, bytes + payloadBytes).putBytes(fields.array(), 0, fields.size());
        if (client.isV5()) putVariable(out, properties.size()).putBytes(properties.array(), 0, properties.size());
        return out;
    }

    private static void putText(ByteWriter out, int property, @Nullable String text) {
        if (text != null) out.putByte(property).putShortString(text);
    }

    private static int variableBytes(int value) {
        return value < 0x80 ? 1 : 1 + variableBytes(value >> 7);
    }

    private static ByteWriter putVariable(ByteWriter out, long value) {
        long rest = value;
        for (; rest >= 0x80; rest >>= 7) out.putByte((int) (rest & 0x7F) | 0x80);
        return out.putByte((int) rest);
    }
}

package org.larchmq.protocol.mqtt.packet;

import static io.netty.handler.codec.mqtt.MqttProperties.CONTENT_TYPE;
import static io.netty.handler.codec.mqtt.MqttProperties.CORRELATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.MAXIMUM_PACKET_SIZE;
import static io.netty.handler.codec.mqtt.MqttProperties.PAYLOAD_FORMAT_INDICATOR;
import static io.netty.handler.codec.mqtt.MqttProperties.PUBLICATION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.RECEIVE_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.REQUEST_PROBLEM_INFORMATION;
import static io.netty.handler.codec.mqtt.MqttProperties.RESPONSE_TOPIC;
import static io.netty.handler.codec.mqtt.MqttProperties.SESSION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.SUBSCRIPTION_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.TOPIC_ALIAS;
import static io.netty.handler.codec.mqtt.MqttProperties.USER_PROPERTY;
import static io.netty.handler.codec.mqtt.MqttProperties.WILL_DELAY_INTERVAL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.Names;
import org.larchmq.protocol.connection.ProtocolHandler;
import org.larchmq.protocol.mqtt.message.Publication;
import org.larchmq.protocol.mqtt.message.PublishProperties;
import org.larchmq.protocol.mqtt.message.TopicFilter;

/** Cuts and decodes the packets of one client. It must not be used after {@link #decode} has thrown. */
@NullMarked
public final class PacketDecoder {
    /** Has room for the largest will payload and a token. */
    static final int MAX_BYTES_BEFORE_LOGIN = 96 << 10;

    static final int MAX_TOPIC_ALIAS = 16;

    private static final String NAME = "MQTT";
    private static final String NAME_IN_3_1 = "MQIsdp";
    private static final Packet PING = new Packet.Ping();

    /** Not the socket's pipeline, which Netty dismantles at a close while packets may still be waiting. It holds no buffer between packets. */
    private final EmbeddedChannel netty = new EmbeddedChannel(new MqttDecoder(Packet.MAX_BYTES, 0xFFFF, false));

    private final Map<Long, String> topicsByAlias = new HashMap<>(0);
    private final int maxPacketBytes;
    private final int maxFilters;
    private int limitBytes;
    private int clientMaxPacketBytes = Packet.MAX_BYTES;
    private boolean wantsProblems = true;
    private boolean hasConnected;
    private @Nullable Version version;
    /** A Mosquitto bridge before MQTT 5 implies No Local and Retain As Published. */
    private boolean isBridge;

    public PacketDecoder(int maxPacketBytes) {
        this(maxPacketBytes, PacketCheck.MAX_FILTERS);
    }

    public PacketDecoder(int maxPacketBytes, int maxFilters) {
        this.maxFilters = maxFilters;
        this.maxPacketBytes = maxPacketBytes;
        limitBytes = Math.min(maxPacketBytes, MAX_BYTES_BEFORE_LOGIN);
    }

    /** Allows packets of the full size. */
    public void loggedIn() {
        limitBytes = maxPacketBytes;
    }

    /** Known from the first bytes of CONNECT, even if the rest is refused. */
    public boolean isV5() {
        return version == Version.V5;
    }

    /** Null until the first bytes of CONNECT are read. */
    @Nullable
    Version version() {
        return version;
    }

    int maxPacketBytes() {
        return maxPacketBytes;
    }

    int clientMaxPacketBytes() {
        return clientMaxPacketBytes;
    }

    boolean wantsProblems() {
        return wantsProblems;
    }

    /** See {@link ProtocolHandler#frameBytes}. */
    public int frameBytes(ByteBuf in) {
        if (!in.isReadable()) return 0;
        int from = in.readerIndex();
        PacketType type = PacketType.of(in.getUnsignedByte(from));
        if (hasConnected == (type == PacketType.CONNECT))
            throw new MqttException(
                    ReasonCode.PROTOCOL_ERROR, "CONNECT must be the first packet, and be sent only once");
        int remaining = 0;
        for (int i = 1; i <= 4; i++) {
            if (i == in.readableBytes()) return 0;
            int digit = in.getByte(from + i);
            remaining |= (digit & 0x7F) << (7 * (i - 1));
            if (digit < 0) continue;
            return hasConnected || readVersion(in, from + i + 1, remaining) ? checkSize(type, 1 + i + remaining) : 0;
        }
        throw new MqttException(ReasonCode.MALFORMED_PACKET, type + " has a length of more than four bytes");
    }

    /** Whether the next packet, which has this size, is a SUBSCRIBE and another whole one follows it. */
    public boolean hasTwoSubscribes(ByteBuf in, int firstBytes) {
        int subscribe = PacketType.SUBSCRIBE.firstByte();
        if (in.readableBytes() <= firstBytes
                || in.getUnsignedByte(in.readerIndex()) != subscribe
                || in.getUnsignedByte(in.readerIndex() + firstBytes) != subscribe) return false;
        ByteBuf rest = in.duplicate().skipBytes(firstBytes);
        try {
            int bytes = frameBytes(rest);
            return bytes > 0 && rest.isReadable(bytes);
        } catch (MqttException refusedInItsTurn) {
            return false;
        }
    }

    private boolean readVersion(ByteBuf in, int at, int remaining) {
        int arrived = in.writerIndex() - at;
        String name = arrived >= 2 && in.getShort(at) == NAME_IN_3_1.length() ? NAME_IN_3_1 : NAME;
        int nameBytes = 2 + name.length();
        if (remaining <= nameBytes)
            throw new MqttException(ReasonCode.MALFORMED_PACKET, "CONNECT has no protocol version");
        if (arrived <= nameBytes) return false;
        if (in.getShort(at) != name.length()
                || !in.toString(at + 2, name.length(), UTF_8).equals(name))
            throw new MqttException(ReasonCode.MALFORMED_PACKET, "CONNECT does not have the protocol name MQTT");
        int level = in.getUnsignedByte(at + nameBytes);
        isBridge = (level & Dialects.BRIDGE) != 0;
        version = name.equals(NAME_IN_3_1) ? Version.V3_1 : level == 5 ? Version.V5 : Version.V3_1_1;
        if (isV5() || (level & ~Dialects.BRIDGE) == (version == Version.V3_1 ? 3 : 4)) return true;
        throw new MqttException(
                ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
                name + " protocol level " + level + " is not supported; set the client to MQTT 3.1, 3.1.1 or 5");
    }

    private int checkSize(PacketType type, int bytes) {
        if (bytes <= limitBytes) return bytes;
        throw new MqttException(
                ReasonCode.PACKET_TOO_LARGE,
                type + " has " + bytes + " bytes, and at most " + limitBytes + " are allowed"
                        + (limitBytes < maxPacketBytes
                                ? " before the login; send less"
                                : "; send less, or raise mqtt.maxPacket"));
    }

    /** Decodes a frame that {@link #frameBytes} has measured, and may change its bytes. The result does not refer to the frame. */
    public Packet decode(ByteBuf frame) {
        if (isBridge && !hasConnected) Dialects.clearBridgeBit(frame);
        if (version == Version.V3_1) Dialects.clearUnusedFlags(frame);
        PacketType type = new PacketCheck(frame, requireNonNull(version), maxFilters).run();
        netty.pipeline().fireChannelRead(frame.retain());
        MqttMessage message = netty.readInbound();
        if (message == null || message.decoderResult().isFailure()) {
            netty.finishAndReleaseAll();
            throw new MqttException(ReasonCode.MALFORMED_PACKET, type + " cannot be decoded");
        }
        return switch (type) {
            case CONNECT -> connect((MqttConnectMessage) message);
            case PUBLISH -> publish((MqttPublishMessage) message);
            case SUBSCRIBE -> subscribe((MqttSubscribeMessage) message);
            case UNSUBSCRIBE -> unsubscribe((MqttUnsubscribeMessage) message);
            case PINGREQ -> PING;
            case DISCONNECT -> {
                var header = (MqttReasonCodeAndPropertiesVariableHeader) message.variableHeader();
                yield new Packet.Disconnect(
                        header.reasonCode() & 0xFF, number(header.properties(), SESSION_EXPIRY_INTERVAL, -1));
            }
            default -> {
                var header = (MqttPubReplyMessageVariableHeader) message.variableHeader();
                yield new Packet.Ack(type, header.messageId(), header.reasonCode() & 0xFF);
            }
        };
    }

    private Packet connect(MqttConnectMessage message) {
        var header = message.variableHeader();
        var payload = message.payload();
        MqttProperties properties = header.properties();
        hasConnected = true;
        clientMaxPacketBytes =
                (int) Math.min(Packet.MAX_BYTES, number(properties, MAXIMUM_PACKET_SIZE, Packet.MAX_BYTES));
        wantsProblems = number(properties, REQUEST_PROBLEM_INFORMATION, 1) == 1;
        Publication will = header.isWillFlag()
                ? publication(
                        payload.willTopic(),
                        payload.willMessageInBytes(),
                        header.willQos(),
                        header.isWillRetain(),
                        payload.willProperties())
                : null;
        return new Packet.Connect(
                requireNonNull(version),
                payload.clientIdentifier(),
                header.isCleanSession(),
                header.keepAliveTimeSeconds(),
                payload.userName(),
                payload.passwordInBytes(),
                will,
                number(payload.willProperties(), WILL_DELAY_INTERVAL, 0),
                number(properties, SESSION_EXPIRY_INTERVAL, isV5() || header.isCleanSession() ? 0 : Packet.NEVER),
                (int) number(properties, RECEIVE_MAXIMUM, 0xFFFF),
                clientMaxPacketBytes,
                wantsProblems);
    }

    private Packet publish(MqttPublishMessage message) {
        try {
            var flags = message.fixedHeader();
            var header = message.variableHeader();
            long alias = number(header.properties(), TOPIC_ALIAS, -1);
            String topic = alias < 0 ? header.topicName() : resolve(alias, header.topicName());
            byte[] payload = ByteBufUtil.getBytes(message.payload());
            return new Packet.Publish(
                    publication(topic, payload, flags.qosLevel().value(), flags.isRetain(), header.properties()),
                    Math.max(0, header.packetId()),
                    flags.isDup());
        } finally {
            message.release();
        }
    }

    private String resolve(long alias, String topic) {
        if (alias == 0 || alias > MAX_TOPIC_ALIAS)
            throw new MqttException(
                    ReasonCode.TOPIC_ALIAS_INVALID,
                    "PUBLISH has topic alias " + alias + "; use 1 to " + MAX_TOPIC_ALIAS);
        if (topic.length() > Names.MAX_NAME_BYTES)
            throw new MqttException(
                    ReasonCode.TOPIC_NAME_INVALID,
                    "PUBLISH has a topic of more than " + Names.MAX_NAME_BYTES + " bytes");
        if (!topic.isEmpty()) topicsByAlias.put(alias, topic);
        String known = topicsByAlias.get(alias);
        if (known != null) return known;
        throw new MqttException(
                ReasonCode.PROTOCOL_ERROR,
                "topic alias " + alias + " is not set on this connection; send it with a topic first");
    }

    private static Publication publication(String topic, byte[] payload, int qos, boolean retain, MqttProperties all) {
        List<PublishProperties.User> user = new ArrayList<>(0);
        for (var property : all.getProperties(USER_PROPERTY)) {
            var pair = (MqttProperties.StringPair) property.value();
            user.add(new PublishProperties.User(pair.key, pair.value));
        }
        var properties = new PublishProperties(
                number(all, PAYLOAD_FORMAT_INDICATOR, 0) == 1,
                number(all, PUBLICATION_EXPIRY_INTERVAL, -1),
                (String) value(all, CONTENT_TYPE),
                (String) value(all, RESPONSE_TOPIC),
                value(all, CORRELATION_DATA) instanceof byte[] data ? ByteBuffer.wrap(data) : null,
                user);
        return new Publication(topic, ByteBuffer.wrap(payload), qos, retain, properties, "", 0);
    }

    private Packet subscribe(MqttSubscribeMessage message) {
        var header = message.idAndPropertiesVariableHeader();
        List<Packet.Filter> filters = new ArrayList<>();
        for (var each : message.payload().topicSubscriptions()) {
            var option = each.option();
            filters.add(new Packet.Filter(
                    each.topicFilter(),
                    option.qos().value(),
                    option.isNoLocal() || (isBridge && !each.topicFilter().startsWith(TopicFilter.SHARED_PREFIX)),
                    option.isRetainAsPublished() || isBridge,
                    option.retainHandling().value()));
        }
        return new Packet.Subscribe(
                header.messageId(), (int) number(header.properties(), SUBSCRIPTION_IDENTIFIER, 0), filters);
    }

    private static Packet unsubscribe(MqttUnsubscribeMessage message) {
        return new Packet.Unsubscribe(
                message.variableHeader().messageId(), message.payload().topics());
    }

    private static long number(MqttProperties properties, int id, long absent) {
        return value(properties, id) instanceof Integer number ? Integer.toUnsignedLong(number) : absent;
    }

    private static @Nullable Object value(MqttProperties properties, int id) {
        var property = properties.getProperty(id);
        return property == null ? null : property.value();
    }
}

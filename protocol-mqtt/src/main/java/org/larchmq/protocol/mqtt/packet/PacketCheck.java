package org.larchmq.protocol.mqtt.packet;

import static io.netty.handler.codec.mqtt.MqttProperties.AUTHENTICATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.AUTHENTICATION_METHOD;
import static io.netty.handler.codec.mqtt.MqttProperties.CONTENT_TYPE;
import static io.netty.handler.codec.mqtt.MqttProperties.CORRELATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.MAXIMUM_PACKET_SIZE;
import static io.netty.handler.codec.mqtt.MqttProperties.PAYLOAD_FORMAT_INDICATOR;
import static io.netty.handler.codec.mqtt.MqttProperties.PUBLICATION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.REASON_STRING;
import static io.netty.handler.codec.mqtt.MqttProperties.RECEIVE_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.REQUEST_PROBLEM_INFORMATION;
import static io.netty.handler.codec.mqtt.MqttProperties.REQUEST_RESPONSE_INFORMATION;
import static io.netty.handler.codec.mqtt.MqttProperties.RESPONSE_TOPIC;
import static io.netty.handler.codec.mqtt.MqttProperties.SERVER_REFERENCE;
import static io.netty.handler.codec.mqtt.MqttProperties.SESSION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.SUBSCRIPTION_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.TOPIC_ALIAS;
import static io.netty.handler.codec.mqtt.MqttProperties.TOPIC_ALIAS_MAXIMUM;
import static io.netty.handler.codec.mqtt.MqttProperties.USER_PROPERTY;
import static io.netty.handler.codec.mqtt.MqttProperties.WILL_DELAY_INTERVAL;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Names;
import org.larchmq.protocol.mqtt.message.TopicFilter;

/**
 * Checks a whole packet against the specification before Netty decodes it. Netty overlooks repeated properties and trailing bytes,
 * bounds no counts, and gives no reason codes. Errors quote nothing, because a misplaced field may be a password.
 */
@NullMarked
final class PacketCheck {
    /** A packet may have this many filters, or as many as a session if that is more. */
    static final int MAX_FILTERS = 1024;

    static final int MAX_USER_PROPERTIES = 1024;

    private static final long OF_MESSAGE =
            bits(PAYLOAD_FORMAT_INDICATOR, PUBLICATION_EXPIRY_INTERVAL, CONTENT_TYPE, RESPONSE_TOPIC, CORRELATION_DATA);
    private static final long OF_CONNECT = bits(
            SESSION_EXPIRY_INTERVAL,
            RECEIVE_MAXIMUM,
            MAXIMUM_PACKET_SIZE,
            TOPIC_ALIAS_MAXIMUM,
            REQUEST_RESPONSE_INFORMATION,
            REQUEST_PROBLEM_INFORMATION,
            AUTHENTICATION_METHOD,
            AUTHENTICATION_DATA);
    private static final long OF_DISCONNECT = bits(SESSION_EXPIRY_INTERVAL, REASON_STRING, SERVER_REFERENCE);

    static final int CLEAN = 2, WILL = 4, WILL_QOS = 0x18, WILL_RETAIN = 0x20, PASSWORD = 0x40, USER = 0x80;

    private final ByteBuf frame;
    private final int firstByte;
    private final PacketType type;
    private final Version version;
    private final boolean isV5;
    private final int maxFilters;
    private int at;
    private int end;

    PacketCheck(ByteBuf frame, Version version, int maxSessionFilters) {
        this.maxFilters = Math.max(MAX_FILTERS, maxSessionFilters);
        this.frame = frame;
        this.version = version;
        this.isV5 = version == Version.V5;
        firstByte = frame.getUnsignedByte(frame.readerIndex());
        type = PacketType.of(firstByte);
        at = frame.readerIndex() + 1;
        end = frame.writerIndex();
    }

    private static long bits(int... properties) {
        return Arrays.stream(properties).mapToLong(PacketCheck::bit).sum();
    }

    private static long bit(int property) {
        return property < Long.SIZE ? 1L << property : 0;
    }

    /** Returns the type of a valid packet. */
    PacketType run() {
        if (type == PacketType.RESERVED) throw malformed("is not a packet type");
        if (type != PacketType.PUBLISH && firstByte != type.firstByte()) throw malformed("has wrong reserved flags");
        variableInteger();
        switch (type) {
            case CONNECT -> connect();
            case PUBLISH -> publish();
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> {
                packetId();
                reason(bit(REASON_STRING));
            }
            case SUBSCRIBE, UNSUBSCRIBE -> filters();
            case DISCONNECT -> reason(OF_DISCONNECT);
            case PINGREQ -> {}
            case AUTH -> throw violation("is not supported; reconnect with a user name and password");
            default -> throw violation("must not be sent by a client");
        }
        if (at < end) throw malformed("has bytes after its last field");
        return type;
    }

    private void connect() {
        string("protocol name");
        skip(1);
        int flags = oneByte();
        if ((flags & 1) != 0) throw malformed("sets the reserved flag");
        if ((flags & WILL_QOS) == WILL_QOS) throw malformed("has a will with QoS 3");
        if ((flags & WILL) == 0 && (flags & (WILL_QOS | WILL_RETAIN)) != 0)
            throw malformed("has a will's QoS or retain flag, but no will");
        if (!isV5 && (flags & (USER | PASSWORD)) == PASSWORD) throw malformed("has a password, but no user name");
        skip(2);
        long present = properties(OF_CONNECT);
        if ((present & bit(AUTHENTICATION_METHOD)) != 0)
            throw error(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "asks for enhanced authentication; send a user name and password instead");
        if ((present & bit(AUTHENTICATION_DATA)) != 0) throw violation("has authentication data, but no method");
        boolean lacksId = string("client id") == 0;
        if (lacksId && version == Version.V3_1)
            throw error(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "has no client id; set one, or use MQTT 3.1.1");
        if (lacksId && !isV5 && (flags & CLEAN) == 0)
            throw error(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "has no client id; set one, or ask for a clean session");
        if ((flags & WILL) != 0) {
            properties(OF_MESSAGE | bit(WILL_DELAY_INTERVAL));
            int topicBytes = topic("will topic", ReasonCode.TOPIC_NAME_INVALID);
            if (topicBytes == 0 || topicBytes > Names.MAX_NAME_BYTES)
                throw error(
                        ReasonCode.TOPIC_NAME_INVALID, "needs a will topic of 1 to " + Names.MAX_NAME_BYTES + " bytes");
            skip(twoBytes());
        }
        if ((flags & USER) != 0) string("user name");
        if ((flags & PASSWORD) != 0) skip(twoBytes());
    }

    private void publish() {
        int qos = (firstByte >> 1) & 3;
        if (qos == 3) throw malformed("has QoS 3");
        if (qos == 0 && (firstByte & 8) != 0) throw malformed("has the DUP flag with QoS 0");
        int topicBytes = topic("topic", ReasonCode.TOPIC_NAME_INVALID);
        if (qos > 0) packetId();
        long present = properties(OF_MESSAGE | bit(TOPIC_ALIAS) | bit(SUBSCRIPTION_IDENTIFIER));
        if ((present & bit(SUBSCRIPTION_IDENTIFIER)) != 0)
            throw violation("has a subscription identifier, which only a broker may send");
        if (topicBytes == 0 && (present & bit(TOPIC_ALIAS)) == 0) throw violation("has no topic");
        at = end;
    }

    private void reason(long allowedProperties) {
        if (!isV5 || at == end) return;
        if (!ReasonCode.isAllowed(oneByte(), type)) throw violation("has a reason code that is not defined for it");
        if (at < end) properties(allowedProperties);
    }

    private void filters() {
        packetId();
        properties(type == PacketType.SUBSCRIBE ? bit(SUBSCRIPTION_IDENTIFIER) : 0);
        if (at == end) throw violation("has no topic filter");
        for (int count = 1; at < end; count++) {
            if (count > maxFilters)
                throw error(
                        ReasonCode.QUOTA_EXCEEDED,
                        "has more than " + maxFilters + " topic filters; use wildcards, or raise mqtt.maxFilters");
            int bytes = string("topic filter");
            String filter = frame.toString(at - bytes, bytes, UTF_8);
            String problem = TopicFilter.syntaxProblemOf(filter);
            if (problem != null) throw malformed("has a topic filter, number " + count + ", that " + problem);
            if (type == PacketType.SUBSCRIBE) options(filter.startsWith(TopicFilter.SHARED_PREFIX));
        }
    }

    private void options(boolean isShared) {
        int options = oneByte();
        if ((options & (isV5 ? 0xC0 : 0xFC)) != 0) throw malformed("sets reserved subscription options");
        if ((options & 3) == 3) throw violation("asks for QoS 3");
        if (options >> 4 == 3) throw violation("asks for retain handling 3");
        if (isShared && (options & 4) != 0) throw violation("sets No Local on a shared subscription");
    }

    /** Returns the bits of those that are present. User properties are allowed everywhere. */
    private long properties(long allowed) {
        if (!isV5) return 0;
        int packetEnd = end;
        int from = skip(variableInteger());
        end = at;
        at = from;
        long present = 0;
        int userProperties = 0;
        while (at < end) {
            int id = oneByte();
            if (id != USER_PROPERTY) {
                if ((allowed & bit(id)) == 0) throw malformed("has property " + id + ", which is not allowed there");
                if ((present & bit(id)) != 0) throw violation("repeats property " + id);
            } else if (++userProperties > MAX_USER_PROPERTIES) {
                throw error(
                        ReasonCode.QUOTA_EXCEEDED,
                        "has more than " + MAX_USER_PROPERTIES + " user properties; move data into the payload");
            }
            present |= bit(id);
            value(id);
        }
        end = packetEnd;
        return present;
    }

    private void value(int id) {
        switch (id) {
            case PAYLOAD_FORMAT_INDICATOR, REQUEST_PROBLEM_INFORMATION, REQUEST_RESPONSE_INFORMATION -> {
                if (oneByte() > 1) throw violation("has a value other than 0 and 1 in property " + id);
            }
            case TOPIC_ALIAS, TOPIC_ALIAS_MAXIMUM -> skip(2);
            case PUBLICATION_EXPIRY_INTERVAL, SESSION_EXPIRY_INTERVAL, WILL_DELAY_INTERVAL -> skip(4);
            case RECEIVE_MAXIMUM -> notZero(twoBytes(), "receive maximum");
            case MAXIMUM_PACKET_SIZE -> notZero(frame.getInt(skip(4)), "maximum packet size");
            case SUBSCRIPTION_IDENTIFIER -> notZero(variableInteger(), "subscription identifier");
            case CORRELATION_DATA, AUTHENTICATION_DATA -> skip(twoBytes());
            case RESPONSE_TOPIC ->
                notZero(topic("response topic", ReasonCode.PROTOCOL_ERROR), "response topic's length");
            case USER_PROPERTY -> {
                string("user property name");
                string("user property value");
            }
            default -> string("text property");
        }
    }

    private void packetId() {
        notZero(twoBytes(), "packet identifier");
    }

    private void notZero(int value, String field) {
        if (value == 0) throw violation("has 0 as its " + field);
    }

    private int topic(String field, ReasonCode ifWildcard) {
        int bytes = string(field);
        if (lastBytesContain(bytes, '+') || lastBytesContain(bytes, '#'))
            throw error(ifWildcard, "has + or # in its " + field + "; wildcards are for subscribing");
        return bytes;
    }

    /** Returns the length of a valid string. */
    private int string(String field) {
        int bytes = twoBytes();
        if (!ByteBufUtil.isText(frame, skip(bytes), bytes, UTF_8))
            throw malformed("has a " + field + " that is not valid UTF-8");
        if (lastBytesContain(bytes, '\0')) throw malformed("has U+0000 in a " + field);
        return bytes;
    }

    private boolean lastBytesContain(int bytes, char ascii) {
        return frame.indexOf(at - bytes, at, (byte) ascii) >= 0;
    }

    private int variableInteger() {
        int value = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            int digit = oneByte();
            if (isV5 && digit == 0 && shift > 0)
                throw malformed("has a variable integer with more bytes than it needs");
            value |= (digit & 0x7F) << shift;
            if (digit < 0x80) return value;
        }
        throw malformed("has a variable integer of more than four bytes");
    }

    private int oneByte() {
        return frame.getUnsignedByte(skip(1));
    }

    private int twoBytes() {
        return frame.getUnsignedShort(skip(2));
    }

    /** Returns the index of the skipped bytes. */
    private int skip(int bytes) {
        if (bytes > end - at) throw malformed("has an incomplete field at byte " + (at - frame.readerIndex()));
        at += bytes;
        return at - bytes;
    }

    private MqttException malformed(String problem) {
        return error(ReasonCode.MALFORMED_PACKET, problem);
    }

    private MqttException violation(String problem) {
        return error(ReasonCode.PROTOCOL_ERROR, problem);
    }

    private MqttException error(ReasonCode reason, String problem) {
        return new MqttException(reason, type + " " + problem);
    }
}

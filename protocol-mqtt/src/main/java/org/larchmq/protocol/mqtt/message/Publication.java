package org.larchmq.protocol.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.SenderStamp;

/**
 * An application message of MQTT. Nobody may modify the bytes of its payload. In the stored form, strings have a length of 2 bytes:
 * <pre>
 * header: version 1, flags 1 (QoS, plus 4 for retain), publisher, {@link PublishProperties}
 * then:   publishedMillis 8, topic, length 4, payload
 * </pre>
 * The opaque field of a stored message has only the header.
 *
 * @param publisher the client id; empty until {@link #publishedBy}
 */
@NullMarked
public record Publication(
        String topic,
        ByteBuffer payload,
        int qos,
        boolean retain,
        PublishProperties properties,
        String publisher,
        long publishedMillis) {
    private static final int VERSION = 1;
    private static final int RETAIN = 4;

    record Header(int qos, boolean retain, String publisher, PublishProperties properties) {
        ByteWriter encode(int laterBytes) {
            ByteWriter out = new ByteWriter(64 + laterBytes);
            properties.encode(
                    out.putByte(VERSION).putByte(qos | (retain ? RETAIN : 0)).putShortString(publisher));
            return out;
        }

        static Header decode(ByteReader in) {
            int version = in.getUnsignedByte();
            if (version != VERSION)
                throw ProtocolException.malformed(
                        "a stored MQTT message has version " + version + "; use the release that wrote it");
            int flags = in.getUnsignedByte();
            int qos = flags & ~RETAIN;
            if (qos > 2) throw ProtocolException.malformed("a stored MQTT message has the unknown flags " + flags);
            return new Header(qos, (flags & RETAIN) != 0, in.getShortString(), PublishProperties.decode(in));
        }
    }

    public Publication {
        if (qos < 0 || qos > 2) throw new IllegalArgumentException("QoS " + qos);
        payload = payload.slice();
    }

    public static Publication of(String topic, byte[] payload, int qos, boolean retain) {
        return new Publication(topic, ByteBuffer.wrap(payload), qos, retain, PublishProperties.NONE, "", 0);
    }

    /** Names the publisher, and starts the expiry interval. */
    public Publication publishedBy(String clientId, long nowMillis) {
        return new Publication(topic, payload, qos, retain, properties, clientId, nowMillis);
    }

    /**
     * Returns the copy to retain. It has the authenticated sender in a user property that no publisher can supply.
     *
     * @param sender null if the broker does not name senders
     */
    public Publication sentBy(@Nullable String sender) {
        List<PublishProperties.User> user = new ArrayList<>(properties.user());
        user.removeIf(each -> each.name().equals(SenderStamp.VERIFIED));
        if (sender != null) user.add(new PublishProperties.User(SenderStamp.VERIFIED, MqttStrings.escape(sender)));
        var changed = new PublishProperties(
                properties.isText(),
                properties.expirySeconds(),
                properties.contentType(),
                properties.responseTopic(),
                properties.correlationData(),
                user);
        return new Publication(topic, payload, qos, retain, changed, publisher, publishedMillis);
    }

    /** The sender of a retained copy; see {@link #sentBy}. */
    @Nullable
    String sender() {
        return properties.user().stream()
                .filter(each -> each.name().equals(SenderStamp.VERIFIED))
                .map(PublishProperties.User::value)
                .findFirst()
                .orElse(null);
    }

    public Publication expiringAfter(long seconds) {
        var changed = new PublishProperties(
                properties.isText(),
                seconds,
                properties.contentType(),
                properties.responseTopic(),
                properties.correlationData(),
                properties.user());
        return new Publication(topic, payload, qos, retain, changed, publisher, publishedMillis);
    }

    @Override
    public ByteBuffer payload() {
        return payload.duplicate();
    }

    public int payloadBytes() {
        return payload.remaining();
    }

    /** False if the payload is declared as text, and is not UTF-8. */
    public boolean hasValidFormat() {
        return !properties.isText() || ByteBufUtil.isText(Unpooled.wrappedBuffer(payload), UTF_8);
    }

    /** 0 for never. An interval of 0 lasts a second, so that the message reaches those who are connected. */
    public long expirationMillis() {
        return properties.expirySeconds() < 0 ? 0 : publishedMillis + 1000 * Math.max(1, properties.expirySeconds());
    }

    public boolean isExpired(long nowMillis) {
        return expirationMillis() != 0 && nowMillis >= expirationMillis();
    }

    Header header() {
        return new Header(qos, retain, publisher, properties);
    }

    public byte[] encode() {
        ByteWriter head = header().encode(topic.length())
                .putLong(publishedMillis)
                .putShortString(topic)
                .putInt(payloadBytes());
        byte[] whole = Arrays.copyOf(head.array(), head.size() + payloadBytes());
        payload.get(0, whole, head.size(), payloadBytes());
        return whole;
    }

    /** Copies the remaining bytes, without consuming them. Throws a {@link ProtocolException} if they are malformed. */
    public static Publication decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        Header header = Header.decode(in);
        long publishedMillis = in.getLong();
        String topic = in.getShortString();
        ByteBuffer payload = ByteBuffer.wrap(in.getBytes(in.getSize()));
        in.end();
        return new Publication(
                topic, payload, header.qos, header.retain, header.properties, header.publisher, publishedMillis);
    }
}

package org.larchmq.protocol.rocketmq.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.emulation.DeliveryEncoder;
import org.larchmq.protocol.rocketmq.message.PositionedMessages;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.SystemProperties;

/**
 * Encodes delivered messages, big-endian.
 * <pre>
 * size 4, magic 4, body CRC 4, queueId 4, flag 4, queueOffset 8, commitLogOffset 8, sysFlag 4,
 * born at 8, born host 4 or 16 and port 4, stored at 8, store host 4 or 16 and port 4, reconsumeTimes 4, unused 8,
 * body length 4, body, topic length 1 (2 with the second magic), topic, properties length 2, properties
 * </pre>
 * Each property is its name, U+0001, its value, U+0002.
 */
@NullMarked
final class RemotingMessages {
    static final int MAGIC = 0xDAA320A7, MAGIC_LONG_TOPIC = 0xDAA320AB;
    static final int BORN_HOST_V6 = 0x10, STORE_HOST_V6 = 0x20;
    private static final int IPV4_BYTES = 4, IPV6_BYTES = 16;
    private static final int MAX_FIXED_BYTES = 116;
    private static final char END_OF_NAME = 1, END_OF_VALUE = 2;
    /** Leaves room for the properties that a dead letter or a check-back gains. */
    private static final int MAX_SENT_BYTES = SystemProperties.MAX_BYTES - 2048;
    /** A consumer publishes no trace of a message without a region. */
    private static final Map<String, String> BROKER_PROPERTIES = Map.of(
            "MSG_REGION", "DefaultRegion", "TRACE_ON", "true", SystemProperties.CLUSTER, RocketMqSettings.CLUSTER_NAME);

    private RemotingMessages() {}

    static Map<String, String> parseProperties(String text) {
        if (text.length() > MAX_SENT_BYTES / 3 && ByteBufUtil.utf8Bytes(text) > MAX_SENT_BYTES)
            throw tooLarge(MAX_SENT_BYTES);
        Map<String, String> properties = new LinkedHashMap<>();
        for (int from = 0; from < text.length(); ) {
            int end = text.indexOf(END_OF_VALUE, from);
            if (end < 0) end = text.length();
            int separator = text.indexOf(END_OF_NAME, from);
            if (separator <= from || separator > end)
                throw ProtocolException.malformed("a property has no name, or contains U+0002");
            properties.put(text.substring(from, separator), text.substring(separator + 1, end));
            from = end + 1;
        }
        return properties;
    }

    static String formatProperties(Map<String, String> properties) {
        StringBuilder text = new StringBuilder(128);
        properties.forEach((name, value) -> {
            if (name.indexOf(END_OF_NAME) >= 0 || name.indexOf(END_OF_VALUE) >= 0 || value.indexOf(END_OF_VALUE) >= 0)
                throw ProtocolException.malformed("a property contains U+0001 or U+0002, which separate properties");
            text.append(name).append(END_OF_NAME).append(value).append(END_OF_VALUE);
        });
        return text.toString();
    }

    private static ProtocolException tooLarge(int maxBytes) {
        return new ProtocolException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the tag, keys and properties exceed " + maxBytes + " bytes; move data into the body");
    }

    /** @throws ProtocolException if the protocol cannot carry the message */
    static ByteBuffer encode(String topic, int queueId, PositionAnswer.Message stored, InetSocketAddress storeHost) {
        RocketMessage message = PositionedMessages.read(stored);
        message.properties().put(SystemProperties.POSITION, SystemProperties.position(topic, queueId, stored.offset()));
        long packed = PackedPosition.pack(topic, queueId, stored.offset());
        return encode(topic, message, queueId, packed, stored.reconsumeTimes(), storeHost)
                .putLong(DeliveryEncoder.QUEUE_OFFSET_AT, stored.offset());
    }

    /** Adds the properties that RocketMQ's broker gives every message. The queue offset is left at 0. */
    static ByteBuffer encode(
            String topic,
            RocketMessage message,
            int queueId,
            long commitLogOffset,
            int reconsumeTimes,
            InetSocketAddress storeHost) {
        message.properties().putAll(BROKER_PROPERTIES);
        byte[] properties = formatProperties(message.properties()).getBytes(UTF_8);
        if (properties.length > SystemProperties.MAX_BYTES) throw tooLarge(SystemProperties.MAX_BYTES);
        byte[] name = topic.getBytes(UTF_8);
        boolean isLongTopic = name.length > Byte.MAX_VALUE;
        byte[] store = storeHost.getAddress().getAddress();
        ByteBuffer born = message.bornAddress().duplicate();
        if (born.remaining() != IPV4_BYTES && born.remaining() != IPV6_BYTES) born = ByteBuffer.allocate(IPV4_BYTES);
        CRC32 crc = new CRC32();
        crc.update(message.body().duplicate());

        ByteBuffer out =
                ByteBuffer.allocate(MAX_FIXED_BYTES + message.body().remaining() + name.length + properties.length);
        out.putInt(0).putInt(isLongTopic ? MAGIC_LONG_TOPIC : MAGIC).putInt((int) crc.getValue() & Integer.MAX_VALUE);
        out.putInt(queueId).putInt(message.flag()).putLong(0).putLong(commitLogOffset);
        out.putInt(
                (born.remaining() == IPV6_BYTES ? BORN_HOST_V6 : 0) | (store.length == IPV6_BYTES ? STORE_HOST_V6 : 0));
        out.putLong(message.bornMillis()).put(born).putInt(0);
        out.putLong(message.storedMillis()).put(store).putInt(storeHost.getPort());
        out.putInt(reconsumeTimes)
                .putLong(0)
                .putInt(message.body().remaining())
                .put(message.body().duplicate());
        if (isLongTopic) out.putShort((short) name.length);
        else out.put((byte) name.length);
        out.put(name).putShort((short) properties.length).put(properties);
        return out.putInt(0, out.position()).flip();
    }
}

package org.larchmq.protocol.rocketmq.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.DeduplicationId;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.GroupId;
import org.larchmq.message.ImplicitGroup;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.OptionalHeaders;
import org.larchmq.message.SenderStamp;
import org.larchmq.message.Trail;
import org.larchmq.protocol.message.CopiedProperties;
import org.larchmq.protocol.message.MessageBuilder;
import org.larchmq.protocol.message.MessageReader;
import org.larchmq.routing.GroupTopicNames;

/**
 * Converts between a {@link RocketMessage} and the stored layout. What has no place there goes into the opaque header:
 * <pre>
 * | bytes | field    | meaning                                                                         |
 * |     4 | checksum | CRC-32C of the body and properties; part of the deduplication id                |
 * |  rest | protobuf | 1 flag, 2 producer's IP address, 3 time of arrival, 4 map of system properties |
 * |       |          | and first of all, if the key is new for every send: 5                           |
 * </pre>
 */
@NullMarked
public final class StoredForm {
    private static final int FLAG = 1, BORN_ADDRESS = 2, STORED_AT = 3, SYSTEM_PROPERTIES = 4;
    private static final String CORRELATION_ID = "JMSCorrelationID", TYPE = "JMSType", ID_PREFIX = "ID:";
    private static final int BEFORE_NAME = 2, BEFORE_VALUE = 1;
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");

    private StoredForm() {}

    /** @throws ProtocolException if a property is not allowed */
    public static MessageBuilder toBuilder(RocketMessage message) {
        return toBuilder(message, true);
    }

    /** @param isUpgraded false below feature level 3, where a leader of release 0.3 must recognize the message's resend */
    public static MessageBuilder toBuilder(RocketMessage message, boolean isUpgraded) {
        MessageBuilder builder = new MessageBuilder()
                .timestamp(message.bornMillis())
                .deliveryTime(message.deliveryMillis())
                .bodyType(Bodies.storedType(message));
        ProtoWriter extras = new ProtoWriter();
        if (message.properties().containsKey(SystemProperties.KEY_PER_SEND))
            extras.number(DeduplicationId.KEY_PER_SEND_FIELD, 1);
        extras.number(FLAG, message.flag())
                .bytes(BORN_ADDRESS, message.bornAddress())
                .number(STORED_AT, message.storedMillis());
        message.properties().forEach((name, value) -> {
            if (CopiedProperties.TEXT.isCopied(name, message.properties())) return;
            if (!store(name, value, isUpgraded, builder)) extras.entry(SYSTEM_PROPERTIES, name, value);
        });
        if (message.queueId() >= 0) builder.property(ImplicitGroup.PROPERTY, message.queueId());
        ByteBuffer encoded = extras.toBuffer();
        return builder.opaque(
                OptionalHeaders.ROCKETMQ,
                ByteBuffer.allocate(Integer.BYTES + encoded.remaining())
                        .putInt(checksum(message, isUpgraded))
                        .put(encoded)
                        .array());
    }

    /** The properties are sorted, because the Go client writes them in another order at each attempt. */
    private static int checksum(RocketMessage message, boolean isUpgraded) {
        CRC32C checksum = new CRC32C();
        checksum.update(message.body().duplicate());
        Map<String, String> properties = isUpgraded ? new TreeMap<>(message.properties()) : message.properties();
        properties.forEach((name, value) -> {
            if (name.equals(SystemProperties.KEY_PER_SEND)) return;
            if (isUpgraded) checksum.update(BEFORE_NAME);
            checksum.update(name.getBytes(UTF_8));
            if (isUpgraded) checksum.update(BEFORE_VALUE);
            checksum.update(value.getBytes(UTF_8));
        });
        return (int) checksum.getValue();
    }

    /** Returns false if the exact value must be kept in the opaque header. */
    private static boolean store(String name, String value, boolean isUpgraded, MessageBuilder builder) {
        switch (name) {
            case SystemProperties.TAG -> {
                return storeAs(ExtensionRules.TAG, shorten(value), builder).equals(value);
            }
            case SystemProperties.GROUP -> {
                return storeAs(ExtensionRules.GROUP_ID, shorten(value), builder).equals(value);
            }
            case SystemProperties.KEYS -> {
                return storeKeys(value, isUpgraded, builder).equals(value);
            }
            case SystemProperties.PRIORITY -> {
                builder.priority((int) Math.min(9, SystemProperties.number(name, value)));
                return false;
            }
            case SystemProperties.POSITION, SystemProperties.TOKEN, SystemProperties.KEY_PER_SEND -> {
                return true;
            }
            case SystemProperties.UNIQUE_KEY -> builder.uniqueKey(value);
            case CORRELATION_ID -> builder.correlationId(value);
            case TYPE -> builder.type(value);
            default -> {
                if (SystemProperties.isReserved(name)) return false;
                builder.property(name, value);
                return rocketName(name).equals(name);
            }
        }
        return true;
    }

    private static String storeAs(String name, String value, MessageBuilder builder) {
        builder.property(name, value);
        return value;
    }

    /** RocketMQ allows longer tags, keys and groups than the broker does, so a digest stands in for such a value. */
    public static String shorten(String value) {
        byte[] bytes = value.getBytes(UTF_8);
        return bytes.length <= GroupId.MOST_BYTES ? value : Bodies.digest("SHA-256", ByteBuffer.wrap(bytes));
    }

    /** Returns the value of JMS_LARCH_KEYS. Release 0.3 would deliver the overflow too, which can exceed the limit on properties. */
    private static String storeKeys(String keys, boolean isUpgraded, MessageBuilder builder) {
        List<String> words = WHITESPACE
                .splitAsStream(keys.trim())
                .limit(MessageKeys.MAX_WORDS + MessageKeys.MAX_OVERFLOW_WORDS)
                .map(StoredForm::shorten)
                .toList();
        int first = Math.min(words.size(), MessageKeys.MAX_WORDS);
        if (isUpgraded && first < words.size())
            builder.property(MessageKeys.OVERFLOW_PROPERTY, String.join(" ", words.subList(first, words.size())));
        return storeAs(ExtensionRules.KEYS, String.join(" ", words.subList(0, first)), builder);
    }

    /** @throws ProtocolException if the message is malformed, or too large for RocketMQ clients */
    public static RocketMessage read(MessageReader stored) {
        Map<String, @Nullable Object> typed = stored.properties();
        typed.remove(MessageKeys.OVERFLOW_PROPERTY);
        int queueId = typed.remove(ImplicitGroup.PROPERTY) instanceof Integer id ? id : RocketMessage.NO_QUEUE;
        Map<String, String> properties = new LinkedHashMap<>();
        typed.forEach((name, value) -> {
            if (value != null) properties.put(rocketName(name), text(value));
        });
        properties.putAll(CopiedProperties.TEXT.echoes(typed));
        readHeaders(stored, properties);
        ByteBuffer opaque = stored.opaque(OptionalHeaders.ROCKETMQ);
        ProtoMessage extras = new ProtoMessage(
                opaque == null || opaque.remaining() < Integer.BYTES
                        ? ByteBuffer.allocate(0)
                        : opaque.position(Integer.BYTES));
        // any producer can write an opaque field
        extras.map(SYSTEM_PROPERTIES).forEach((name, value) -> {
            if (!SenderStamp.REPLACED.contains(name)) properties.put(name, value);
        });
        Trail trail = stored.trail();
        if (trail != null && (trail.isDeadLetter() || trail.attempts() > 0)) readFailure(trail, properties);
        long deliveryMillis = stored.stored().deliveryTimeMillis();
        long storedMillis = extras.has(STORED_AT) ? extras.number(STORED_AT) : stored.timestampMillis();
        return new RocketMessage(
                properties,
                Bodies.read(stored),
                (int) extras.number(FLAG),
                queueId,
                extras.bytes(BORN_ADDRESS),
                stored.timestampMillis(),
                Math.max(storedMillis, deliveryMillis),
                deliveryMillis);
    }

    /** Adds the properties of a retry or dead letter. The client restores the message's topic from one of them. */
    private static void readFailure(Trail trail, Map<String, String> properties) {
        properties.put(SystemProperties.ORIGINAL_TOPIC, trail.originName());
        properties.putIfAbsent(SystemProperties.ORIGINAL_ID, properties.getOrDefault(SystemProperties.UNIQUE_KEY, ""));
        if (trail.isDeadLetter()) return;
        String group = GroupTopicNames.groupOf(trail.subscription(), trail.originName());
        properties.put(SystemProperties.REAL_TOPIC, GroupTopicNames.RETRY + group);
        properties.put(SystemProperties.REAL_QUEUE, "0");
    }

    private static String rocketName(String name) {
        return switch (name) {
            case ExtensionRules.TAG -> SystemProperties.TAG;
            case ExtensionRules.KEYS -> SystemProperties.KEYS;
            case ExtensionRules.GROUP_ID -> SystemProperties.GROUP;
            default -> SystemProperties.isReserved(name) ? "USER_" + name : name;
        };
    }

    private static void readHeaders(MessageReader stored, Map<String, String> properties) {
        String id = stored.messageId();
        if (id == null)
            id = MessageLayout.messageId(
                    stored.stored().producerId(), stored.stored().sequence());
        properties.put(SystemProperties.UNIQUE_KEY, id.startsWith(ID_PREFIX) ? id.substring(ID_PREFIX.length()) : id);
        Object correlationId = stored.correlationId();
        if (correlationId != null) properties.put(CORRELATION_ID, text(correlationId));
        String type = stored.type();
        if (type != null) properties.put(TYPE, type);
    }

    private static String text(Object value) {
        return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value.toString();
    }
}

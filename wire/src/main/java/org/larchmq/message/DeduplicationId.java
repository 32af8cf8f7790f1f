package org.larchmq.message;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the id by which a sender wants an encoded message deduplicated. Reuse one for many messages; not thread safe. */
@NullMarked
public final class DeduplicationId {
    public static final String PROPERTY = "JMS_LARCH_DEDUP_ID";

    /** The Artemis name of {@link #PROPERTY}. */
    public static final String ARTEMIS_PROPERTY = "_AMQ_DUPL_ID";

    /** The field that follows the checksum in a RocketMQ opaque header if the client draws a new key for every send. */
    public static final int KEY_PER_SEND_FIELD = 5;

    /** The smallest window that accepts relayed messages. It holds two batches of the bridge. */
    public static final int MIN_RELAY_WINDOW = 1000;

    private final ByteReader in = new ByteReader();
    private boolean isFromOwnProperty;
    private boolean isReusable;

    /**
     * Returns the id's text in UTF-8: the first non-empty one of {@link #PROPERTY}, {@link #ARTEMIS_PROPERTY} and a foreign id
     * that is marked as unique. Returns null, without allocating, if there is none. A malformed message has none.
     * The properties of a relayed message do not count, because the other broker has accepted it whatever they say.
     */
    public byte @Nullable [] read(MessageRef message) {
        isFromOwnProperty = false;
        isReusable = false;
        try {
            if (isRelayed(message)) return relayedId(message);
            byte[] id = fromProperties(message.buffer(), message.at());
            return id != null ? id : fromForeignId(message.buffer(), message.at());
        } catch (ProtocolException malformed) {
            return null;
        }
    }

    /** Whether the message was relayed from another broker, by a sender that relies on deduplication. */
    public boolean isRelayed(MessageRef message) {
        int presence = message.buffer().get(MessageLayout.headersAt(message.at()));
        return (presence & MessageLayout.FOREIGN_ID_IS_UNIQUE) != 0 && isFromOtherBroker(message);
    }

    /** Whether the message was relayed, even if it has no ID to deduplicate by. */
    public boolean isFromOtherBroker(MessageRef message) {
        try {
            return OptionalHeaders.find(message.buffer(), message.at(), MessageLayout.HAS_OPAQUE, in)
                    && in.getUnsignedByte() == OptionalHeaders.RELAY;
        } catch (ProtocolException malformed) {
            return false;
        }
    }

    /** Returns the last two headers as they are encoded: the opaque field and the foreign id. */
    private byte[] relayedId(MessageRef message) {
        OptionalHeaders.find(message.buffer(), message.at(), MessageLayout.HAS_OPAQUE, in);
        return in.getBytes(in.remaining());
    }

    /** Whether the id that was read last is a RocketMQ key that a deliberate second send may repeat. */
    public boolean isReusable() {
        return isReusable;
    }

    /** Whether the message has an id in {@link #PROPERTY}. */
    public boolean usesOwnProperty(MessageRef message) {
        return read(message) != null && isFromOwnProperty;
    }

    /** Whether the message has an id in {@link #PROPERTY} or {@link #ARTEMIS_PROPERTY}. */
    public boolean usesProperty(MessageRef message) {
        return read(message) != null && !isRelayed(message) && fromProperties(message.buffer(), message.at()) != null;
    }

    private byte @Nullable [] fromProperties(ByteBuffer buffer, int at) {
        int bytes = buffer.getInt(at + MessageLayout.PROPERTY_SIZE);
        if (bytes < ARTEMIS_PROPERTY.length()) return null;
        int from = MessageLayout.propertiesAt(buffer, at);
        in.reset(buffer, from, from + bytes);
        byte[] artemisId = null;
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            int nameBytes = in.getUnsignedShort();
            in.skip(nameBytes);
            if (isAfter(in, PROPERTY, nameBytes)) {
                byte[] id = readValue();
                isFromOwnProperty = id != null;
                if (id != null) return id;
            } else if (isAfter(in, ARTEMIS_PROPERTY, nameBytes)) {
                artemisId = readValue();
            } else {
                Values.skip(in);
            }
        }
        return artemisId;
    }

    /** Whether the reader has just skipped this ASCII name. */
    static boolean isAfter(ByteReader in, String name, int nameBytes) {
        if (nameBytes != name.length()) return false;
        int nameAt = in.position() - nameBytes;
        for (int i = nameBytes - 1; i >= 0; i--) if (in.buffer().get(nameAt + i) != name.charAt(i)) return false;
        return true;
    }

    private byte @Nullable [] readValue() {
        Object value = Values.read(in);
        if (value == null) return null;
        return nonEmpty(value instanceof byte[] bytes ? bytes : Utf8.encode(value.toString()));
    }

    private byte @Nullable [] fromForeignId(ByteBuffer buffer, int at) {
        if ((buffer.get(MessageLayout.headersAt(at)) & MessageLayout.FOREIGN_ID_IS_UNIQUE) == 0) return null;
        if (!OptionalHeaders.find(buffer, at, MessageLayout.HAS_FOREIGN_ID, in)) return null;
        byte[] id = nonEmpty(in.getBytes(in.getSize()));
        if (id == null
                || !OptionalHeaders.find(buffer, at, MessageLayout.HAS_OPAQUE, in)
                || in.getUnsignedByte() != OptionalHeaders.ROCKETMQ) return id;
        int opaqueBytes = in.getSize();
        if (opaqueBytes < Integer.BYTES) return id;
        int checksum = in.getInt();
        isReusable = opaqueBytes == Integer.BYTES || in.getUnsignedByte() != KEY_PER_SEND_FIELD << 3;
        // A reused RocketMQ message object keeps its unique key, so the checksum of its content counts too.
        return ByteBuffer.allocate(id.length + Integer.BYTES)
                .put(id)
                .putInt(checksum)
                .array();
    }

    private static byte @Nullable [] nonEmpty(byte[] id) {
        return id.length == 0 ? null : id;
    }
}

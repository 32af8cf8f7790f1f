package org.larchmq.protocol.rocketmq.message;

import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A message as RocketMQ models it.
 *
 * @param properties user properties and {@link SystemProperties}; modifiable
 * @param body decompressed, and backed by an array
 * @param flag an application's number, which only the remoting protocol has
 * @param queueId the queue that a remoting producer chose, or {@link #NO_QUEUE}
 * @param bornAddress the IP address of a remoting producer, or empty
 * @param deliveryMillis 0 unless the message is delayed
 */
@NullMarked
public record RocketMessage(
        Map<String, String> properties,
        ByteBuffer body,
        int flag,
        int queueId,
        ByteBuffer bornAddress,
        long bornMillis,
        long storedMillis,
        long deliveryMillis) {
    public static final int NO_QUEUE = -1;
    /** Remoting clients read frames of at most 16 MiB. */
    public static final int MAX_BODY_BYTES = 15 << 20;

    public RocketMessage {
        bornMillis = SystemProperties.clampTime(bornMillis);
        storedMillis = SystemProperties.clampTime(storedMillis);
        deliveryMillis = SystemProperties.clampTime(deliveryMillis);
    }

    /** The id that applications see; empty if the producer gave none. */
    public String uniqueKey() {
        return properties.getOrDefault(SystemProperties.UNIQUE_KEY, "");
    }

    public boolean isTransactional() {
        return Boolean.parseBoolean(properties.get(SystemProperties.TRANSACTIONAL));
    }

    /** An estimate of the memory that it takes. */
    public long heapBytes() {
        long size = 512L + body.remaining();
        for (var property : properties.entrySet())
            size += 128L + property.getKey().length() + property.getValue().length();
        return size;
    }
}

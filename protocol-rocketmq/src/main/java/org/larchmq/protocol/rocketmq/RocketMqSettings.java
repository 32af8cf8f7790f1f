package org.larchmq.protocol.rocketmq;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Units;
import org.larchmq.protocol.rocketmq.message.RocketMessage;

/**
 * The settings of both RocketMQ protocols.
 *
 * @param advertise {@code host} or {@code host:port} for remoting routes; empty for the address that the client has dialled
 * @param queues how many queues remoting clients see in each topic
 * @param deadLetterQueue the queue that {@code %DLQ%} topics read
 */
@NullMarked
public record RocketMqSettings(String advertise, int queues, int maxBodyBytes, String deadLetterQueue) {
    public static final RocketMqSettings DEFAULT = new RocketMqSettings("", 8, 4 << 20, "DLQ");

    /** The names that routes give to the only cluster and broker. */
    public static final String CLUSTER_NAME = "DefaultCluster", BROKER_NAME = "larchmq";

    public RocketMqSettings {
        if (!advertise.matches("|([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?"))
            throw new IllegalArgumentException("rocketmq.advertise must be HOST or HOST:PORT, is '" + advertise + "'");
        if (queues < 1 || queues > 64)
            throw new IllegalArgumentException("rocketmq.queues must be from 1 to 64, is " + queues);
        if (maxBodyBytes < 1 << 10 || maxBodyBytes > RocketMessage.MAX_BODY_BYTES)
            throw new IllegalArgumentException(
                    "rocketmq.maxBody must be from 1KiB to " + Units.size(RocketMessage.MAX_BODY_BYTES));
    }

    /** Leaves room for headers, and for an ordinary error response to a body that is somewhat too large. */
    public int maxRequestBytes() {
        return maxBodyBytes + (1 << 20);
    }
}

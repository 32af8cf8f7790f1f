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
 * @param brokerName the name that remoting routes give to the only broker
 */
@NullMarked
public record RocketMqSettings(
        String advertise, int queues, int maxBodyBytes, String deadLetterQueue, String brokerName) {
    public static final RocketMqSettings DEFAULT = new RocketMqSettings("", 8, 4 << 20, "DLQ");

    /** The name of the only cluster, and the default name of its only broker. */
    public static final String CLUSTER_NAME = "DefaultCluster", BROKER_NAME = "larchmq";

    public RocketMqSettings(String advertise, int queues, int maxBodyBytes, String deadLetterQueue) {
        this(advertise, queues, maxBodyBytes, deadLetterQueue, BROKER_NAME);
    }

    public RocketMqSettings {
        if (!brokerName.matches("[\\w.-]{1,127}"))
            throw new IllegalArgumentException(
                    "rocketmq.brokerName must have 1 to 127 letters, digits or characters of '_.-'");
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

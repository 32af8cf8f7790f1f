package org.larchmq.protocol.rocketmq.grpc;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;
import org.larchmq.protocol.rocketmq.message.SystemProperties;

/** The {@code Settings} that a client reports on its telemetry stream, and the broker's answer, without which it does not start. */
@NullMarked
record ClientSettings(ProtoMessage settings) {
    private static final int CLIENT_TYPE = 1,
            BACKOFF_POLICY = 3,
            REQUEST_TIMEOUT = 4,
            PUBLISHING = 5,
            SUBSCRIPTION = 6,
            METRIC = 8;
    /** The first value of {@code ClientType} whose calls are refused. The lite consumers follow it. */
    private static final int PULL_CONSUMER = 4;
    /** Fields of {@code Publishing}. */
    private static final int TOPICS = 1, MAX_BODY_SIZE = 2;
    /** Fields of {@code Subscription} and its entries. */
    private static final int GROUP = 1,
            ENTRIES = 2,
            FIFO = 3,
            BATCH_SIZE = 4,
            POLLING_TIMEOUT = 5,
            ENTRY_TOPIC = 1,
            ENTRY_FILTER = 2;
    /** Fields of {@code RetryPolicy}. */
    private static final int MAX_ATTEMPTS = 1, EXPONENTIAL = 2, CUSTOMIZED = 3;
    /** Fields of {@code ExponentialBackoff} and {@code CustomizedBackoff}. */
    private static final int INITIAL = 1, MAX = 2, MULTIPLIER = 3, NEXT = 1;

    private static final int SEND_ATTEMPTS = 3, DELIVERY_ATTEMPTS = 17;
    /** A push consumer's shutdown waits for its poll. */
    private static final int PUSH_POLLING_MILLIS = 5_000;

    private static final int PUSH_BATCH_SIZE = 32;

    List<String> publishedTopics() {
        return settings.message(PUBLISHING).repeated(TOPICS).stream()
                .map(topic -> GrpcMessages.name(new ProtoMessage(topic)))
                .toList();
    }

    long requestTimeoutMillis() {
        return settings.millis(REQUEST_TIMEOUT);
    }

    String group() {
        return GrpcMessages.name(settings.message(SUBSCRIPTION).message(GROUP));
    }

    /** Empty for an unsupported kind of consumer, whose group would only collect a backlog. */
    Map<String, Filter> subscriptions() {
        if (settings.number(CLIENT_TYPE) >= PULL_CONSUMER) return Map.of();
        Map<String, Filter> filters = new LinkedHashMap<>();
        for (ByteBuffer encoded : settings.message(SUBSCRIPTION).repeated(ENTRIES)) {
            ProtoMessage entry = new ProtoMessage(encoded);
            filters.put(
                    GrpcMessages.name(entry.message(ENTRY_TOPIC)), ConsumerCalls.filter(entry.message(ENTRY_FILTER)));
        }
        return filters;
    }

    ProtoWriter answer(int maxBodyBytes) {
        ProtoWriter answer = new ProtoWriter()
                .number(CLIENT_TYPE, settings.number(CLIENT_TYPE))
                .message(METRIC, new ProtoWriter());
        if (!settings.has(SUBSCRIPTION))
            return answer.message(BACKOFF_POLICY, sendBackoff())
                    .message(PUBLISHING, new ProtoWriter().number(MAX_BODY_SIZE, maxBodyBytes));
        // The broker keeps each message group in order, so the client may work in parallel.
        return answer.message(BACKOFF_POLICY, deliveryBackoff())
                .message(
                        SUBSCRIPTION,
                        new ProtoWriter()
                                .bytes(GROUP, settings.message(SUBSCRIPTION).bytes(GROUP))
                                .number(FIFO, 0)
                                .number(BATCH_SIZE, PUSH_BATCH_SIZE)
                                .millis(POLLING_TIMEOUT, PUSH_POLLING_MILLIS));
    }

    private static ProtoWriter sendBackoff() {
        ProtoWriter delays =
                new ProtoWriter().millis(INITIAL, 100).millis(MAX, 1_000).floating(MULTIPLIER, 2);
        return new ProtoWriter().number(MAX_ATTEMPTS, SEND_ATTEMPTS).message(EXPONENTIAL, delays);
    }

    /** RocketMQ's default. The broker schedules retries, except for Rust's FIFO consumer, which follows this policy itself. */
    private static ProtoWriter deliveryBackoff() {
        ProtoWriter delays = new ProtoWriter();
        for (int level = 1; level <= DELIVERY_ATTEMPTS; level++)
            delays.millis(NEXT, SystemProperties.delayOfLevelMillis(level));
        return new ProtoWriter().number(MAX_ATTEMPTS, DELIVERY_ATTEMPTS).message(CUSTOMIZED, delays);
    }
}

package org.larchmq.protocol.rocketmq.grpc;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.message.ProtoMessage;
import org.larchmq.protocol.rocketmq.message.ProtoWriter;

/** The {@code Settings} that a client reports on its telemetry stream, and the broker's answer, without which it does not start. */
@NullMarked
record ClientSettings(ProtoMessage settings) {
    private static final int CLIENT_TYPE = 1, BACKOFF_POLICY = 3, PUBLISHING = 5, SUBSCRIPTION = 6, METRIC = 8;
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
    /** Fields of {@code RetryPolicy} and {@code ExponentialBackoff}, the only strategy that all SDKs know. */
    private static final int MAX_ATTEMPTS = 1, EXPONENTIAL = 2, INITIAL = 1, MAX = 2, MULTIPLIER = 3;
    /** A push consumer's shutdown waits for its poll. */
    private static final int PUSH_POLLING_MILLIS = 5_000;

    private static final int PUSH_BATCH_SIZE = 32;

    List<String> publishedTopics() {
        return settings.message(PUBLISHING).repeated(TOPICS).stream()
                .map(topic -> GrpcMessages.name(new ProtoMessage(topic)))
                .toList();
    }

    String group() {
        return GrpcMessages.name(settings.message(SUBSCRIPTION).message(GROUP));
    }

    Map<String, Filter> subscriptions() {
        Map<String, Filter> filters = new LinkedHashMap<>();
        for (ByteBuffer encoded : settings.message(SUBSCRIPTION).repeated(ENTRIES)) {
            ProtoMessage entry = new ProtoMessage(encoded);
            filters.put(
                    GrpcMessages.name(entry.message(ENTRY_TOPIC)), ReceiveRequest.filter(entry.message(ENTRY_FILTER)));
        }
        return filters;
    }

    ProtoWriter answer(int maxBodyBytes) {
        ProtoWriter answer = new ProtoWriter()
                .number(CLIENT_TYPE, settings.number(CLIENT_TYPE))
                .message(METRIC, new ProtoWriter());
        if (!settings.has(SUBSCRIPTION))
            return answer.message(BACKOFF_POLICY, backoff(3, 100, 1_000))
                    .message(PUBLISHING, new ProtoWriter().number(MAX_BODY_SIZE, maxBodyBytes));
        // The broker keeps each message group in order, so the client may work in parallel.
        return answer.message(BACKOFF_POLICY, backoff(17, 1_000, 1_800_000))
                .message(
                        SUBSCRIPTION,
                        new ProtoWriter()
                                .bytes(GROUP, settings.message(SUBSCRIPTION).bytes(GROUP))
                                .number(FIFO, 0)
                                .number(BATCH_SIZE, PUSH_BATCH_SIZE)
                                .millis(POLLING_TIMEOUT, PUSH_POLLING_MILLIS));
    }

    private static ProtoWriter backoff(int attempts, long initialMillis, long maxMillis) {
        return new ProtoWriter()
                .number(MAX_ATTEMPTS, attempts)
                .message(
                        EXPONENTIAL,
                        new ProtoWriter()
                                .millis(INITIAL, initialMillis)
                                .millis(MAX, maxMillis)
                                .floating(MULTIPLIER, 2));
    }
}

package org.larchmq.protocol.rocketmq.source;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.rocketmq.remoting.PulledMessage;
import org.larchmq.protocol.rocketmq.remoting.RemotingClient;

/** Pulls the messages of a queue up to {@link SourceQueue#max}, without committing. Holds one response at a time. */
@NullMarked
public final class QueueReader {
    private static final int PULL_MESSAGE = 11;
    private static final int NOT_FOUND = 19, RETRY_IMMEDIATELY = 20, OFFSET_MOVED = 21;
    private static final int HAS_SUBSCRIPTION = 4;
    private static final int MAX_MESSAGES = 256;

    private final SourceQueue queue;
    private final ArrayDeque<PulledMessage> pulled = new ArrayDeque<>();
    private long next;

    public QueueReader(SourceQueue queue, long from) {
        this.queue = queue;
        this.next = Math.max(from, queue.min());
    }

    /** Returns null at the end. Offsets ascend, and skip what RocketMQ has deleted. */
    public @Nullable PulledMessage next() throws IOException {
        while (pulled.isEmpty() && next < queue.max()) pull();
        return pulled.poll();
    }

    private void pull() throws IOException {
        Map<String, Object> fields = new HashMap<>(Map.of("topic", queue.topic(), "queueId", queue.id()));
        fields.putAll(Map.of("consumerGroup", SourceBroker.TOOLS_GROUP, "queueOffset", next));
        fields.putAll(Map.of("sysFlag", HAS_SUBSCRIPTION, "subscription", "*", "expressionType", "TAG"));
        fields.putAll(Map.of("maxMsgNums", MAX_MESSAGES, "subVersion", 0));
        fields.putAll(Map.of("commitOffset", 0, "suspendTimeoutMillis", 0));
        RemotingClient.Response response = queue.broker()
                .client()
                .call("read " + queue.name(), PULL_MESSAGE, fields, NOT_FOUND, RETRY_IMMEDIATELY, OFFSET_MOVED);
        long following = response.fields().number("nextBeginOffset", next);
        if (following <= next) {
            throw new RemotingClient.RefusedException("RocketMQ returns no message at offset " + next + " of "
                    + queue.name() + " (" + response.remark() + ")");
        }
        for (PulledMessage message : PulledMessage.decodeAll(response.body())) {
            if (message.offset() < next || message.offset() >= following) {
                throw new RemotingClient.RefusedException(
                        "RocketMQ returns offset " + message.offset() + " instead of " + next + " of " + queue.name());
            }
            next = message.offset() + 1;
            if (message.offset() < queue.max()) pulled.add(message);
        }
        next = following;
    }
}

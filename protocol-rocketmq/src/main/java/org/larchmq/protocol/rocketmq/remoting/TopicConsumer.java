package org.larchmq.protocol.rocketmq.remoting;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Subscriber;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.rocketmq.remoting.CommandWriter.Response;
import org.larchmq.protocol.session.EdgeDelivery;
import org.larchmq.protocol.session.EdgeSession;

/**
 * Presents one consumer of a subscription as a topic's queues. A queue numbers its deliveries from the offset that the client asks
 * for, and a committed offset acknowledges those below it.
 *
 * <p>For a concurrent push consumer, any waiting pull takes the next messages. Other consumers rely on the order within a queue:
 * their messages are buffered for the queue that the producer chose, and the broker leases each queue to one consumer at a time.
 */
@NullMarked
final class TopicConsumer implements Subscriber.Listener {
    /** An orderly consumer's offsets start here. That identifies it after a reconnect, when it pulls long before it locks. */
    static final long ORDERLY_OFFSETS = 1L << 40;

    private static final int MAX_BUFFERED_MESSAGES = 4096;
    private static final int MAX_BUFFERED_BYTES = 4 << 20;
    /** Charged to the connection, because a client can create queues without any permission. */
    private static final int QUEUE_BYTES = 256;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final Executor beforeFlush;
    private final Retries retries;
    private final String group;
    private final String topic;
    private final Subscriber subscriber;
    private final List<PullQueue> queues = new ArrayList<>();
    private final ArrayDeque<PullQueue.Buffered> forAnyQueue = new ArrayDeque<>(0);
    private int bufferedMessages;
    private long bufferedBytes;
    private boolean isOrderly;
    private boolean mayBeOrderly;
    private boolean isClustering;
    private boolean isServeScheduled;
    private boolean isRewinding;

    TopicConsumer(
            EdgeConnection connection,
            EdgeSession session,
            RocketMqSettings settings,
            Executor beforeFlush,
            Retries retries,
            String group,
            String topic) {
        this.connection = connection;
        this.session = session;
        this.beforeFlush = beforeFlush;
        this.retries = retries;
        this.group = group;
        this.topic = topic;
        this.subscriber = new Subscriber(session, group, topic, settings, this);
        int count = topic.startsWith(Topics.RETRY) ? 1 : settings.queues();
        connection.memory().reserve((long) count * QUEUE_BYTES);
        for (int id = 0; id < count; id++) queues.add(new PullQueue(retries, this::removedFromBuffer));
    }

    /** The broker retries within the subscription, so a retry topic needs none and stays empty. */
    private boolean isRetryTopic() {
        return topic.startsWith(Topics.RETRY);
    }

    boolean isSubscribed() {
        return isRetryTopic() || subscriber.terms() != null;
    }

    void markOrderly() {
        isOrderly = true;
    }

    /** Keeps the order on this connection for a client that may have locked on an earlier one. */
    void assumeOrderly() {
        mayBeOrderly = true;
    }

    /** Whether the client has asked for a committed offset, which a broadcasting one never does. */
    boolean isClustering() {
        return isClustering;
    }

    void subscribe(Filter filter, GroupStart start, boolean isPolled, Consumer<Answer> done) {
        boolean needsLeases = start != GroupStart.NONE && (isOrderly || mayBeOrderly || isPolled);
        if (isRetryTopic()) done.accept(Answer.DONE);
        else
            subscriber.subscribe(
                    new Subscriber.Terms(filter, needsLeases ? Handling.ORDERED : Handling.ACKNOWLEDGED, start), done);
    }

    private boolean isBroadcasting() {
        Subscriber.Terms terms = subscriber.terms();
        return terms != null && terms.isBroadcasting();
    }

    private boolean keepsQueues() {
        Subscriber.Terms terms = subscriber.terms();
        return terms != null && (terms.isBroadcasting() || terms.handling() == Handling.ORDERED);
    }

    private PullQueue queue(int id) {
        if (id < 0 || id >= queues.size())
            throw ProtocolException.malformed(
                    topic + " has the queues 0 to " + (queues.size() - 1) + " (rocketmq.queues), not " + id);
        return queues.get(id);
    }

    long startOffset(int queueId) {
        isClustering = true;
        return Math.max(queue(queueId).committedOffset(), isOrderly ? ORDERLY_OFFSETS : 0);
    }

    void commit(int queueId, long offset) {
        queue(queueId).commit(offset);
    }

    void pull(Pull pull, Response response) {
        PullQueue queue = queue(pull.queueId());
        queue.respondEmpty();
        queue.commit(isBroadcasting() ? pull.offset() : pull.commitOffset());
        if (queue.redirectIfCommitted(pull, response)) return;
        if (queue.moveTo(pull.offset())) pauseForRewind();
        if (isOrderly && pull.offset() < ORDERLY_OFFSETS) queue.moveTo(ORDERLY_OFFSETS);
        queue.await(
                pull,
                response,
                connection.schedule(
                        () -> {
                            queue.respondEmpty();
                            scheduleServe();
                        },
                        queue.waitMillis(pull)));
        scheduleServe();
    }

    /** Deliveries in flight would overtake the requeued ones, so they are taken back first. */
    private void pauseForRewind() {
        isRewinding = true;
        subscriber.setCredit(0);
        subscriber.drain(() -> session.sync(answer -> {
            isRewinding = false;
            scheduleServe();
        }));
    }

    @Override
    public boolean hasRoom() {
        return bufferedBytes < MAX_BUFFERED_BYTES;
    }

    @Override
    public void deliver(EdgeDelivery delivery, RocketMessage message) {
        String messageGroup = message.properties().get(SystemProperties.GROUP);
        int queueId = Math.floorMod(
                messageGroup != null ? messageGroup.hashCode() : Math.max(0, message.queueId()), queues.size());
        long token = retries.nextToken();
        ByteBuffer encoded = RemotingMessages.encode(
                topic,
                message,
                queueId,
                token,
                delivery.deliveryCount() - 1,
                connection.route().dialled());
        bufferOf(queues.get(queueId))
                .add(new PullQueue.Buffered(
                        new Retries.Delivered(token, group, message.uniqueKey(), delivery), encoded));
        bufferedMessages++;
        bufferedBytes += encoded.remaining();
        connection.memory().addOutput(encoded.remaining());
        scheduleServe();
    }

    private ArrayDeque<PullQueue.Buffered> bufferOf(PullQueue queue) {
        return keepsQueues() ? queue.buffer() : forAnyQueue;
    }

    private void removedFromBuffer(PullQueue.Buffered message) {
        bufferedMessages--;
        bufferedBytes -= message.encoded().remaining();
        connection.memory().addOutput(-message.encoded().remaining());
    }

    /** Responses wait for the flush, so that each carries all that the broker has delivered in this cycle. */
    private void scheduleServe() {
        if (!isServeScheduled) beforeFlush.execute(this::serve);
        isServeScheduled = true;
    }

    private void serve() {
        isServeScheduled = false;
        int wanted = 0;
        boolean needsDrain = false;
        for (PullQueue queue : queues) {
            queue.respondFrom(bufferOf(queue));
            wanted += queue.wantedMessages();
            needsDrain |= queue.hasNonBlockingPull();
        }
        if (isRewinding) return;
        subscriber.setCredit(wanted > 0 && keepsQueues() ? MAX_BUFFERED_MESSAGES - bufferedMessages : wanted);
        if (!needsDrain) return;
        if (hasRoom()) subscriber.drain(this::drained);
        else drained();
    }

    private void drained() {
        for (PullQueue queue : queues) {
            queue.respondFrom(bufferOf(queue));
            if (queue.hasNonBlockingPull()) queue.respondEmpty();
        }
        scheduleServe();
    }

    @Override
    public void requeued() {
        isRewinding = false;
        while (!forAnyQueue.isEmpty()) removedFromBuffer(forAnyQueue.remove());
        queues.forEach(PullQueue::reset);
    }

    void close() {
        if (!connection.isOpen()) queues.forEach(PullQueue::respondUnavailable);
        subscriber.close();
        requeued();
        connection.memory().release((long) queues.size() * QUEUE_BYTES);
    }
}

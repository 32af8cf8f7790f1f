package org.larchmq.protocol.rocketmq.emulation;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest.GroupStart;
import org.larchmq.broker.session.ConsumerRequest.Handling;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.client.Filter;
import org.larchmq.protocol.rocketmq.client.Pull;
import org.larchmq.protocol.rocketmq.client.PullReply;
import org.larchmq.protocol.rocketmq.client.Subscriber;
import org.larchmq.protocol.rocketmq.client.Topics;
import org.larchmq.protocol.rocketmq.message.RocketMessage;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.session.EdgeDelivery;
import org.larchmq.protocol.session.EdgeSession;

/**
 * Presents one consumer of a subscription as a topic's queues. A queue numbers its deliveries from the offset that the client asks
 * for, and a committed offset acknowledges those below it.
 *
 * <p>For a concurrent push consumer, any waiting pull takes the next messages. Other consumers rely on the order within a queue:
 * their messages are buffered for the queue that the producer chose, and the broker leases each queue to one consumer at a time.
 *
 * <p>A client whose group also reads by position knows the other members, and pulls only its share of the queues. Messages then go
 * to the queues that it does pull, and return from those that it abandons.
 */
@NullMarked
final class TopicConsumer implements Subscriber.Listener {
    /** An orderly consumer's offsets start here. That identifies it after a reconnect, when it pulls long before it locks. */
    static final long ORDERLY_OFFSETS = 1L << 40;

    private static final int MAX_BUFFERED_MESSAGES = 4096;
    private static final int MAX_BUFFERED_BYTES = 4 << 20;
    /** Charged to the connection, because a client can create queues without any permission. */
    private static final int QUEUE_BYTES = 256;

    private static final long SWEEP_MILLIS = 5_000;

    private final EdgeConnection connection;
    private final EdgeSession session;
    private final Executor beforeFlush;
    private final DeliveryEncoder encoder;
    private final Retries retries;
    private final String group;
    private final String topic;
    private final Subscriber subscriber;
    private final List<PullQueue> queues = new ArrayList<>();
    private final ArrayDeque<PullQueue.Buffered> forAnyQueue = new ArrayDeque<>(0);
    /** While the client pulls only some queues: the one that serves each of the producers' queues. */
    private final Map<Integer, Integer> substitutes = new HashMap<>(0);

    private @Nullable Future<?> sweep;
    private int queueCount;
    private int bufferedMessages;
    private long bufferedBytes;
    private boolean isOrderly;
    private boolean mayBeOrderly;
    private boolean isClustering;
    private boolean isServeScheduled;
    private boolean isRewinding;
    private boolean isStopped;

    TopicConsumer(
            EdgeConnection connection,
            EdgeSession session,
            RocketMqSettings settings,
            Executor beforeFlush,
            DeliveryEncoder encoder,
            Retries retries,
            String group,
            String topic) {
        this.connection = connection;
        this.session = session;
        this.beforeFlush = beforeFlush;
        this.encoder = encoder;
        this.retries = retries;
        this.group = group;
        this.topic = topic;
        this.subscriber = new Subscriber(session, group, topic, settings, this);
        setQueueCount(isRetryTopic() ? 1 : settings.queues());
    }

    /** Sets the number of queues that get messages. */
    void setQueueCount(int count) {
        queue(count - 1);
        queueCount = count;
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

    boolean isBroadcasting() {
        Subscriber.Terms terms = subscriber.terms();
        return terms != null && terms.isBroadcasting();
    }

    private boolean keepsQueues() {
        Subscriber.Terms terms = subscriber.terms();
        return terms != null && (terms.isBroadcasting() || terms.handling() == Handling.ORDERED);
    }

    /** A route may list more queues than get messages, as after an upgrade. They stay empty. */
    private PullQueue queue(int id) {
        if (id < 0 || id >= PositionRequest.MAX_READ_QUEUES)
            throw ProtocolException.malformed(topic + " has no queue " + id);
        while (queues.size() <= id) {
            connection.memory().reserve(QUEUE_BYTES);
            queues.add(new PullQueue(retries, this::removedFromBuffer));
        }
        return queues.get(id);
    }

    long startOffset(int queueId) {
        isClustering = true;
        return Math.max(queue(queueId).committedOffset(), isOrderly ? ORDERLY_OFFSETS : 0);
    }

    void commit(int queueId, long offset) {
        queue(queueId).commit(offset);
    }

    void pull(Pull pull, PullReply response) {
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
        int queueId = servingQueue(Math.floorMod(
                messageGroup != null ? messageGroup.hashCode() : Math.max(0, message.queueId()), queueCount));
        long token = retries.nextToken();
        message.properties().put(SystemProperties.TOKEN, Long.toString(token));
        ByteBuffer encoded = encoder.encode(topic, message, queueId, token, delivery.deliveryCount() - 1);
        bufferOf(queues.get(queueId))
                .add(new PullQueue.Buffered(
                        new Retries.Delivered(token, group, message.uniqueKey(), delivery), encoded));
        bufferedMessages++;
        bufferedBytes += encoded.remaining();
        connection.memory().addOutput(encoded.remaining());
        scheduleServe();
    }

    /** From now on, the client may pull only some of the queues. */
    void markDivided() {
        if (sweep == null) sweep = connection.schedule(this::requeueAbandoned, SWEEP_MILLIS);
    }

    private void requeueAbandoned() {
        for (PullQueue queue : queues) {
            queue.countSweep();
            if (!queue.isAbandoned() || !queue.holdsDeliveries()) continue;
            queue.reset();
            pauseForRewind();
        }
        sweep = connection.schedule(this::requeueAbandoned, SWEEP_MILLIS);
    }

    /** Keeps the order: the choice changes only while the chosen queue has no messages. */
    private int servingQueue(int wanted) {
        if (sweep == null || !keepsQueues()) return wanted;
        int current = substitutes.getOrDefault(wanted, wanted);
        if (queues.get(current).holdsDeliveries()) return current;
        int[] pulled = IntStream.range(0, queueCount)
                .filter(id -> !queues.get(id).isAbandoned())
                .toArray();
        int next = pulled.length > 0 && queues.get(wanted).isAbandoned() ? pulled[wanted % pulled.length] : wanted;
        substitutes.put(wanted, next);
        return next;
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
        if (isStopped) return;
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
        if (isStopped) return;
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

    /** Gives the client no further messages. It can still commit and send back those that it has. */
    void stopDelivering() {
        isStopped = true;
        subscriber.setCredit(0);
    }

    boolean isOrderly() {
        return isOrderly;
    }

    List<Integer> uncommittedQueues() {
        return IntStream.range(0, queues.size())
                .filter(id -> queues.get(id).hasUncommitted())
                .boxed()
                .toList();
    }

    void close() {
        if (sweep != null) sweep.cancel(false);
        if (!connection.isOpen()) queues.forEach(PullQueue::respondUnavailable);
        subscriber.close();
        requeued();
        connection.memory().release((long) queues.size() * QUEUE_BYTES);
    }
}

package remoting;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.store.LocalFileOffsetStore;
import org.apache.rocketmq.client.consumer.store.OffsetStore;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** A push consumer, and the messages that it has processed. */
@SuppressWarnings("deprecation")
final class Member extends Expectations {
    /** Makes the broker choose the delay of a retry. */
    static final int DEFAULT_DELAY = 0;

    final DefaultMQPushConsumer consumer;
    private final Queue<MessageExt> processed = new ConcurrentLinkedQueue<>();

    Member(DefaultMQPushConsumer consumer) {
        this.consumer = consumer;
    }

    Member from(ConsumeFromWhere start) {
        consumer.setConsumeFromWhere(start);
        return this;
    }

    Member maxRetries(int count) {
        consumer.setMaxReconsumeTimes(count);
        return this;
    }

    /** The instance name identifies the file with the consumer's offsets. */
    Member broadcasting(String instance) {
        // the enum's package differs between the versions
        consumer.setMessageModel(Enum.valueOf(consumer.getMessageModel().getDeclaringClass(), "BROADCASTING"));
        consumer.setInstanceName(instance);
        return this;
    }

    Member start() throws Exception {
        return start(DEFAULT_DELAY, message -> true);
    }

    /** A message that the handler rejects is retried after the delay of this level. */
    Member start(int delayLevel, Predicate<MessageExt> handler) throws Exception {
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(delayLevel);
            if (!messages.stream().allMatch(handler)) return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            processed.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return this;
    }

    /** A message that the handler rejects suspends its queue. */
    Member startOrderly(Predicate<MessageExt> handler) throws Exception {
        consumer.setSuspendCurrentQueueTimeMillis(200);
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            if (!messages.stream().allMatch(handler)) return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            processed.addAll(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        return this;
    }

    List<MessageExt> messages() {
        return List.copyOf(processed);
    }

    List<MessageExt> awaitMessages(int count) throws Exception {
        eventually(() -> expectAtLeast(count, processed.size()));
        return messages();
    }

    /** Waits until the consumer has committed the end of its queues, so that no duplicate can still be on its way. */
    Member expectExactly(List<String> bodies) throws Exception {
        eventually(() -> {
            if (processed.size() < bodies.size()) expectInAnyOrder(bodies, Fixture.bodies(messages()));
            for (MessageQueue queue : assigned()) {
                long end = Fixture.PRODUCER.maxOffset(queue);
                if (end > 0) expectCommitted(queue, end);
            }
        });
        expectInAnyOrder(bodies, Fixture.bodies(messages()));
        return this;
    }

    void awaitCommitted(MessageQueue queue, long offset) throws Exception {
        eventually(() -> expectCommitted(queue, offset));
    }

    /** Commits now; the client's timer would first do so after ten seconds. */
    private void expectCommitted(MessageQueue queue, long offset) {
        OffsetStore offsets = consumer.getOffsetStore();
        expect(Map.of(queue, offset), Map.of(queue, offsets.readOffset(queue, ReadOffsetType.READ_FROM_MEMORY)));
        if (offsets instanceof LocalFileOffsetStore) return;
        offsets.persist(queue);
        expect(Map.of(queue, offset), Map.of(queue, Fixture.committed(consumer.getConsumerGroup(), queue)));
    }

    /** The sorted numbers of the queues that the consumer reads, without its retry queue. */
    List<Integer> queueIds() {
        return assigned().stream()
                .filter(queue -> !isRetry(queue))
                .map(MessageQueue::getQueueId)
                .sorted()
                .toList();
    }

    Member awaitQueues(int count) throws Exception {
        await(count, () -> queueIds().size());
        return this;
    }

    private static boolean isRetry(MessageQueue queue) {
        return queue.getTopic().startsWith("%RETRY%");
    }

    private Set<MessageQueue> assigned() {
        return consumer.getDefaultMQPushConsumerImpl()
                .getRebalanceImpl()
                .getProcessQueueTable()
                .keySet();
    }

    void stop() {
        consumer.shutdown();
    }
}

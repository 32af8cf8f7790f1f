package remoting;

import java.util.List;
import java.util.Random;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Pull and lite pull consumers, which choose their offsets. */
@SuppressWarnings("deprecation")
final class Pulls extends Fixture {
    private static List<Object> summary(PullResult result) {
        return List.of(
                result.getPullStatus(), result.getNextBeginOffset(), result.getMinOffset(), result.getMaxOffset());
    }

    @Scenario
    void jobDrainsQueueByQueue() throws Exception {
        fill(createTopic(8), 0, 2_000);
        DefaultMQPullConsumer consumer = puller();
        for (MessageQueue queue : consumer.fetchSubscribeMessageQueues(topic)) {
            expect(0L, consumer.fetchConsumeOffset(queue, true));
            expect(numbered(queue, 0, 2_000), bodies(drain(consumer, queue, 0)));
            commit(consumer, queue, 2_000);
        }
    }

    @Scenario
    void ownOffsetSurvivesARestart() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 13);
        DefaultMQPullConsumer consumer = puller();
        PullResult first = consumer.pull(queue, "*", 0, 10);
        expect(List.of(PullStatus.FOUND, 10L, 0L, 13L), summary(first));
        consumer.shutdown();
        expect(numbered(queue, 10, 13), bodies(drain(puller(), queue, first.getNextBeginOffset())));
        expect(0L, committed(group, queue));
    }

    @Scenario
    void offsetAlwaysNamesTheSameMessage() throws Exception {
        List<MessageQueue> queues = createTopic(3);
        fill(queues, 0, 1_000);
        fill(queues, 1_000, 3_000);
        DefaultMQPullConsumer consumer = puller();
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            MessageQueue queue = queues.get(random.nextInt(3));
            int offset = random.nextInt(2_998);
            if (i % 5 == 0) commit(consumer, queue, random.nextInt(3_000));
            if (i == 50) disconnect(consumer);
            List<MessageExt> pulled = consumer.pull(queue, "*", offset, 2).getMsgFoundList();
            expect(numbered(queue, offset, offset + 2), bodies(pulled));
            expect(List.of((long) offset, offset + 1L), offsets(pulled));
        }
    }

    @Scenario
    void commitMovesInBothDirectionsInOneQueueAndGroup() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        fill(queues, 0, 10);
        DefaultMQPullConsumer consumer = puller();
        commit(consumer, queues.get(1), 5);
        commit(puller(group + "-other"), queues.get(0), 6);
        for (long offset : new long[] {7, 3, 10, 0, 10, 4}) {
            commit(consumer, queues.get(0), offset);
            expect(offset, committed(group, queues.get(0)));
            expect(5L, committed(group, queues.get(1)));
            expect(6L, committed(group + "-other", queues.get(0)));
        }
        consumer.shutdown();
        member().start().expectExactly(concat(numbered(queues.get(0), 4, 10), numbered(queues.get(1), 5, 10)));
    }

    @Scenario
    void pullConsumerRewindsAStoppedPushGroup() throws Exception {
        MessageQueue queue = createQueue();
        member().start().expectExactly(fill(queue, 0, 10)).stop();
        DefaultMQPullConsumer consumer = puller();
        expect(numbered(queue, 0, 10), bodies(drain(consumer, queue, 0)));
        commit(consumer, queue, 6);
        consumer.shutdown();
        member().start().expectExactly(numbered(queue, 6, 10));
    }

    @Scenario
    void emptyQueueAndEndOfQueueHaveNoNewMessage() throws Exception {
        MessageQueue queue = createQueue();
        DefaultMQPullConsumer consumer = puller();
        expect(List.of(0L, 0L), List.of(consumer.minOffset(queue), consumer.maxOffset(queue)));
        expect(0L, consumer.searchOffset(queue, System.currentTimeMillis()));
        expect(List.of(PullStatus.NO_NEW_MSG, 0L, 0L, 0L), summary(consumer.pull(queue, "*", 0, 32)));
        expect(List.of(PullStatus.OFFSET_ILLEGAL, 0L, 0L, 0L), summary(consumer.pull(queue, "*", 5, 32)));
        fill(queue, 0, 3);
        expect(List.of(PullStatus.NO_NEW_MSG, 3L, 0L, 3L), summary(consumer.pull(queue, "*", 3, 32)));
    }

    @Scenario
    void pullBeyondTheEndIsRedirected() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 10);
        DefaultMQPullConsumer consumer = puller();
        long next = differs("Pull beyond the end of a queue", 10L, 0L);
        expect(List.of(PullStatus.OFFSET_ILLEGAL, next, 0L, 10L), summary(consumer.pull(queue, "*", 11, 32)));
        commit(consumer, queue, 4);
        next = differs("Pull beyond the end of a queue", 10L, 4L);
        expect(next, consumer.pull(queue, "*", 1L << 50, 32).getNextBeginOffset());
    }

    @Scenario
    void commitBeyondTheEnd() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 10);
        DefaultMQPullConsumer consumer = puller();
        commit(consumer, queue, 4);
        expect(
                differs("Commit beyond the end of a queue", List.of(false, 99L), List.of(true, 4L)),
                List.of(isRefused(() -> commit(consumer, queue, 99)), committed(group, queue)));
    }

    @Scenario
    void pullFromAMissingQueueIsRefused() throws Exception {
        var missing = new MessageQueue(topic, createQueue().getBrokerName(), 1);
        DefaultMQPullConsumer consumer = puller();
        expect(true, isRefused(() -> consumer.pull(missing, "*", 0, 32)));
    }

    @Scenario
    void blockingPullWaitsForTheNextMessage() throws Exception {
        MessageQueue queue = createQueue();
        DefaultMQPullConsumer consumer = puller();
        consumer.setBrokerSuspendMaxTimeMillis(1_000);
        long before = System.currentTimeMillis();
        expect(List.of(PullStatus.NO_NEW_MSG, 0L, 0L, 0L), summary(consumer.pullBlockIfNotFound(queue, "*", 0, 32)));
        expectAtLeast(before + 900, System.currentTimeMillis());
        consumer.setBrokerSuspendMaxTimeMillis(25_000);
        Message delayed = message("next");
        delayed.setDelayTimeLevel(1);
        PRODUCER.send(delayed, queue);
        expect(List.of(PullStatus.FOUND, 1L, 0L, 1L), summary(consumer.pullBlockIfNotFound(queue, "*", 0, 32)));
    }

    @Scenario
    void timeFindsTheFirstLaterMessage() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        MessageQueue queue = queues.get(1);
        fill(queues, 0, 5);
        long between = passSecond();
        fill(queue, 5, 8);
        List<MessageExt> stored = stored(queue, 8);
        expect(0L, PRODUCER.searchOffset(queue, 0));
        expect(5L, PRODUCER.searchOffset(queue, between));
        expect(5L, PRODUCER.searchOffset(queue, stored.get(5).getStoreTimestamp()));
        expect(5L, PRODUCER.searchOffset(queues.get(0), between));
        expect(8L, PRODUCER.searchOffset(queue, Long.MAX_VALUE));
        expect(stored.get(0).getStoreTimestamp(), PRODUCER.earliestMsgStoreTime(queue));
    }

    @Scenario
    void liteConsumerResumesAndSeeks() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 10);
        DefaultLitePullConsumer first = assigned(group, queue);
        expect(numbered(queue, 0, 10), poll(first, 10));
        first.commitSync();
        first.getOffsetStore().persist(queue);
        await(10L, () -> committed(group, queue));
        first.shutdown();

        DefaultLitePullConsumer next = assigned(group, queue);
        expect(10L, next.committed(queue));
        expect(0L, next.offsetForTimestamp(queue, 0L));
        expect(fill(queue, 10, 11), poll(next, 1));
        seek(next, queue, () -> next.seek(queue, 7));
        expect(numbered(queue, 7, 11), poll(next, 4));
        seek(next, queue, () -> next.seekToBegin(queue));
        expect(numbered(queue, 0, 11), poll(next, 11));
        expect(true, isRefused(() -> next.seek(queue, 12)));
        seek(next, queue, () -> next.seekToEnd(queue));
        expect(fill(queue, 11, 12), poll(next, 1));
    }

    /** The client loses a seek that coincides with the start of a pull, so it is paused meanwhile. */
    private static void seek(DefaultLitePullConsumer consumer, MessageQueue queue, Action seek) throws Exception {
        consumer.pause(List.of(queue));
        seek.run();
        consumer.resume(List.of(queue));
    }

    @Scenario
    void liteConsumerGetsUncommittedMessagesAgain() throws Exception {
        List<String> sent = fill(createTopic(4), 0, 20);
        for (int run = 0; run < 2; run++) {
            DefaultLitePullConsumer consumer = lite(group);
            consumer.subscribe(topic, "*");
            consumer.start();
            expectInAnyOrder(sent, poll(consumer, 80));
            consumer.shutdown();
        }
    }

    @Scenario
    void liteConsumersOfOneGroupReadTheirAssignedQueues() throws Exception {
        List<MessageQueue> queues = createTopic(3);
        fill(queues, 0, 30);
        for (MessageQueue queue : List.of(queues.get(2), queues.get(0), queues.get(2)))
            expect(numbered(queue, 0, 30), poll(assigned(group, queue), 30));
    }
}

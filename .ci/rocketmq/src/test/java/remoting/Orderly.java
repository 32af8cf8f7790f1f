package remoting;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.impl.consumer.RebalanceImpl;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Orderly consumers and their queue locks. */
@SuppressWarnings("deprecation")
final class Orderly extends Fixture {
    private final Queue<MessageExt> processed = new ConcurrentLinkedQueue<>();
    private volatile boolean isReleased;

    /** Starts a member that suspends each queue at this offset until the scenario releases it. */
    private Member startUpTo(int offset) throws Exception {
        return member().startOrderly(
                        message -> (isReleased || message.getQueueOffset() < offset) && processed.add(message));
    }

    private void expectEachOnceInOrder(List<MessageQueue> queues, int count) {
        for (MessageQueue queue : queues) {
            Stream<MessageExt> ofQueue = processed.stream().filter(each -> each.getQueueId() == queue.getQueueId());
            expect(numbered(queue, 0, count), bodies(ofQueue.toList()));
        }
    }

    @Scenario
    void topicWithOneQueueHasATotalOrder() throws Exception {
        MessageQueue queue = createQueue();
        expect(List.of(queue), readQueues(topic));
        for (String body : numbered(queue, 0, 400)) PRODUCER.send(message(body));
        member().startOrderly(processed::add).expectExactly(numbered(queue, 0, 400));
        expectEachOnceInOrder(List.of(queue), 400);
    }

    @Scenario
    void lostConnectionRepeatsNothing() throws Exception {
        List<MessageQueue> queues = createTopic(8);
        fill(queues, 0, 200);
        Member member = startUpTo(50);
        member.awaitMessages(400);
        disconnect(member.consumer);
        isReleased = true;
        fill(queues, 200, 210);
        member.expectExactly(numbered(queues, 0, 210));
        expectEachOnceInOrder(queues, 210);
    }

    @Scenario
    void secondMemberTakesHalfOfABacklog() throws Exception {
        List<MessageQueue> queues = createTopic(8);
        fill(queues, 0, 1_500);
        Member first = startUpTo(25);
        for (MessageQueue queue : queues) first.awaitCommitted(queue, 25);
        member().startOrderly(processed::add).expectExactly(numbered(queues.subList(4, 8), 25, 1_500));
        isReleased = true;
        first.expectExactly(concat(numbered(queues, 0, 25), numbered(queues.subList(0, 4), 25, 1_500)));
        expectEachOnceInOrder(queues, 1_500);
    }

    @Scenario
    void successorContinuesAtTheSuspendedMessage() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        fill(queues, 0, 40);
        Member first = startUpTo(15);
        for (MessageQueue queue : queues) first.awaitCommitted(queue, 15);
        first.stop();
        member().startOrderly(processed::add).expectExactly(numbered(queues, 15, 40));
        expectEachOnceInOrder(queues, 40);
    }

    @Scenario
    void suspendedQueueDoesNotStopTheOthers() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        fill(queues.get(0), 0, 6_000);
        List<String> others = fill(queues.get(1), 0, 20);
        Member member = member().startOrderly(message -> message.getQueueId() == 1);
        expect(others, bodies(member.awaitMessages(20)));
        expect(0L, committed(group, queues.get(0)));
    }

    @Scenario
    void exhaustedMessageIsDeadLetteredAndItsQueueContinues() throws Exception {
        fill(createQueue(), 0, 3);
        List<String> attempts = new CopyOnWriteArrayList<>();
        Member member = member().maxRetries(2).startOrderly(message -> {
            attempts.add(body(message) + "#" + message.getReconsumeTimes());
            return !body(message).equals("0:1");
        });
        member.expectExactly(List.of("0:0", "0:2"));
        member(group + "-support", "%DLQ%" + group).start().expectExactly(List.of("0:1"));
        expect(List.of("0:0#0", "0:1#0", "0:1#1", "0:1#2", "0:2#0"), attempts);
    }

    /** Gives access to the lock requests, without a consumer that renews or releases locks by itself. */
    private static RebalanceImpl locks(DefaultMQPullConsumer consumer) {
        return consumer.getDefaultMQPullConsumerImpl().getRebalanceImpl();
    }

    @Scenario
    void lockExcludesTheGroupsOtherMembersUntilItIsReleased() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        MessageQueue queue = queues.get(0);
        DefaultMQPullConsumer owningConsumer = puller();
        RebalanceImpl owner = locks(owningConsumer);
        RebalanceImpl rival = locks(puller());
        RebalanceImpl otherGroup = locks(puller(group + "-other"));
        await(true, () -> otherGroup.lock(queue) && rival.lock(queues.get(1)) && owner.lock(queue));
        expect(false, rival.lock(queue));
        rival.unlock(queue, false);
        expect(false, rival.lock(queue));
        disconnect(owningConsumer);
        expect(false, rival.lock(queue));
        await(true, () -> owner.lock(queue));
        owner.unlock(queue, false);
        await(true, () -> rival.lock(queue));
        expect(false, owner.lock(queue));
    }

    @Scenario(slow = true)
    void lockExpiresAfterAMinute() throws Exception {
        MessageQueue queue = createQueue();
        RebalanceImpl owner = locks(puller());
        RebalanceImpl rival = locks(puller());
        long before = System.currentTimeMillis();
        await(true, () -> owner.lock(queue));
        await(true, () -> rival.lock(queue));
        expectAtLeast(before + 60_000, System.currentTimeMillis());
    }
}

package remoting;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.consumer.AllocateMessageQueueStrategy;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragelyByCircle;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueByConfig;
import org.apache.rocketmq.client.consumer.store.LocalFileOffsetStore;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/** How concurrent push consumers divide a topic, and what happens when they come and go. */
@SuppressWarnings("deprecation")
final class Groups extends Fixture {
    private static final int NOTIFY_CONSUMER_IDS_CHANGED = 40;

    private Member start(AllocateMessageQueueStrategy strategy) throws Exception {
        Member member = member();
        member.consumer.setAllocateMessageQueueStrategy(strategy);
        return member.start();
    }

    @Scenario
    void queuesMoveWhenMembersJoinAndLeave() throws Exception {
        List<MessageQueue> queues = createTopic(4);
        Member first = member().start().expectExactly(fill(queues, 0, 10));
        Member second = member().start();
        await(List.of(List.of(0, 1), List.of(2, 3)), () -> List.of(first.queueIds(), second.queueIds()));
        fill(queues, 10, 20);
        first.expectExactly(concat(numbered(queues, 0, 10), numbered(queues.subList(0, 2), 10, 20)))
                .stop();
        second.expectExactly(concat(numbered(queues.subList(2, 4), 10, 20), fill(queues, 20, 30)));
    }

    @Scenario
    void membersAreListedAndNotified() throws Exception {
        createTopic(2);
        AtomicInteger notifications = new AtomicInteger();
        RPCHook counter = new RPCHook() {
            @Override
            public void doBeforeRequest(String address, RemotingCommand request) {
                if (request.getCode() == NOTIFY_CONSUMER_IDS_CHANGED) notifications.incrementAndGet();
            }

            @Override
            public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {}
        };
        var first = new DefaultMQPushConsumer(group, counter, new AllocateMessageQueueAveragely());
        member(first, topic, MessageSelector.byTag("*")).start().awaitQueues(2);
        notifications.set(0);
        Member second = member().start().awaitQueues(1);
        expectInAnyOrder(List.of(first.buildMQClientId(), second.consumer.buildMQClientId()), memberIds());
        await(true, () -> notifications.getAndSet(0) > 0);
        second.stop();
        await(true, () -> notifications.get() > 0);
        await(List.of(first.buildMQClientId()), this::memberIds);
    }

    private List<String> memberIds() throws Exception {
        return api().getConsumerIdListByGroup(brokerAddress(), group, DEADLINE_MILLIS);
    }

    @Scenario
    void allocationByCircle() throws Exception {
        List<MessageQueue> queues = createTopic(3);
        Member first = start(new AllocateMessageQueueAveragelyByCircle());
        Member second = start(new AllocateMessageQueueAveragelyByCircle());
        await(List.of(List.of(0, 2), List.of(1)), () -> List.of(first.queueIds(), second.queueIds()));
        fill(queues, 0, 10);
        first.expectExactly(numbered(List.of(queues.get(0), queues.get(2)), 0, 10));
        second.expectExactly(numbered(queues.get(1), 0, 10));
    }

    @Scenario
    void allocationByConfigurationLeavesOtherQueuesUnread() throws Exception {
        List<MessageQueue> queues = createTopic(3);
        fill(queues, 0, 10);
        var strategy = new AllocateMessageQueueByConfig();
        strategy.setMessageQueueList(List.of(queues.get(2)));
        start(strategy).expectExactly(numbered(queues.get(2), 0, 10)).stop();
        member().start().expectExactly(numbered(queues.subList(0, 2), 0, 10));
    }

    @Scenario
    void memberWithoutAQueueStandsBy() throws Exception {
        MessageQueue queue = createQueue();
        Member active = member().start().awaitQueues(1);
        Member standby = member().start();
        active.expectExactly(fill(queue, 0, 50)).stop();
        standby.expectExactly(fill(queue, 50, 60));
    }

    @Scenario
    void successorStartsAtTheFirstUnfinishedMessage() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 10);
        var never = new CompletableFuture<Boolean>();
        Member crashing = member().start(1, message -> message.getQueueOffset() != 4 || never.join());
        crashing.awaitMessages(9);
        crashing.awaitCommitted(queue, 4);
        // Like a crash, this closes the connections without a last commit or unregistering.
        instance(crashing.consumer).getMQClientAPIImpl().shutdown();
        member().start().expectExactly(numbered(queue, 4, 10));
    }

    @Scenario
    void lostConnectionRepeatsNothing() throws Exception {
        List<MessageQueue> queues = createTopic(4);
        fill(queues, 0, 100);
        var reconnected = new CompletableFuture<Boolean>();
        Member member = member().start(1, message -> message.getQueueOffset() != 50 || reconnected.join());
        member.awaitMessages(200);
        disconnect(member.consumer);
        fill(queues, 100, 110);
        reconnected.complete(true);
        member.expectExactly(numbered(queues, 0, 110));
    }

    @Scenario
    void broadcastingMemberResumesFromItsFile() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        fill(queues, 0, 5);
        Member fromFirst = member().broadcasting(topic + "-a").start();
        Callable<Member> restart = () -> member().broadcasting(topic + "-b")
                .from(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET)
                .start()
                .awaitQueues(2);
        restart.call().expectExactly(fill(queues, 5, 10)).stop();
        disconnect(fromFirst.consumer);
        List<String> meanwhile = fill(queues, 10, 15);
        restart.call().expectExactly(concat(meanwhile, fill(queues, 15, 20)));
        fromFirst.expectExactly(numbered(queues, 0, 20));
    }

    @Scenario(slow = true)
    void broadcastingMemberFollowsAReset() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        List<String> sent = fill(queues, 0, 5);
        Member member = member().broadcasting(topic).start().expectExactly(sent);
        member.consumer.getOffsetStore().persistAll(Set.copyOf(queues));
        api().invokeBrokerToResetOffset(brokerAddress(), topic, group, 1, true, DEADLINE_MILLIS);
        member.expectExactly(concat(sent, sent));
    }

    @Scenario
    void broadcastingMemberStartsAtATime() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        fill(queues, 0, 5);
        Member member = member().broadcasting(topic).from(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
        member.consumer.setConsumeTimestamp(UtilAll.timeMillisToHumanString3(passSecond()));
        List<String> later = fill(queues, 5, 10);
        member.start().expectExactly(later);
    }

    @Scenario
    void pushConsumerStartsAtItsOwnEarlierOffset() throws Exception {
        MessageQueue queue = createQueue();
        member().start().expectExactly(fill(queue, 0, 10)).stop();
        Member member = member();
        member.consumer.setOffsetStore(new LocalFileOffsetStore(instance(PRODUCER), group));
        member.consumer.getOffsetStore().updateOffset(queue, 6, false);
        member.consumer.getOffsetStore().persistAll(Set.of(queue));
        fill(queue, 10, 12);
        member.start().expectExactly(numbered(queue, 6, 12));
    }
}

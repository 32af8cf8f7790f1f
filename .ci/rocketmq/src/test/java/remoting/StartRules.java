package remoting;

import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageQueue;

/** Where a group starts, before and after a topic's first messages have expired. */
@SuppressWarnings("deprecation")
final class StartRules extends Fixture {
    private Member fromLast() throws Exception {
        return member(group + "-last", topic).from(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
    }

    private Member fromTime(long millis) throws Exception {
        Member member = member(group + "-time", topic).from(ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
        member.consumer.setConsumeTimestamp(UtilAll.timeMillisToHumanString3(millis));
        return member;
    }

    @Scenario
    void everyRuleReadsAYoungTopicFromItsStart() throws Exception {
        List<String> sent = fill(createTopic(2), 0, 10);
        for (Member member : List.of(member(), fromLast(), fromTime(passSecond())))
            member.start().expectExactly(sent);
    }

    @Scenario
    void rulesApplyOnceMessagesHaveExpired() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        fill(queues, 0, 10);
        expireMessages();
        fill(queues, 10, 20);
        long between = passSecond();
        fill(queues, 20, 30);
        expect(-1L, committed(group, queues.get(0)));
        Member first = member().start();
        Member time = fromTime(between).start();
        Member last = fromLast().start().awaitQueues(2);
        last.expectExactly(fill(queues, 30, 40)).stop();
        time.expectExactly(numbered(queues, 20, 40));
        first.expectExactly(numbered(queues, 10, 40));
        List<String> meanwhile = fill(queues, 40, 50);
        fromLast().start().expectExactly(meanwhile);
    }

    @Scenario
    void newPullGroupsReadTheOldestMessageBesideAnotherGroup() throws Exception {
        List<MessageQueue> queues = createTopic(8);
        member(group + "-other", topic).start().expectExactly(fill(queues, 0, 10));
        expireMessages();
        List<String> kept = fill(queues, 10, 20);
        DefaultMQPullConsumer consumer = puller();
        for (MessageQueue queue : queues) {
            expect(-1L, committed(group, queue));
            PullResult expired = consumer.pull(queue, "*", 3, 32);
            expect(PullStatus.OFFSET_ILLEGAL, expired.getPullStatus());
            expect(10L, expired.getNextBeginOffset());
            expect(10L, consumer.searchOffset(queue, 0));
            expect(numbered(queue, 10, 20), bodies(drain(consumer, queue, consumer.minOffset(queue))));
            commit(consumer, queue, 20);
        }
        expect(numbered(queues.get(3), 10, 20), poll(assigned(group + "-assigned", queues.get(3)), 10));
        DefaultLitePullConsumer subscribed = lite(group + "-subscribed");
        subscribed.subscribe(topic, "*");
        subscribed.start();
        expectInAnyOrder(kept, poll(subscribed, 80));
    }

    @Scenario
    void groupReturnsAfterTheRetention() throws Exception {
        MessageQueue queue = createQueue();
        member().start().expectExactly(fill(queue, 0, 5)).stop();
        fill(queue, 5, 10);
        expireMessages();
        fill(queue, 10, 15);
        int first = differs("Backlog that is older than the retention", 10, 5);
        member().start().expectExactly(numbered(queue, first, 15));
    }

    @Scenario
    void consumerStartsBeforeItsTopicExists() throws Exception {
        Member member = fromLast().start();
        PRODUCER.send(message("first"));
        member.expectExactly(List.of("first"));
    }
}

package remoting;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Retry and dead-letter topics. */
@SuppressWarnings("deprecation")
final class Retries extends Fixture {
    private static final int NO_RETRY = -1;
    private static final int ONE_SECOND = 1;
    private static final int FIVE_SECONDS = 2;
    private static final int TWO_HOURS = 18;

    private final String retryTopic = "%RETRY%" + group;
    private final String deadLetterTopic = "%DLQ%" + group;

    private static boolean isRetry(MessageExt message) {
        return message.getReconsumeTimes() > 0;
    }

    /** The only queue of a retry or dead-letter topic that has messages. On shards, each has a read queue of its own. */
    private static MessageQueue groupQueue(String name) throws Exception {
        List<MessageQueue> used = new ArrayList<>();
        for (MessageQueue queue : readQueues(name)) {
            if (PRODUCER.maxOffset(queue) > 0) used.add(queue);
        }
        expect(1, used.size());
        return used.get(0);
    }

    private void expectDelays(int level, int... seconds) throws Exception {
        List<String> sent = fill(createQueue(), 0, 1);
        List<Long> times = new CopyOnWriteArrayList<>();
        Member member = member().start(level, message -> {
            times.add(System.currentTimeMillis());
            return message.getReconsumeTimes() == seconds.length;
        });
        member.expectExactly(sent);
        expect(seconds.length + 1, times.size());
        for (int i = 0; i < seconds.length; i++) expectAtLeast(1_000L * seconds[i], times.get(i + 1) - times.get(i));
    }

    @Scenario
    void firstRetryWaitsTenSeconds() throws Exception {
        expectDelays(Member.DEFAULT_DELAY, 10);
    }

    @Scenario(slow = true)
    void secondRetryWaitsThirtySeconds() throws Exception {
        expectDelays(Member.DEFAULT_DELAY, 10, 30);
    }

    @Scenario
    void consumerChoosesTheDelay() throws Exception {
        expectDelays(FIVE_SECONDS, 5);
    }

    private void expectDeadLetterAfter(Member member, int retries) throws Exception {
        List<String> sent = fill(createQueue(), 0, 1);
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        member.start(ONE_SECOND, message -> !attempts.add(message.getReconsumeTimes()));
        Member support = member(group + "-support", deadLetterTopic).start().expectExactly(sent);
        expect(IntStream.rangeClosed(0, retries).boxed().toList(), attempts);
        MessageExt dead = support.messages().get(0);
        expect(deadLetterTopic, dead.getTopic());
        expect(topic, dead.getProperty("RETRY_TOPIC"));
        expect(retries + 1, dead.getReconsumeTimes());
    }

    @Scenario
    void consumerLowersTheNumberOfRetries() throws Exception {
        expectDeadLetterAfter(member().maxRetries(2), 2);
    }

    @Scenario
    void consumerTurnsRetriesOff() throws Exception {
        expectDeadLetterAfter(member().maxRetries(0), 0);
    }

    @Scenario(slow = true)
    void messageIsRetriedSixteenTimes() throws Exception {
        expectDeadLetterAfter(member(), 16);
    }

    @Scenario(slow = true)
    void consumerRaisesTheNumberOfRetries() throws Exception {
        expectDeadLetterAfter(member().maxRetries(19), 19);
    }

    @Scenario
    void retryIsACopyInTheGroupsRetryTopic() throws Exception {
        MessageQueue queue = createTopic(4).get(3);
        Message sent = new Message(topic, "tag", "key", 7, "abcd".repeat(100_000).getBytes(UTF_8), true);
        sent.putUserProperty("amount", "5");
        String id = send(queue, sent).getMsgId();
        Member member = member(new DefaultMQPushConsumer(group), topic, MessageSelector.bySql("amount = 5"))
                .start(ONE_SECOND, message -> message.getReconsumeTimes() == 2);
        MessageExt got = member.awaitMessages(1).get(0);
        expect(sent.getBody(), got.getBody());
        expect(List.of(id, topic), List.of(got.getMsgId(), got.getTopic()));
        expect(List.of("tag", "key", 7), List.of(got.getTags(), got.getKeys(), got.getFlag()));
        expect("5", got.getUserProperty("amount"));
        expect(List.of(groupQueue(retryTopic).getQueueId(), 1L), List.of(got.getQueueId(), got.getQueueOffset()));
        expect(true, got.getProperty("ORIGIN_MESSAGE_ID") != null);
        expect(stored(queue, 1).get(0).getBornTimestamp(), got.getBornTimestamp());
        expect(1, PRODUCER.fetchPublishMessageQueues(retryTopic).size());
        List<MessageExt> copies = stored(groupQueue(retryTopic), 2);
        expect(List.of(1, 2), copies.stream().map(MessageExt::getReconsumeTimes).toList());
    }

    @Scenario
    void onlyFailedMessagesAreRepeatedAndOnlyForTheirGroup() throws Exception {
        List<String> sent = fill(createTopic(4), 0, 100);
        AtomicInteger deliveries = new AtomicInteger();
        Member other = member(group + "-other", topic).start();
        Member failing = member().start(ONE_SECOND, message -> {
            deliveries.incrementAndGet();
            return isRetry(message) || message.getQueueOffset() % 10 != 0;
        });
        failing.expectExactly(sent);
        other.expectExactly(sent);
        expect(440, deliveries.get());
    }

    @Scenario
    void waitingRetryDoesNotHoldTheOffsetBack() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 5);
        member().start(TWO_HOURS, message -> message.getQueueOffset() > 0)
                .expectExactly(numbered(queue, 1, 5))
                .stop();
        member().start().expectExactly(fill(queue, 5, 6));
    }

    @Scenario
    void retriesOfTwoTopicsKeepTheirTopics() throws Exception {
        fill(createQueue(), 0, 1);
        fill(createTopic(topic + "-b", 1, 1), 0, 1);
        Member member = member();
        member.consumer.subscribe(topic + "-b", "*");
        member.start(ONE_SECOND, Retries::isRetry).expectExactly(List.of("0:0", "0:0"));
        expectInAnyOrder(
                List.of(topic, topic + "-b"),
                member.messages().stream().map(Message::getTopic).toList());
    }

    @Scenario
    void messageSentBackOnANewConnectionReachesALaterMember() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 3);
        DefaultMQPullConsumer consumer = puller();
        MessageExt failed = drain(consumer, queue, 0).get(1);
        commit(consumer, queue, 3);
        disconnect(consumer);
        consumer.sendMessageBack(failed, ONE_SECOND, queue.getBrokerName());
        consumer.shutdown();
        Member member = member().from(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET).start();
        expect(1, member.expectExactly(List.of("0:1")).messages().get(0).getReconsumeTimes());
    }

    @Scenario
    void producerSendsToARetryTopic() throws Exception {
        createQueue();
        Member member = member().start().awaitQueues(1);
        MessageQueue retries = readQueues(retryTopic).get(0);
        PRODUCER.send(new Message(retryTopic, "again".getBytes(UTF_8)), retries);
        member.expectExactly(List.of("again"));
    }

    @Scenario
    void twoGroupsReadTheDeadLettersIndependently() throws Exception {
        List<MessageQueue> queues = createTopic(2);
        List<String> sent = fill(queues, 0, 3);
        member().start(NO_RETRY, message -> false);
        member(group + "-other", topic).start(NO_RETRY, message -> false);
        member(group + "-support", deadLetterTopic).start().expectExactly(sent).stop();
        member(group + "-audit", deadLetterTopic).start().expectExactly(sent);
        member(group + "-support", deadLetterTopic).start().expectExactly(fill(queues, 3, 4));
        expectInAnyOrder(numbered(queues, 0, 4), bodies(stored(groupQueue(deadLetterTopic), 8)));
    }
}

package remoting;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageQueue;

/** Creating topics, changing their queues, and namespaces. */
@SuppressWarnings("deprecation")
final class Topics extends Fixture {
    @Scenario
    void firstSendCreatesATopic() throws Exception {
        expect(differs("Route of an unknown topic", true, false), isRefused(() -> PRODUCER.fetchPublishMessageQueues(topic)));
        expect(0L, PRODUCER.send(message("first")).getQueueOffset());
        expect(differs("Queues of a topic that a send creates", 4, 8), readQueues(topic).size());
    }

    @Scenario
    void runningProducerSendsToARecreatedTopic() throws Exception {
        fill(createTopic(1), 0, 2);
        api().deleteTopicInBroker(brokerAddress(), topic, DEADLINE_MILLIS);
        List<String> sent = fill(createTopic(1), 0, 3);
        member().start().expectExactly(sent);
    }

    @Scenario
    void topicHasManyQueues() throws Exception {
        List<String> sent = fill(createTopic(64), 0, 1);
        member().start().expectExactly(sent);
        expect(differs("More than 64 queues", false, true), isRefused(() -> createTopic(topic + "-b", 65, 65)));
    }

    @Scenario
    void groupsReadAddedQueuesFromTheirStart() throws Exception {
        List<String> before = fill(createTopic(2), 0, 5);
        Member running = member(group + "-running", topic).start().expectExactly(before);
        member().start().expectExactly(before).stop();
        List<MessageQueue> queues = createTopic(12);
        List<String> after = concat(fill(queues.subList(0, 2), 5, 10), fill(queues.subList(2, 12), 0, 5));
        member().from(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET).start().expectExactly(after);
        running.expectExactly(concat(before, after));
    }

    @Scenario
    void queuesWithoutWritersStayReadableAndKeepTheirOffsets() throws Exception {
        List<String> sent = fill(createTopic(4), 0, 5);
        createTopic(topic, 4, 1);
        DefaultMQProducer producer = start(new DefaultMQProducer(group));
        for (long offset = 5; offset < 9; offset++)
            expect(offset, producer.send(message("later")).getQueueOffset());
        member().start().expectExactly(concat(sent, Collections.nCopies(4, "later")));
        expect(5L, send(createTopic(4).get(3), message("again")).getQueueOffset());
    }

    @Scenario
    void readQueuesAreLowered() throws Exception {
        List<MessageQueue> queues = createTopic(4);
        fill(queues, 0, 5);
        createTopic(2);
        int readable = differs("Lowering the number of read queues", 2, 4);
        expect(readable, readQueues(topic).size());
        member().start().expectExactly(numbered(queues.subList(0, readable), 0, 5));
    }

    @Scenario
    void namespacesSeparateTopicsGroupsAndRetries() throws Exception {
        Map<String, Member> members = new TreeMap<>();
        for (String namespace : List.of("blue", "green")) {
            createTopic(namespace + "%" + topic, 1, 1);
            var producer = new DefaultMQProducer(group);
            producer.setNamespace(namespace);
            expect(0L, start(producer).send(message(namespace)).getQueueOffset());
            var consumer = new DefaultMQPushConsumer(group);
            consumer.setNamespace(namespace);
            Member member = member(consumer, topic, MessageSelector.byTag("*"));
            members.put(namespace, member.start(1, message -> message.getReconsumeTimes() == 2));
        }
        for (var entry : members.entrySet()) {
            Member member = entry.getValue().expectExactly(List.of(entry.getKey()));
            expect(topic, member.messages().get(0).getTopic());
        }
    }
}

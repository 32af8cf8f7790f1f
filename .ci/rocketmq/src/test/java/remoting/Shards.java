package remoting;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * Orderly, retrying and broadcasting consumers under load, while their topic spreads to a second shard, both shards fail, and it
 * leaves the first. Each line "operator ACTION TOPIC" asks for a step, and waits for the line "done".
 */
@SuppressWarnings("deprecation")
public final class Shards extends Fixture {
    private static final int QUEUES = 8;

    /** The confirmed bodies, by QUEUE:OFFSET of their send results. */
    private final Map<String, String> confirmed = new ConcurrentHashMap<>();

    private final List<MessageExt> ordered = new CopyOnWriteArrayList<>();
    private volatile boolean isSending = true;

    public static void main(String[] arguments) {
        try {
            connect();
            new Shards().run();
            Runtime.getRuntime().halt(0);
        } catch (Exception | Error e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1); // the clients' threads would keep the process alive
        }
    }

    private void run() throws Exception {
        List<MessageQueue> queues = createTopic(QUEUES);
        Member first = fromEnd(group).startOrderly(ordered::add);
        fromEnd(group).startOrderly(ordered::add).awaitQueues(QUEUES / 2);
        first.awaitQueues(QUEUES / 2);
        Member retrying = fromEnd(group + "-retrying")
                .start(1, message -> message.getReconsumeTimes() > 0 || !body(message).endsWith("7"))
                .awaitQueues(QUEUES);
        Member broadcasting = fromEnd(group + "-all").broadcasting(topic);
        broadcasting.consumer.setPollNameServerInterval(30_000);
        broadcasting.start().awaitQueues(QUEUES);
        List<FutureTask<Integer>> senders = new ArrayList<>();
        for (MessageQueue queue : queues) senders.add(new FutureTask<>(() -> sendInOrder(queue)));
        senders.forEach(sender -> new Thread(sender).start());
        Member stopped = fromEnd(group + "-stopped").broadcasting(topic + "-stopped");
        stopped.from(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET).start();
        for (MessageQueue queue : queues)
            eventually(() -> expectAtLeast(3, firstDeliveries(stopped.messages(), queue).size()));
        stopped.stop();

        step("spread", id -> id >= QUEUES);
        step("kill_b", id -> id < QUEUES);
        step("start_b", id -> id >= QUEUES);
        step("kill_leader", id -> id < QUEUES);
        step("drain_main", id -> id >= QUEUES);

        isSending = false;
        Member resumed = fromEnd(group + "-stopped").broadcasting(topic + "-stopped").start();
        for (MessageQueue queue : queues) {
            List<String> sent = numbered(queue, 0, senders.get(queue.getQueueId()).get());
            await(sent, () -> firstDeliveries(ordered, queue));
            eventually(() -> expectInAnyOrder(sent, firstDeliveries(retrying.messages(), queue)));
            eventually(() -> expectInAnyOrder(sent, firstDeliveries(broadcasting.messages(), queue)));
            eventually(() -> {
                List<MessageExt> both = new ArrayList<>(stopped.messages());
                both.addAll(resumed.messages());
                expectInAnyOrder(sent, firstDeliveries(both, queue));
            });
        }
        int stored = expectConfirmedPositions();
        System.out.printf(
                "ok %d confirmed, %d stored; deliveries: %d orderly, %d retrying, %d broadcast%n",
                confirmed.size(),
                stored,
                ordered.size(),
                retrying.messages().size(),
                broadcasting.messages().size());
    }

    private Member fromEnd(String groupName) throws Exception {
        return member(groupName, topic).from(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
    }

    /** After the action, the orderly group must make progress in these queues. */
    private void step(String action, IntPredicate queueIds) throws Exception {
        askOperator("operator " + action + " " + topic);
        int before = ordered.size();
        eventually(() -> expectAtLeast(
                50,
                IntStream.range(before, ordered.size())
                        .map(index -> ordered.get(index).getQueueId())
                        .filter(queueIds)
                        .count()));
    }

    private int sendInOrder(MessageQueue queue) throws InterruptedException {
        int number = 0;
        boolean isInDoubt = false;
        while (isSending || isInDoubt) {
            String body = queue.getQueueId() + ":" + number;
            try {
                SendResult result = PRODUCER.send(message(body), queue, 20_000);
                expect(null, confirmed.put(result.getMessageQueue().getQueueId() + ":" + result.getQueueOffset(), body));
                number++;
                isInDoubt = false;
            } catch (MQClientException | MQBrokerException | RemotingException e) {
                isInDoubt = true;
            }
            Thread.sleep(200);
        }
        return number;
    }

    private static List<String> firstDeliveries(List<MessageExt> messages, MessageQueue writeQueue) {
        return bodies(messages).stream()
                .filter(body -> body.startsWith(writeQueue.getQueueId() + ":"))
                .distinct()
                .toList();
    }

    /** Returns the number of stored messages. */
    private int expectConfirmedPositions() throws Exception {
        Map<String, String> stored = new HashMap<>();
        var reader = puller(group + "-reader");
        expect(2 * QUEUES, readQueues(topic).size());
        for (MessageQueue queue : readQueues(topic)) {
            for (MessageExt message : drain(reader, queue, 0))
                stored.put(message.getQueueId() + ":" + message.getQueueOffset(), body(message));
        }
        confirmed.forEach((position, body) -> expect(body, stored.get(position)));
        return stored.size();
    }
}

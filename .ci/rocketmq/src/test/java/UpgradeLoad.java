import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * A producer, a push group and an orderly group of two members each, which run across an upgrade. The argument names the topic.
 * Each round sends the next number to every queue. The files "upgrading", "upgraded" and "stop" announce the phases.
 *
 * <p>The push group rejects every tenth number until the upgrade is over, so retries are always pending. The orderly group stays
 * behind the producer, so its members always have messages in their caches.
 */
public final class UpgradeLoad {
    private static final int QUEUES = 8;
    private static final int ORDERLY_LAG = 20;
    /** The numbers below this are committed long before the upgrade, so it must not repeat them. */
    private static final int EARLY_NUMBERS = 5;

    private static final int ONE_SECOND = 1;
    private static final int THIRTY_SECONDS = 4;
    private static final int TWO_MINUTES = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final String topic;
    // Guarded by this.
    private final Set<String> pushed = new HashSet<>();
    private final Set<String> postponed = new HashSet<>();
    private final int[] nextInOrder = new int[QUEUES];
    private final Map<String, Integer> duplicates = new TreeMap<>();
    private final Set<String> activeAfterUpgrade = new TreeSet<>();
    private int rounds;

    private UpgradeLoad(String topic) {
        this.topic = topic;
    }

    public static void main(String[] arguments) {
        try {
            new UpgradeLoad(arguments[0]).run();
            Runtime.getRuntime().halt(0);
        } catch (Exception e) {
            e.printStackTrace();
            fail(e.toString());
        }
    }

    /** Halts, because the client catches whatever a listener throws. */
    private static void fail(String reason) {
        System.out.println("FAILED: " + reason);
        Runtime.getRuntime().halt(1);
    }

    private static boolean hasReached(String phase) {
        return Files.exists(Path.of(phase));
    }

    private void run() throws Exception {
        DefaultMQProducer producer = configure(new DefaultMQProducer(topic), "producer");
        producer.start();
        sendRound(producer, 0);
        for (int member = 0; member < 2; member++) {
            startPush("push" + member);
            startOrderly("orderly" + member);
        }
        for (int number = 1; !hasReached("stop"); number++) {
            sendRound(producer, number);
            Thread.sleep(400);
        }
        awaitEverything();
    }

    private void sendRound(DefaultMQProducer producer, int number) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        for (int queue = 0; queue < QUEUES; ) {
            try {
                var message = new Message(topic, (queue + ":" + number).getBytes(UTF_8));
                producer.send(message, (queues, sent, index) -> queues.get((Integer) index), queue, 15_000);
                queue++;
            } catch (MQClientException | MQBrokerException | RemotingException e) {
                if (Instant.now().isAfter(deadline)) throw e;
                Thread.sleep(500);
            }
        }
        synchronized (this) {
            rounds++;
            int slowest = Math.min(pushed.size() / QUEUES, IntStream.of(nextInOrder).min().orElseThrow());
            System.out.println("progress " + slowest + " " + activeAfterUpgrade.size());
        }
    }

    private static <T extends ClientConfig> T configure(T client, String instance) {
        client.setNamesrvAddr(Objects.requireNonNull(System.getenv("NAMESRV_ADDR"), "NAMESRV_ADDR"));
        client.setInstanceName(instance);
        client.setPollNameServerInterval(2_000);
        client.setMqClientApiTimeout(30_000);
        return client;
    }

    private DefaultMQPushConsumer consumer(String kind, String member) throws MQClientException {
        var consumer = configure(new DefaultMQPushConsumer(topic + "-" + kind), topic + member);
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private void startPush(String member) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer("push", member);
        consumer.setMaxReconsumeTimes(1_000);
        consumer.registerMessageListener(
                (MessageListenerConcurrently) (messages, context) -> push(member, messages.get(0), context));
        consumer.start();
    }

    private void startOrderly(String member) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer("orderly", member);
        consumer.registerMessageListener(
                (MessageListenerOrderly) (messages, context) -> orderly(member, messages.get(0)));
        consumer.start();
    }

    private synchronized ConsumeConcurrentlyStatus push(
            String member, MessageExt message, ConsumeConcurrentlyContext context) {
        String body = new String(message.getBody(), UTF_8);
        int number = Integer.parseInt(body.split(":")[1]);
        if (number % 10 == 9 && !hasReached("upgraded")) {
            postponed.add(body);
            context.setDelayLevelWhenNextConsume(number % 20 == 9 ? THIRTY_SECONDS : TWO_MINUTES);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        if (number % 10 == 7 && message.getReconsumeTimes() == 0) {
            context.setDelayLevelWhenNextConsume(ONE_SECOND);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        count(member, number, !pushed.add(body));
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private synchronized ConsumeOrderlyStatus orderly(String member, MessageExt message) {
        String[] body = new String(message.getBody(), UTF_8).split(":");
        int queue = Integer.parseInt(body[0]);
        int number = Integer.parseInt(body[1]);
        if (number > nextInOrder[queue])
            fail("%s got %d before %d in queue %d".formatted(member, number, nextInOrder[queue], queue));
        if (number > rounds - ORDERLY_LAG && !hasReached("stop"))
            return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        count(member, number, number < nextInOrder[queue]);
        if (number == nextInOrder[queue]) nextInOrder[queue]++;
        return ConsumeOrderlyStatus.SUCCESS;
    }

    private void count(String member, int number, boolean isDuplicate) {
        boolean isUpgraded = hasReached("upgraded");
        if (isDuplicate) duplicates.merge(member + (isUpgraded ? " after" : " before"), 1, Integer::sum);
        else if (isUpgraded) activeAfterUpgrade.add(member);
        if (isDuplicate && number < EARLY_NUMBERS && hasReached("upgrading"))
            fail(member + " got the committed number " + number + " again");
    }

    private synchronized void awaitEverything() throws InterruptedException {
        int confirmed = rounds * QUEUES;
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (pushed.size() < confirmed || IntStream.of(nextInOrder).sum() < confirmed) {
            if (Instant.now().isAfter(deadline)) {
                List<String> missing = IntStream.range(0, confirmed)
                        .mapToObj(index -> index % QUEUES + ":" + index / QUEUES)
                        .filter(body -> !pushed.contains(body))
                        .toList();
                fail("after %d rounds, the orderly group is at %s and the push group lacks %s"
                        .formatted(rounds, Arrays.toString(nextInOrder), missing));
            }
            wait(200);
        }
        System.out.printf(
                "%s: both groups got all %d messages, and %d pending retries arrived; duplicates: %s%n",
                topic, confirmed, postponed.size(), duplicates);
    }
}

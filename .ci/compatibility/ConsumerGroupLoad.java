import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * Like {@link CompatibilityLoad}, with RocketMQ's own client; its arguments are the name servers and NAME. Each round sends a
 * numbered message and resends an earlier one. One group consumes throughout. Another is absent until the end, and must then get
 * every number exactly once. From feature level 3 on, resends are stored: once the file NAME.upgrading exists, the load sends
 * a message again only after an error, and it may then arrive once per attempt.
 */
public final class ConsumerGroupLoad {
    private static final String TOPIC = "shipments";
    private static final int PROBE = 0;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 50;
    /** Instead of 30 s, which every change of leader would otherwise cost. */
    private static final int REFRESH_MILLIS = 2_000;

    private ConsumerGroupLoad() {}

    public static void main(String[] arguments) {
        try {
            run(arguments[0], arguments[1]);
            Runtime.getRuntime().halt(0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1); // the client's threads would keep the process alive
        }
    }

    private static void run(String nameServers, String name) throws Exception {
        Map<Integer, Integer> online = new ConcurrentHashMap<>();
        Map<Integer, Integer> absent = new ConcurrentHashMap<>();
        DefaultMQProducer producer = configure(new DefaultMQProducer(name), nameServers, name);
        producer.start();
        DefaultMQPushConsumer leaving = consume(nameServers, "absent", absent);
        consume(nameServers, "online", online);
        // A group exists from its first heartbeat on, which may come after start() has returned.
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!absent.containsKey(PROBE) || !online.containsKey(PROBE)) {
            if (Instant.now().isAfter(deadline)) throw new AssertionError("a new group receives nothing");
            send(producer, numbered(PROBE));
            Thread.sleep(10 * PAUSE_MILLIS);
        }
        leaving.shutdown();

        Map<Integer, Integer> allowedCopies = new HashMap<>();
        List<Message> sent = new ArrayList<>();
        try (OutputStream progress = Files.newOutputStream(Path.of(name + ".progress"))) {
            while (!Files.exists(Path.of(name + ".stop"))) {
                sent.add(numbered(sent.size() + 1));
                if (Files.exists(Path.of(name + ".upgrading"))) {
                    producer.setRetryTimesWhenSendFailed(0); // so that every attempt is counted
                    allowedCopies.put(sent.size(), send(producer, sent.get(sent.size() - 1)));
                } else {
                    send(producer, sent.get(sent.size() - 1));
                    send(producer, sent.get(sent.size() / 2));
                }
                awaitAll("online", online, sent.size());
                progress.write('.');
                Thread.sleep(PAUSE_MILLIS);
            }
        }

        consume(nameServers, "absent", absent);
        awaitAll("absent", absent, sent.size());
        absent.forEach((number, deliveries) -> {
            if (number != PROBE && deliveries > allowedCopies.getOrDefault(number, 1))
                throw new AssertionError("message " + number + " came " + deliveries + " times");
        });
        System.out.printf(
                "%s: %d confirmed and received by both groups, %d resends dropped%n",
                name, sent.size(), sent.size() - allowedCopies.size());
    }

    private static Message numbered(int number) {
        return new Message(TOPIC, Integer.toString(number).getBytes(UTF_8));
    }

    /** Returns the number of attempts. The same object keeps its unique key. */
    private static int send(DefaultMQProducer producer, Message message) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        for (int attempts = 1; ; attempts++) {
            try {
                producer.send(message);
                return attempts;
            } catch (MQClientException | MQBrokerException | RemotingException e) {
                if (Instant.now().isAfter(deadline)) throw e;
                Thread.sleep(10 * PAUSE_MILLIS);
            }
        }
    }

    private static DefaultMQPushConsumer consume(String nameServers, String group, Map<Integer, Integer> deliveries)
            throws MQClientException {
        var consumer = configure(new DefaultMQPushConsumer(group), nameServers, group);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            for (Message message : messages)
                deliveries.merge(Integer.valueOf(new String(message.getBody(), UTF_8)), 1, Integer::sum);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer;
    }

    private static <T extends ClientConfig> T configure(T client, String nameServers, String instance) {
        client.setNamesrvAddr(nameServers);
        client.setInstanceName(instance);
        client.setPollNameServerInterval(REFRESH_MILLIS);
        client.setHeartbeatBrokerInterval(REFRESH_MILLIS);
        client.setMqClientApiTimeout(30_000);
        return client;
    }

    private static void awaitAll(String group, Map<Integer, Integer> deliveries, int confirmed)
            throws InterruptedException {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (deliveries.size() - 1 < confirmed) { // without the probe
            if (Instant.now().isAfter(deadline))
                throw new AssertionError("group " + group + " has " + (deliveries.size() - 1) + " of " + confirmed);
            Thread.sleep(10);
        }
    }
}

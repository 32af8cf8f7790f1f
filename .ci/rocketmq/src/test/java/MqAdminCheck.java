import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.PosixParser;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.tools.command.MQAdminStartup;
import org.apache.rocketmq.tools.command.SubCommand;

/** Runs mqadmin's commands in one JVM, and checks what they print. It passes on RocketMQ too. Needs NAMESRV_ADDR. */
@SuppressWarnings("deprecation")
public final class MqAdminCheck {
    private static final int TIMEOUT_SECONDS = 60;
    private static final boolean IS_SHARDED = Boolean.parseBoolean(System.getenv("SHARDED"));
    private static final PrintStream CONSOLE = System.out;
    private static final String SUFFIX = UUID.randomUUID().toString().substring(0, 8);
    private static final String TOPIC = "orders-" + SUFFIX, GROUP = "billing-" + SUFFIX;

    private final DefaultMQProducer producer = new DefaultMQProducer(GROUP);
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(GROUP);
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private MessageQueue queue;
    private long middleMillis;
    private String thirdId;

    public static void main(String[] arguments) {
        System.setProperty(RemotingCommand.REMOTING_VERSION_KEY, Integer.toString(MQVersion.CURRENT_VERSION));
        System.setProperty("rocketmq.client.rebalance.waitInterval", "500");
        MQAdminStartup.initCommand();
        MqAdminCheck check = new MqAdminCheck();
        try {
            check.createTopic();
            check.queryMessages();
            check.resetAbsentGroup();
            check.resetRunningGroup();
            check.inspectBroker();
            check.changeAndDelete();
            System.exit(0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace(CONSOLE);
            System.exit(1);
        }
    }

    /** Queue 1 gets four messages, and queue 0 none. */
    private void createTopic() throws Exception {
        await("clusterList", "^DefaultCluster"); // RocketMQ registers with its name server after it has started
        expect("updateTopic -c DefaultCluster -t $topic -r 2 -w 2", "success");
        await("topicRoute -t $topic", "\"writeQueueNums\":2");
        expect("topicList", "^$topic$");
        producer.setSendMsgTimeout(1000 * TIMEOUT_SECONDS);
        producer.start();
        queue = producer.fetchPublishMessageQueues(TOPIC).get(1);
        send("first");
        send("second");
        Thread.sleep(2); // no message may have the millisecond in the middle
        middleMillis = System.currentTimeMillis();
        Thread.sleep(2);
        thirdId = send("third");
        send("fourth");
        await("topicStatus -t $topic", "^\\S+ 0 0 0$", "^\\S+ 1 0 4 20\\d\\d-");
    }

    private String send(String text) throws Exception {
        return producer.send(new Message(TOPIC, "paid", "all " + text, text.getBytes(UTF_8)), queue)
                .getMsgId();
    }

    private void queryMessages() throws Exception {
        await("queryMsgByKey -t $topic -k all", " 1 0\\b", " 1 1\\b", " 1 2\\b", " 1 3\\b");
        expect("queryMsgByKey -t $topic -k third", "\\A#.*\n" + thirdId + " 1 2\\b.*\\Z");
        expect("queryMsgByKey -t $topic -k fifth", "no message");
        expect("queryMsgByUniqueKey -t $topic -i " + thirdId, "Keys: .all third", "Queue ID: 1$", "Queue Offset: 2$");
        expect("queryMsgByOffset -t $topic -i 1 -o 3 -b " + queue.getBrokerName(), "Keys: .all fourth");
        expect("printMsg -t $topic", "(?s)BODY: first.*BODY: second.*BODY: third.*BODY: fourth");
    }

    private void resetAbsentGroup() throws Exception {
        expect("resetOffsetByTime -g $group -t $topic -s now", "does not exist");
        expect("updateSubGroup -c DefaultCluster -g $group", "success");
        if (MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION).startsWith("V5"))
            expect("setConsumeMode -c DefaultCluster -t $topic -g popping -m POP", "success");
        expect("getConsumerConfig -g $group", "groupName ?= $group", "retryMaxTimes ?= 16");
        if (MQVersion.getVersionDesc(MQVersion.CURRENT_VERSION).startsWith("V5")) {
            expect("resetOffsetByTime -g $group -t $topic -s 1", "^\\S+ 1 0$");
            String broker = producer.getDefaultMQProducerImpl()
                    .getmQClientFactory()
                    .findBrokerAddressInPublish(queue.getBrokerName());
            expect("resetOffsetByTime -g $group -t $topic -s 1 -q 1 -o 3 -b " + broker, "offset to 3");
            expect("consumerProgress -g $group -t $topic", "^$topic \\S+ 1 4 3 1 ");
        }
        expect("resetOffsetByTime -g $group -t $topic -s " + middleMillis, "^\\S+ 0 0$", "^\\S+ 1 2$");
        consumer.subscribe(TOPIC, "paid");
        consumer.setConsumeThreadMin(1);
        consumer.setAwaitTerminationMillisWhenShutdown(1000 * TIMEOUT_SECONDS);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> received.add(new String(message.getBody(), UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        expectMessages("third", "fourth");
        // the client's own first commit comes after ten seconds
        consumer.getOffsetStore().updateOffset(queue, 4, true);
        consumer.getOffsetStore().persist(queue);
    }

    private void resetRunningGroup() throws Exception {
        String clientId = consumer.buildMQClientId();
        consumer.getDefaultMQPushConsumerImpl().getmQClientFactory().sendHeartbeatToAllBrokerWithLock();
        await("consumerConnection -g $group", clientId + " \\S+ JAVA", "$topic paid", "CLUSTERING");
        await("consumerProgress -g $group", "^$topic \\S+ 1 4 4 0 ", "Diff Total: 0$");
        expect("consumerProgress", "^$group 1 V\\S+ PUSH CLUSTERING \\d+ 0$");
        expect("consumerStatus -g $group -i " + clientId, "consumerGroup ?: $group", "^$topic \\S+ 1 4$");
        expect("queryMsgByUniqueKey -t $topic -i " + thirdId, "consumerGroup=$group, trackType=CONSUMED,");
        expect("resetOffsetByTime -g $group -t $topic -s 1", "^\\S+ 1 0$");
        expectMessages("first", "second", "third", "fourth");
        consumer.shutdown();

        expect("resetOffsetByTime -g $group -t $topic -s " + middleMillis, "^\\S+ 1 2$");
        expect("consumerProgress -g $group", "^$topic \\S+ 1 4 2 2 ", "Diff Total: 2$");
        expect("statsAll -t $topic", "^$topic $group 2 ");
        expect("skipAccumulatedMessage -g $group -t $topic", "^\\S+ 1 4$");
        expect("consumerConnection -g $group", "CODE: 206");
    }

    private void inspectBroker() throws Exception {
        producer.getDefaultMQProducerImpl().getmQClientFactory().sendHeartbeatToAllBrokerWithLock();
        await("producerConnection -g $group -t $topic", IS_SHARDED ? "other shards" : producer.buildMQClientId() + " \\S+ JAVA");
        expect("clusterList", "^DefaultCluster " + queue.getBrokerName() + " 0 127.0.0.1:\\d+ ");
        expect("brokerStatus -c DefaultCluster", "msgPutTotalTodayNow ?: [1-9]", "commitLogMaxOffset ?: [1-9]");
        expect("getBrokerConfig -c DefaultCluster", "^brokerClusterName ?= DefaultCluster");
    }

    private void changeAndDelete() throws Exception {
        expect("updateTopicPerm -c DefaultCluster -t $topic -p 4", "from 6 to 4");
        await("topicRoute -t $topic", "\"perm\":4");
        producer.shutdown();
        expect("deleteSubGroup -c DefaultCluster -g $group -r true", "success", "(?s)\\A(?!.*Exception)");
        expect("deleteTopic -c DefaultCluster -t $topic", "from NameServer success");
        await("topicList", "(?s)\\A(?!.*($topic|$group|Exception))");
    }

    private void expectMessages(String... bodies) throws InterruptedException {
        for (String body : bodies) {
            String actual = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (!body.equals(actual)) throw new AssertionError("expected " + body + ", but received " + actual);
        }
    }

    private static void expect(String command, String... patterns) throws Exception {
        check(Instant.MIN, command, patterns);
    }

    /** Repeats a query whose result follows a change with a delay. */
    private static void await(String command, String... patterns) throws Exception {
        check(Instant.now().plusSeconds(TIMEOUT_SECONDS), command, patterns);
    }

    private static void check(Instant deadline, String command, String... patterns) throws Exception {
        while (true) {
            String output = run(withNames(command).split(" "));
            List<String> missing = Stream.of(patterns)
                    .filter(each -> !Pattern.compile(withNames(each), Pattern.MULTILINE)
                            .matcher(output)
                            .find())
                    .toList();
            if (missing.isEmpty()) break;
            if (Instant.now().isAfter(deadline))
                throw new AssertionError(command + " did not print " + missing + ":\n" + output);
            Thread.sleep(300);
        }
        CONSOLE.println(Instant.now() + " ok: " + command);
    }

    private static String withNames(String text) {
        return text.replace("$topic", TOPIC).replace("$group", GROUP);
    }

    /** Returns the output and errors without padding. The tool's own main method needs a RocketMQ installation. */
    private static String run(String... words) throws Exception {
        Method find = MQAdminStartup.class.getDeclaredMethod("findSubCommand", String.class);
        find.setAccessible(true);
        SubCommand command = (SubCommand) find.invoke(null, words[0]);
        command = command.getClass().getConstructor().newInstance(); // some keep their closed client
        Options options = command.buildCommandlineOptions(new Options());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        System.setErr(System.out);
        try {
            command.execute(new PosixParser().parse(options, Arrays.copyOfRange(words, 1, words.length)), options, null);
        } catch (Exception e) {
            e.printStackTrace(System.out);
        }
        return output.toString(UTF_8).replaceAll("[ \t]+", " ").replaceAll("(?m)^ | $", "");
    }
}

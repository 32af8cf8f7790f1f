package org.larchmq.protocol.rocketmq.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.protocol.rocketmq.message.Json;
import org.larchmq.protocol.rocketmq.message.SystemProperties;
import org.larchmq.protocol.rocketmq.remoting.PulledMessage;

/**
 * What a broker has confirmed, but has not yet put into a topic's queues. The counts are upper bounds. Count before reading the
 * queues, so that a message that is released in between is not missed by both.
 *
 * @param delayed messages with a delay level or a timer, including the retries of push consumers
 * @param transactional half messages that the broker's periodic check has not passed
 * @param popReceipts the records of deliveries to POP and gRPC consumers whose invisible time has not ended
 * @param uncounted the broker's enabled settings that keep such messages where no request can count them
 */
@NullMarked
public record HeldMessages(long delayed, long transactional, long popReceipts, List<String> uncounted) {
    private static final int GET_BROKER_CONFIG = 26, GET_RUNTIME_INFO = 28;
    private static final int GET_DELAY_OFFSETS = 45, GET_TIMER_METRICS = 61;
    private static final List<String> OPAQUE_STORES =
            List.of("popConsumerKVServiceEnable", "timerRocksDBEnable", "transRocksDBEnable");

    /** A longer backlog is counted whole, without being read. */
    private static final int MAX_INSPECTED = 1_000;

    /** @param isSelected tests a topic; POP receipts are counted for all topics */
    public static HeldMessages count(SourceBroker broker, Predicate<String> isSelected) throws IOException {
        Properties settings = new Properties();
        var response = broker.client().call("list its settings", GET_BROKER_CONFIG, Map.of());
        settings.load(new StringReader(UTF_8.decode(response.body()).toString().replace('\\', '/')));
        Predicate<String> isOn = setting -> Boolean.parseBoolean(settings.getProperty(setting));
        Predicate<Map<String, String>> isForSelected =
                properties -> isSelected.test(properties.getOrDefault("REAL_TOPIC", ""));

        SourceQueue halves = broker.queue("RMQ_SYS_TRANS_HALF_TOPIC", 0);
        long transactional = count(halves, halves.firstUnconsumed("CID_RMQ_SYS_TRANS"), isForSelected);

        long delayed = 0;
        Json released = broker.table("list its delays", GET_DELAY_OFFSETS).object("offsetTable");
        int levels = settings.getProperty("messageDelayLevel", "").split(" ", -1).length;
        for (int level = 1; level <= levels; level++) {
            SourceQueue queue = broker.queue("SCHEDULE_TOPIC_XXXX", level - 1);
            delayed += count(queue, released.number(Integer.toString(level), 0), isForSelected);
        }

        long popReceipts = 0;
        String reviveTopic = "rmq_sys_REVIVE_LOG_" + broker.cluster();
        if (isOn.test("timerWheelEnable")) {
            Json status = broker.table("give its status", GET_RUNTIME_INFO).object("table");
            delayed += Math.max(0, status.number("timerOffsetBehind", 0));
            Json timers = broker.table("count its timers", GET_TIMER_METRICS).object("timingCount");
            for (String topic : timers.fields().keySet()) {
                long count = Math.max(0, timers.object(topic).number("count", 0));
                if (topic.equals(reviveTopic)) popReceipts += count;
                else if (isSelected.test(topic)) delayed += count;
            }
        }
        for (SourceQueue queue : broker.queues(reviveTopic)) {
            // this group's offset is that of the last checkpoint handled, which acknowledgements may follow
            long from = queue.offsetOf("CID_RMQ_SYS_REVIVE_GROUP").orElse(-1) + 1;
            popReceipts += count(queue, from, properties -> "ck".equals(properties.get(SystemProperties.TAG)));
        }
        return new HeldMessages(
                delayed,
                transactional,
                popReceipts,
                OPAQUE_STORES.stream().filter(isOn).toList());
    }

    private static long count(SourceQueue queue, long from, Predicate<Map<String, String>> matches) throws IOException {
        long left = Math.max(0, queue.max() - Math.max(from, queue.min()));
        if (left > MAX_INSPECTED || !queue.broker().canPull(queue)) return left;
        long count = 0;
        QueueReader reader = new QueueReader(queue, from);
        for (PulledMessage message = reader.next(); message != null; message = reader.next()) {
            if (matches.test(message.properties())) count++;
        }
        return count;
    }
}

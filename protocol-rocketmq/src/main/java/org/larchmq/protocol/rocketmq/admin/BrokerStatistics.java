package org.larchmq.protocol.rocketmq.admin;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.PositionAnswer.Range;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.rocketmq.RocketMqSettings;
import org.larchmq.protocol.rocketmq.admin.BrokerAdministration.Rates;
import org.larchmq.protocol.rocketmq.admin.BrokerAdministration.TopicSubscription;
import org.larchmq.protocol.rocketmq.client.Topics;

/** Reports the broker's configuration, counters and rates under RocketMQ's names. */
@NullMarked
public final class BrokerStatistics {
    private static final int MINUTE_SECONDS = 60;
    private static final Map<String, Integer> WINDOW_SECONDS =
            Map.of("statsMinute", MINUTE_SECONDS, "statsHour", 3_600, "statsDay", 86_400);

    /** The exporter drops all figures if one of these is missing. They have no counterpart here, and are reported as -1. */
    private static final String NOT_MEASURED = """
            sendThreadPoolQueueSize sendThreadPoolQueueCapacity sendThreadPoolQueueHeadWaitTimeMills
            pullThreadPoolQueueSize pullThreadPoolQueueCapacity pullThreadPoolQueueHeadWaitTimeMills
            queryThreadPoolQueueSize queryThreadPoolQueueCapacity queryThreadPoolQueueHeadWaitTimeMills
            dispatchMaxBuffer dispatchBehindBytes pageCacheLockTimeMills remainTransientStoreBufferNumbs
            getMessageEntireTimeMax putMessageEntireTimeMax putMessageAverageSize putMessageSizeTotal
            startAcceptSendRequestTimeStamp earliestMessageTimeStamp""";

    private final AdminSession session;
    private final String brokerName;

    public BrokerStatistics(AdminSession session, String brokerName) {
        this.session = session;
        this.brokerName = brokerName;
    }

    /** LarchMQ's own settings, as a properties file. */
    public String configuration() {
        session.requireViewer();
        Map<String, String> settings = new TreeMap<>(session.broker().configuration());
        settings.put("brokerName", brokerName);
        settings.put("brokerClusterName", RocketMqSettings.CLUSTER_NAME);
        StringBuilder text = new StringBuilder();
        settings.forEach((name, value) ->
                text.append(escape(name)).append('=').append(escape(value)).append('\n'));
        return text.toString();
    }

    private static String escape(String text) {
        return text.replaceAll("[\\\\:= #!]", "\\\\$0").replace("\n", "\\n");
    }

    /** @param protocolVersion the ordinal of the RocketMQ version in the broker's frames */
    public Map<String, ?> runtime(int protocolVersion) {
        session.requireViewer();
        BrokerAdministration broker = session.broker();
        Map<String, Object> table = new TreeMap<>();
        for (String name : NOT_MEASURED.split("\\s", -1)) table.put(name, -1);
        for (String name : List.of("getFoundTps", "getMissTps")) table.put(name, "-1 -1 -1");
        table.put("putMessageDistributeTime", "null");
        table.put("brokerVersion", protocolVersion);
        addStatus(broker.status(), table);
        addTraffic(broker.totals(), broker.rates(), table);
        table.replaceAll((name, value) -> value.toString());
        return Map.of("table", table);
    }

    private static void addStatus(BrokerAdministration.Status status, Map<String, Object> table) {
        table.put("brokerActive", true);
        table.put("brokerVersionDesc", "LarchMQ-" + status.version());
        table.put("bootTimestamp", status.startedMillis());
        table.put("runtime", (System.currentTimeMillis() - status.startedMillis()) / 1000 + " seconds");
        table.put("commitLogMinOffset", status.logStartOffset());
        table.put("commitLogMaxOffset", status.logEndOffset());
        table.put("remainHowManyDataToFlush", status.unflushedBytes() + " B");
        table.put(
                "commitLogDirCapacity",
                "Total : " + status.diskBytes() + " B, Free : " + status.diskFreeBytes() + " B.");
        double used = 1 - (double) status.diskFreeBytes() / Math.max(1, status.diskBytes());
        table.put("commitLogDiskRatio", used);
        table.put("consumeQueueDiskRatio", used);
    }

    private static void addTraffic(BrokerAdministration.Totals totals, List<Rates> rates, Map<String, Object> table) {
        table.put("msgPutTotalTodayNow", totals.received());
        table.put("putMessageTimesTotal", totals.received());
        table.put("msgGetTotalTodayNow", totals.delivered());
        // tools subtract these from the counters, which are not recorded at midnight
        for (String day : List.of("Today", "Yesterday")) {
            table.put("msgPutTotal" + day + "Morning", 0);
            table.put("msgGetTotal" + day + "Morning", 0);
        }
        table.put("putTps", averages(rates, Rates::receivedPerSecond));
        for (String name : List.of("getTransferredTps", "getTransferedTps", "getTotalTps"))
            table.put(name, averages(rates, Rates::deliveredPerSecond));
    }

    private static String averages(List<Rates> samples, ToDoubleFunction<Rates> rate) {
        return average(samples, rate, 10) + " " + average(samples, rate, 60) + " " + average(samples, rate, 600);
    }

    private static double average(List<Rates> samples, ToDoubleFunction<Rates> rate, int seconds) {
        long fromMillis = System.currentTimeMillis() - 1000L * seconds;
        return samples.stream()
                .filter(sample -> sample.timeMillis() >= fromMillis)
                .mapToDouble(rate)
                .average()
                .orElse(0);
    }

    /** One statistic over the last minute, hour and day. */
    public Map<String, ?> windows(String name, String key) {
        return switch (name) {
            case "TOPIC_PUT_NUMS" -> ofTopic(TopicAdmin.checkTopic(key));
            case "GROUP_GET_NUMS" -> ofGroup(key);
            case "BROKER_PUT_NUMS" -> ofBroker(Rates::receivedPerSecond);
            case "BROKER_GET_NUMS" -> ofBroker(Rates::deliveredPerSecond);
            // tools expect this code for a statistic without samples
            default ->
                throw new ProtocolException(
                        ErrorCode.ILLEGAL_STATE, "this statistic is not measured; see the broker's own /metrics");
        };
    }

    private Map<String, ?> ofTopic(String topic) {
        List<Range> ranges = session.ranges(topic, "");
        return forEachWindow(seconds -> {
            long stored = storedWithin(session, topic, ranges, Range::max, seconds);
            return Map.of("sum", stored, "tps", (double) stored / seconds);
        });
    }

    /** A sum counts the window's messages that the group has consumed. The rate is the current one. */
    private Map<String, ?> ofGroup(String key) {
        String topic = TopicAdmin.checkTopic(key.substring(0, Math.max(0, key.indexOf('@'))));
        String subscription = Topics.subscription(key.substring(topic.length() + 1), topic);
        List<Range> ranges = session.ranges(topic, subscription);
        double perSecond = session.broker().subscriptionsOf(topic).stream()
                .filter(each -> each.name().equals(subscription))
                .mapToDouble(TopicSubscription::consumedPerSecond)
                .sum();
        return forEachWindow(seconds -> Map.of(
                "sum",
                storedWithin(session, topic, ranges, OffsetAdmin::offsetOf, seconds),
                "tps",
                seconds == MINUTE_SECONDS ? perSecond : -1));
    }

    private Map<String, ?> ofBroker(ToDoubleFunction<Rates> rate) {
        session.requireViewer();
        List<Rates> samples = session.broker().rates();
        return forEachWindow(
                seconds -> Map.of("sum", -1, "tps", seconds == MINUTE_SECONDS ? average(samples, rate, seconds) : -1));
    }

    private static Map<String, ?> forEachWindow(Function<Integer, Map<String, ?>> figures) {
        Map<String, Object> windows = new TreeMap<>();
        WINDOW_SECONDS.forEach((name, seconds) -> windows.put(name, figures.apply(seconds)));
        return windows;
    }

    static double storedPerSecond(AdminSession session, String topic, List<Range> ranges) {
        return (double) storedWithin(session, topic, ranges, Range::max, MINUTE_SECONDS) / MINUTE_SECONDS;
    }

    /** Counts the retained messages of the last seconds that are below an offset in each queue. */
    private static long storedWithin(
            AdminSession session, String topic, List<Range> ranges, ToLongFunction<Range> end, int seconds) {
        long fromMillis = System.currentTimeMillis() - 1000L * seconds;
        return IntStream.range(0, ranges.size())
                .mapToLong(queue -> ranges.get(queue)
                        .count(session.offsetAt(topic, "", queue, fromMillis), end.applyAsLong(ranges.get(queue))))
                .sum();
    }
}

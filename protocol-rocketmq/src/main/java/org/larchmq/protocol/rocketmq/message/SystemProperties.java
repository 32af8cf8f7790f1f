package org.larchmq.protocol.rocketmq.message;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;

/** The property names that RocketMQ reserves, and the delays that some of them ask for. */
@NullMarked
public final class SystemProperties {
    public static final String UNIQUE_KEY = "UNIQ_KEY";
    public static final String TAG = "TAGS";
    public static final String KEYS = "KEYS";
    /** Ours: the keys, one per line, if one of them contains a space. */
    public static final String KEY_LINES = "__KEY_LINES";

    public static final String GROUP = "__SHARDINGKEY";
    public static final String PRIORITY = "_SYS_MSG_PRIORITY_";
    public static final String BORN_HOST = "__BORNHOST";
    public static final String TRACE_CONTEXT = "TRACE_CONTEXT";
    public static final String TRANSACTIONAL = "TRAN_MSG";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String CHECK_AFTER_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    public static final String CHECKS = "TRANSACTION_CHECK_TIMES";
    public static final String ORIGINAL_TOPIC = "RETRY_TOPIC";
    public static final String REPLY_TO = "REPLY_TO_CLIENT";
    public static final String CLUSTER = "CLUSTER";
    public static final String ORIGINAL_ID = "ORIGIN_MESSAGE_ID";
    public static final String REAL_TOPIC = "REAL_TOPIC", REAL_QUEUE = "REAL_QID";
    public static final String REGION = "MSG_REGION", TRACE_ON = "TRACE_ON";
    public static final String DEFAULT_REGION = "DefaultRegion";
    /** Ours, and never stored: identifies the original when a push consumer sends a copy to its retry topic. */
    public static final String POSITION = "__POSITION";
    /** Like {@link #POSITION}, for a message that is acknowledged individually. Unlike {@link #UNIQUE_KEY}, a relayed copy does not share it. */
    public static final String TOKEN = "__LARCH_TOKEN";
    /** Ours, and never delivered: the producer's SDK draws a new {@link #UNIQUE_KEY} for every send. */
    public static final String KEY_PER_SEND = "__KEY_PER_SEND";

    public static final String DELAY_LEVEL = "DELAY";

    private static final String DELAY_SECONDS = "TIMER_DELAY_SEC",
            DELAY_MILLIS = "TIMER_DELAY_MS",
            DELIVER_AT = "TIMER_DELIVER_MS";

    /** The remoting protocol has two bytes for the length of all properties, and reads them as signed. */
    public static final int MAX_BYTES = Short.MAX_VALUE;

    /** The end of the year 9999, where protobuf timestamps end. */
    static final long LATEST_MILLIS = 253_402_300_799_000L;

    private static final Set<String> ALL = Set.of(
            UNIQUE_KEY,
            TAG,
            KEYS,
            KEY_LINES,
            GROUP,
            PRIORITY,
            BORN_HOST,
            TRACE_CONTEXT,
            TRANSACTIONAL,
            PRODUCER_GROUP,
            CHECK_AFTER_SECONDS,
            CHECKS,
            ORIGINAL_TOPIC,
            REPLY_TO,
            CLUSTER,
            DELAY_LEVEL,
            DELAY_SECONDS,
            DELAY_MILLIS,
            DELIVER_AT,
            POSITION,
            TOKEN,
            KEY_PER_SEND,
            "WAIT",
            "MIN_OFFSET",
            "MAX_OFFSET",
            "CONSUME_START_TIME",
            ORIGINAL_ID,
            "RECONSUME_TIME",
            "MAX_RECONSUME_TIMES",
            REAL_TOPIC,
            REAL_QUEUE,
            REGION,
            TRACE_ON);

    private static final int[] LEVEL_SECONDS = {
        1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200
    };

    private SystemProperties() {}

    public static boolean isReserved(String name) {
        return ALL.contains(name);
    }

    /** Returns the value of {@link #POSITION}. */
    public static String position(String topic, int queue, long offset) {
        return topic + " " + queue + " " + offset;
    }

    /** @param level from 1; higher levels than 18 count as 18 */
    public static long delayOfLevelMillis(long level) {
        return 1000L * LEVEL_SECONDS[(int) Math.min(level, LEVEL_SECONDS.length) - 1];
    }

    /** Returns when a message with these properties is due; 0 if they ask for no delay. */
    public static long deliveryTimeMillis(Map<String, String> properties, long nowMillis) {
        long level = time(properties, DELAY_LEVEL);
        if (level > 0) return nowMillis + delayOfLevelMillis(level);
        long delayMillis = Math.max(1000 * time(properties, DELAY_SECONDS), time(properties, DELAY_MILLIS));
        return delayMillis > 0 ? nowMillis + delayMillis : time(properties, DELIVER_AT);
    }

    /** Reads a time or duration, small enough not to overflow; 0 if absent. */
    public static long time(Map<String, String> properties, String name) {
        String text = properties.get(name);
        return text == null ? 0 : clampTime(number(name, text));
    }

    static long clampTime(long value) {
        return Math.clamp(value, 0, LATEST_MILLIS);
    }

    public static long number(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw ProtocolException.malformed(name + " must be a whole number, not '" + Trail.cut(text, 40) + "'");
        }
    }
}

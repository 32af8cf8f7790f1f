package org.larchmq.broker.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.ConsumerRequest.Terms;
import org.larchmq.message.Names;

/** The terms of MQTT subscriptions. Their reserved names identify them on every shard, and after a restart or an import. */
@NullMarked
public final class MqttTerms {
    /** The {@link Client#protocol} of MQTT sessions; a transport may add a suffix. */
    public static final String PROTOCOL = "mqtt";

    private static final int READABLE_CODE_POINTS = 100;

    private MqttTerms() {}

    /** For a filter of one session. A durable subscription belongs to the session's client id. */
    public static Terms of(String filter, boolean isDurable) {
        return isDurable ? new Terms(name(filter), true, false, false) : Terms.PLAIN;
    }

    /** @param filter the whole text, {@code $share/GROUP/FILTER} */
    public static Terms ofShared(String filter, boolean isDurable) {
        return new Terms(name(filter), isDurable, true, false, true);
    }

    /** The name of a filter's subscription. A long filter is cut and gets a hash, after a {@code #} that no filter has there. */
    public static String name(String filter) {
        String name = Names.MQTT_SUBSCRIPTION_PREFIX + filter;
        byte[] bytes = name.getBytes(UTF_8);
        if (bytes.length <= Names.MAX_NAME_BYTES) return name;
        try {
            return name.substring(0, name.offsetByCodePoints(0, READABLE_CODE_POINTS)) + "#"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}

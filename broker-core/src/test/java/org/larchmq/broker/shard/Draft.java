package org.larchmq.broker.shard;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.larchmq.message.MessageLayout;

/** A message that a test is about to send: persistent, of priority 4 and with a small body, unless the test says otherwise. */
public final class Draft {
    private boolean persistent = true;
    private int priority = 4;
    private int bodyBytes = 1;
    private long timeToLiveMillis;
    private long delayMillis;
    private long clockErrorMillis;
    private String key;
    private String tag;
    private final Map<String, String> properties = new LinkedHashMap<>();

    public Draft persistent(boolean isPersistent) {
        persistent = isPersistent;
        return this;
    }

    public Draft priority(int value) {
        priority = value;
        return this;
    }

    public Draft bodyBytes(int bytes) {
        bodyBytes = bytes;
        return this;
    }

    public Draft expiresAfter(long millis) {
        timeToLiveMillis = millis;
        return this;
    }

    public Draft dueAfter(long millis) {
        delayMillis = millis;
        return this;
    }

    /** Gives it the timestamp of a sender whose clock is ahead. */
    public Draft stampedAhead(long millis) {
        clockErrorMillis = millis;
        return this;
    }

    public Draft key(String value) {
        key = value;
        return this;
    }

    /** Sets both JMS_LARCH_TAG and the plain property "tag", which a selector has to read the message for. */
    public Draft tag(String value) {
        tag = value;
        return this;
    }

    public Draft property(String name, String value) {
        properties.put(name, value);
        return this;
    }

    public byte[] encode(long number, long nowMillis) {
        long expiration = timeToLiveMillis == 0 ? 0 : nowMillis + timeToLiveMillis;
        long due = delayMillis == 0 ? 0 : nowMillis + delayMillis;
        byte[] message =
                SimulatedClient.message(7, number, new byte[bodyBytes], persistent, priority, expiration, tag, due);
        ByteBuffer.wrap(message).putLong(MessageLayout.TIMESTAMP, nowMillis + clockErrorMillis);
        if (tag != null) message = SimulatedClient.tagged(tag, message);
        for (var each : properties.entrySet()) message = SimulatedClient.with(each.getKey(), each.getValue(), message);
        return key == null ? message : SimulatedClient.keyed(key, message);
    }
}

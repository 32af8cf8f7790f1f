package org.larchmq.protocol.mqtt.session;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs what no packet can tell a client. Each kind of warning is logged at most once a second. */
@NullMarked
public final class Incidents {
    private static final Logger LOG = LoggerFactory.getLogger(Incidents.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<String, Long> loggedAtNanos = new HashMap<>();
    private long refusedPublications;
    private long oversizedDeliveries;
    private long publishedWills;
    private long droppedPublications;

    public void publicationRefused() {
        refusedPublications++;
    }

    void willPublished() {
        publishedWills++;
    }

    public void oversized(String clientId, String topic) {
        oversizedDeliveries++;
        if (isDue("oversized"))
            LOG.warn(
                    "LMQ900 A message on '{}' exceeds the maximum packet size of MQTT client '{}', and is not delivered to it",
                    topic,
                    clientId);
    }

    public void subscriptionLost(String clientId, String filter, String why) {
        if (isDue("lost"))
            LOG.warn("LMQ901 MQTT client '{}' cannot resume its subscription '{}': {}", clientId, filter, why);
    }

    void willFailed(String clientId, boolean isRetried, String why) {
        String outcome = isRetried ? "postponed" : "discarded";
        if (isDue(outcome)) LOG.warn("LMQ902 The will of MQTT client '{}' is {}: {}", clientId, outcome, why);
    }

    void updateFailed(String clientId, String why) {
        if (isDue("update"))
            LOG.warn("LMQ903 The session of MQTT client '{}' cannot be updated or deleted now: {}", clientId, why);
    }

    public void evicted(String clientId, String why) {
        if (isDue("evicted")) LOG.info("LMQ904 MQTT client '{}' is disconnected: {}", clientId, why);
    }

    public void retainedUnreadable(String topic, String why) {
        if (isDue("retained")) LOG.warn("LMQ905 The retained message of '{}' cannot be delivered: {}", topic, why);
    }

    public void deliveriesHeldBack(String clientId) {
        if (isDue("held"))
            LOG.warn(
                    "LMQ906 MQTT client '{}' has too many incomplete deliveries, so new QoS 2 messages wait", clientId);
    }

    void forbiddenDropped(String clientId, String topic) {
        droppedPublications++;
        if (isDue("forbidden"))
            LOG.warn(
                    "LMQ907 MQTT client '{}' may not publish to '{}', and its message is dropped (mqtt.dropForbidden)",
                    clientId,
                    topic);
    }

    public void bridgeReported(String clientId) {
        if (isDue("bridge"))
            LOG.info(
                    "LMQ908 MQTT client '{}' is a bridge, and its state under $SYS is not published; set its notification_topic to subscribe to that",
                    clientId);
    }

    public void copiesDiscarded(String clientId, String sender, int count) {
        if (isDue("copies"))
            LOG.warn(
                    "LMQ911 Overlapping filters of MQTT client '{}' discard {} copies of messages that the older filter '{}' no longer has (mqtt.mergeOverlapping)",
                    clientId,
                    count,
                    sender);
    }

    public long droppedPublications() {
        return droppedPublications;
    }

    private boolean isDue(String kind) {
        long now = System.nanoTime();
        Long last = loggedAtNanos.get(kind);
        if (last != null && now - last < INTERVAL_NANOS) return false;
        loggedAtNanos.put(kind, now);
        return true;
    }

    public long refusedPublications() {
        return refusedPublications;
    }

    public long oversizedDeliveries() {
        return oversizedDeliveries;
    }

    public long publishedWills() {
        return publishedWills;
    }
}

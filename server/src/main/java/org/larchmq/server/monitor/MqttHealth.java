package org.larchmq.server.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.Units;
import org.larchmq.protocol.mqtt.MqttOperations;
import org.larchmq.protocol.mqtt.MqttSettings;

/** The usage and the limits of MQTT, on the broker that serves it. */
@NullMarked
public record MqttHealth(MqttOperations.Figures figures, MqttOperations.Orphans orphans, MqttSettings settings) {
    private static final double WARNING_SHARE = 0.9;

    public static Optional<MqttHealth> read(Node node) {
        try {
            return node.mqtt()
                    .flatMap(protocol -> protocol.operations()
                            .map(operations -> new MqttHealth(
                                    Node.await(operations.figures()),
                                    Node.await(operations.orphans()),
                                    protocol.settings())));
        } catch (AdminException e) {
            if (e.error() != AdminError.NOT_READY) throw e;
            return Optional.empty(); // its leadership is just beginning or ending
        }
    }

    List<Check> checks() {
        return List.of(checkLimits(), checkOrphans());
    }

    private Check checkOrphans() {
        return Check.of(
                Check.Name.MQTT_ORPHANS,
                orphans.count() > 0,
                false,
                "Found " + Words.count(orphans.count(), "MQTT subscription") + " without a session",
                "Import the missing sessions with the export of the shard 'main'; if its messages are imported already, take only"
                        + " the lines with \"define\":\"mqtt\". A session that has expired is then deleted with its backlog, so"
                        + " export that first. If a client has a new session, first let it receive its messages,"
                        + " stop it, and run 'larchmq mqtt session delete CLIENT_ID', which deletes the new session's filters"
                        + " and remaining messages. Without such an export, export the messages that you need,"
                        + " run the following, and check again: " + String.join("; ", orphans.deleteCommands()));
    }

    /** Only warns, because existing sessions and other protocols keep working at these limits. */
    private Check checkLimits() {
        List<String> remedies = new ArrayList<>();
        if (isNear(figures.persistentSessions(), settings.maxSessions()))
            remedies.add("Remove unused sessions with 'larchmq mqtt session delete', or raise mqtt.maxSessions");
        if (isNear(figures.retainedMessages(), settings.retained().maxMessages())
                || isNear(figures.retainedBytes(), settings.retained().maxBytes()))
            remedies.add(
                    "Remove messages with 'larchmq mqtt retained delete', or raise mqtt.maxRetained and mqtt.maxRetainedSize");
        String detail = "MQTT has " + figures.persistentSessions() + " of "
                + Words.count(settings.maxSessions(), "persistent session")
                + ", and " + figures.retainedMessages() + " of "
                + Words.count(settings.retained().maxMessages(), "retained message")
                + " in "
                + 100
                        * figures.retainedBytes()
                        / Math.max(1, settings.retained().maxBytes()) + "% of "
                + Units.size(settings.retained().maxBytes());
        return Check.of(Check.Name.MQTT_LIMITS, !remedies.isEmpty(), false, detail, String.join(". ", remedies));
    }

    private static boolean isNear(long used, long limit) {
        return used > 0 && used >= WARNING_SHARE * limit;
    }

    void addTo(Exposition out) {
        out.gauge("larchmq_mqtt_sessions", "Persistent MQTT sessions, connected or not.", figures.persistentSessions());
        out.gauge(
                "larchmq_mqtt_sessions_limit",
                "The setting mqtt.maxSessions, whose default is lower on a small heap.",
                settings.maxSessions());
        out.gauge("larchmq_mqtt_retained_messages", "Retained MQTT messages.", figures.retainedMessages());
        out.gauge(
                "larchmq_mqtt_retained_messages_limit",
                "The setting mqtt.maxRetained, whose default is lower on a small heap.",
                settings.retained().maxMessages());
        out.gauge("larchmq_mqtt_retained_bytes", "Size of the retained MQTT messages.", figures.retainedBytes());
        out.gauge(
                "larchmq_mqtt_retained_limit_bytes",
                "The setting mqtt.maxRetainedSize.",
                settings.retained().maxBytes());
        addCounters(
                out,
                figures.refusedPublications(),
                figures.oversizedDeliveries(),
                figures.publishedWills(),
                figures.droppedPublications());
    }

    /** For a broker that does not serve MQTT. An alert would miss the first increase of a series that appears with a new leader. */
    static void addZeroCounters(Exposition out) {
        addCounters(out, 0, 0, 0, 0);
    }

    private static void addCounters(Exposition out, long refused, long oversized, long wills, long dropped) {
        out.counter(
                "larchmq_mqtt_publications_dropped",
                "Forbidden MQTT publications and wills that mqtt.dropForbidden has dropped.",
                dropped);
        out.counter(
                "larchmq_mqtt_publications_refused",
                "Refused MQTT publications, except protocol errors and packets above mqtt.maxPacket.",
                refused);
        out.counter(
                "larchmq_mqtt_deliveries_oversized",
                "Deliveries skipped for exceeding an MQTT subscriber's maximum packet size.",
                oversized);
        out.counter("larchmq_mqtt_wills_published", "Wills published for MQTT clients.", wills);
    }
}

package org.larchmq.server.transfer;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.records.RecordBatch;
import org.larchmq.message.TextValues;
import org.larchmq.message.Units;
import org.larchmq.protocol.mqtt.retained.RetainedMessage;
import org.larchmq.routing.Routes;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.process.AdminClient;

/** The part of a {@link CapacityForecast} for sessions and retained messages. It takes each session of the file for persistent. */
@NullMarked
final class MqttForecast {
    private final Map<Object, String> settings;
    private final Set<String> keys = new HashSet<>();
    private final Set<String> reported = new HashSet<>();
    private boolean isEnabled = true;
    private long sessions;
    private long retained;
    private long retainedBytes;

    /** @param settings the broker's, by name */
    MqttForecast(AdminClient client, Map<Object, String> settings) throws IOException {
        this.settings = settings;
        try {
            for (var row : new PageCursor(client, "mqtt session list", Map.of()).remaining()) {
                if (Boolean.TRUE.equals(row.get("persistent")) && keys.add(RecordBatch.SESSION + row.get("client")))
                    sessions++;
            }
            for (var row : new PageCursor(client, "mqtt retained list", Map.of()).remaining()) {
                if (keys.add(RecordBatch.RETAINED + row.get("topic"))) retained++;
            }
            retainedBytes = ImportPass.number(MqttTransfer.stateOf(client, Routes.MAIN), "retainedBytes");
        } catch (AdminException e) {
            if (e.error() != AdminError.CONFLICT) throw e;
            isEnabled = false; // the limits apply only while MQTT is on
        }
    }

    /** @throws IllegalArgumentException naming the limit */
    void add(RecordBatch batch, Consumer<String> warnings) {
        if (!isEnabled) return;
        batch.records().forEach((key, value) -> {
            if (key.startsWith(RecordBatch.SESSION) && keys.add(key)) {
                check("mqtt.maxSessions", ++sessions, TextValues::wholeNumber);
            } else if (key.startsWith(RecordBatch.RETAINED) && keys.add(key)) {
                retainedBytes += value.length - RetainedMessage.HEADER_BYTES;
                check("mqtt.maxRetained", ++retained, TextValues::wholeNumber);
                check("mqtt.maxRetainedSize", retainedBytes, Units::sizeBytes);
            } else if (key.startsWith(RecordBatch.RETAINED)) {
                warnings.accept(MqttTransfer.KEPT_RETAINED);
            }
        });
    }

    private void check(String setting, long used, ToLongFunction<String> parser) {
        String limit = requireNonNull(settings.get(setting));
        if (used > parser.applyAsLong(limit) && reported.add(setting))
            throw CapacityForecast.exceeded("the MQTT records would exceed " + setting + " (" + limit + ")");
    }
}

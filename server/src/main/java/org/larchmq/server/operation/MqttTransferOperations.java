package org.larchmq.server.operation;

import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.records.RecordTransfer;
import org.larchmq.broker.records.RecordTransfer.BatchPart;
import org.larchmq.broker.records.RecordTransfer.ImportedRecords;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.server.monitor.MqttHealth;
import org.larchmq.server.monitor.Node;

/** The operations with which {@code larchmq export} and {@code import} copy MQTT's sessions and retained messages. */
@NullMarked
public final class MqttTransferOperations {

    private static final Parameter<String> TRANSFER = Parameter.text(
                    "transfer", "An id that the parts of one batch share.", 64)
            .or("");
    private static final Parameter<String> AFTER = Parameter.text(
                    "after", "The 'next' of the previous batch.", RecordStore.MAX_KEY_BYTES)
            .or("");
    private static final Parameter<Long> OFFSET = Parameter.number(
                    "offset", "Where the part starts in its batch.", 0, Integer.MAX_VALUE)
            .or(0L);
    private static final Parameter<Long> TOTAL = Parameter.number("total", "The bytes in all parts.", 1, 1 << 30);
    private static final Parameter<String> PART =
            Parameter.text("base64", "A part of an exported batch.", 2 * RecordTransfer.PART_BYTES);

    /**
     * Lets a user who may not read the records tell whether an export is complete without them.
     *
     * @param hasIds whether there are deduplication IDs of deleted topics
     * @param retainedBytes what counts towards mqtt.maxRetainedSize; 0 where MQTT is not served
     */
    public record RecordPresence(boolean exists, boolean hasIds, boolean hasDormantTopics, long retainedBytes) {}

    private MqttTransferOperations() {}

    static List<Operation> all() {
        return List.of(
                Operation.reading("mqtt state show", "Tell what MQTT state a shard stores; used by export and import.")
                        .shards(ShardPlan.BY_ID)
                        .answers(RecordPresence.class, MqttTransferOperations::show),
                Operation.revealing(
                                "mqtt state read",
                                "Read a batch of MQTT sessions and retained messages; used by export.")
                        .shards(ShardPlan.MAIN)
                        .with(TRANSFER, AFTER, OFFSET)
                        .answers(BatchPart.class, MqttTransferOperations::read),
                Operation.changing(
                                "mqtt state store",
                                "Add a batch of MQTT sessions and retained messages; used by import.")
                        .shards(ShardPlan.MAIN)
                        .with(TOTAL, PART, TRANSFER, OFFSET)
                        .answers(ImportedRecords.class, MqttTransferOperations::store));
    }

    private static RecordPresence show(Call call) {
        Node node = call.services().node();
        return new RecordPresence(
                node.ask(shard -> shard.mqttRecords().hasItems()),
                call.read(shard -> shard.retiredIds(0, 1)).fingerprints().length > 0,
                call.read(shard -> shard.dormantTopics(0, 1)).fingerprints().length > 0,
                MqttHealth.read(node)
                        .map(health -> health.figures().retainedBytes())
                        .orElse(0L));
    }

    private static BatchPart read(Call call) {
        return call.services()
                .node()
                .ask(shard -> shard.mqttRecords()
                        .read(
                                call.get(TRANSFER),
                                call.get(AFTER),
                                call.get(OFFSET).intValue()));
    }

    private static ImportedRecords store(Call call) {
        byte[] part = Base64.getDecoder().decode(call.get(PART));
        return call.services()
                .node()
                .ask(shard -> shard.mqttRecords()
                        .write(
                                call.get(TRANSFER),
                                call.get(TOTAL).intValue(),
                                call.get(OFFSET).intValue(),
                                part));
    }
}

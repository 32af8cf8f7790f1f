package org.larchmq.server.transfer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.administration.Changes;
import org.larchmq.broker.records.RecordBatch;
import org.larchmq.broker.records.RecordTransfer;
import org.larchmq.message.Names;
import org.larchmq.routing.Routes;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.DeduplicationOperations;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;

/** Copies MQTT's sessions, retained messages and the IDs of its deleted topics between a broker and the lines of a file. */
@NullMarked
final class MqttTransfer {

    static final String KEPT_RETAINED =
            "Kept the retained MQTT messages that this broker already has for some of the file's topics";
    static final String KEPT_SESSIONS =
            "Kept the MQTT sessions that this broker already has for some of the file's client ids. Such a session may not receive"
                    + " its imported backlog, for example for a filter that it did not have before the import first started."
                    + " Afterwards, 'larchmq check mqtt-orphans' reports those backlogs and how to recover them";

    private static final String AFTER_ALL_KEYS = "~";

    interface BatchVisitor {
        void visit(Definition.MqttRecords records) throws IOException;
    }

    private MqttTransfer() {}

    static boolean hasRecords(AdminClient client) throws IOException {
        if (!client.shard().isEmpty() && !client.shard().equals(Routes.MAIN)) return false;
        return Boolean.TRUE.equals(stateOf(client, Routes.MAIN).get("exists"));
    }

    static Map<String, Object> stateOf(AdminClient client, String shard) throws IOException {
        try {
            return client.call("mqtt state show", Map.of(ShardFields.SHARD, shard));
        } catch (AdminException e) {
            // release 0.3 lacks the operation, and MQTT
            if (e.error() != AdminError.NOT_FOUND && e.error() != AdminError.BAD_REQUEST) throw e;
            return Map.of();
        }
    }

    /** Returns the names and deduplication IDs of deleted topics. */
    static List<Definition> retiredIds(AdminClient client, Consumer<String> skipped) throws IOException {
        List<Definition> lines = new ArrayList<>();
        try {
            for (String shard : shards(client)) {
                Map<String, Object> state = stateOf(client, shard);
                for (boolean areNames : List.of(false, true)) {
                    if (!Boolean.TRUE.equals(state.get(areNames ? "hasDormantTopics" : "hasIds"))) continue;
                    for (String part : DefinitionExport.idParts(client, "mqtt state ids", window(shard, areNames)))
                        lines.add(new Definition.RetiredIds(areNames, part));
                }
            }
        } catch (AdminException e) {
            if (e.error() != AdminError.FORBIDDEN) throw e;
            skipped.accept("Skipped the names and deduplication IDs of dormant topics, which need the role 'operator'");
        }
        return lines;
    }

    /** Defines empty topics as dormant, so that an import needs neither a request for each nor room in limits.maxDestinations. */
    static List<Definition> asDormant(List<String> topics) {
        return topics.stream()
                .gather(Gatherers.windowFixed(DeduplicationOperations.PART_IDS))
                .map(part -> Base64.getEncoder().encodeToString(Changes.encodeDormantTopics(part)))
                .<Definition>map(base64 -> new Definition.RetiredIds(true, base64))
                .toList();
    }

    private static Map<String, Object> window(String shard, boolean ofNames) {
        Map<String, Object> arguments = Json.of(ShardFields.SHARD, shard);
        if (ofNames) arguments.put("names", true); // release 0.4 lacks the parameter
        return arguments;
    }

    /** The IDs do not tell their topics, so every shard gets them. */
    static void remember(AdminClient client, Definition.RetiredIds ids, Consumer<String> warnings) throws IOException {
        for (String shard : shards(client)) {
            Map<String, Object> arguments = window(shard, ids.areNames());
            arguments.put("base64", ids.base64());
            Map<String, Object> result;
            try {
                result = client.call("mqtt state remember", arguments);
            } catch (AdminException e) {
                if (!ids.areNames() || !lacksDormantTopics(e)) throw e;
                warnings.accept(
                        "Left out the names of empty and dormant topics, which need feature level 4; they count as"
                                + " new topics. To add them, upgrade the cluster and import the 'dormant-topics' lines again");
                continue;
            }
            if (ImportPass.number(result, "leftOut") > 0) {
                warnings.accept(
                        "Left out deduplication IDs of deleted MQTT topics, which exceed store.deduplicationMaxIds;"
                                + " a resend with one of them may be stored again");
            }
        }
    }

    /** Release 0.3 lacks the operation, and release 0.4 the parameter. A full disk has the same error as a low feature level. */
    private static boolean lacksDormantTopics(AdminException refusal) {
        return refusal.error() == AdminError.NOT_FOUND
                || refusal.error() == AdminError.BAD_REQUEST
                || refusal.problem().message().contains("needs feature level");
    }

    private static List<String> shards(AdminClient client) throws IOException {
        if (!client.shard().isEmpty()) return List.of(client.shard());
        List<String> names = Json.objects(client.call("shard list", Map.of()).get("items")).stream()
                .map(row -> String.valueOf(row.get(ShardFields.SHARD)))
                .toList();
        return names.isEmpty() ? List.of(Routes.MAIN) : names;
    }

    /** Whether there are records that the caller may not read. */
    static boolean isForbidden(AdminClient client) throws IOException {
        if (!hasRecords(client)) return false;
        try {
            readBatch(client, AFTER_ALL_KEYS, records -> {}, warning -> {});
            return false;
        } catch (AdminException e) {
            if (e.error() != AdminError.FORBIDDEN) throw e;
            return true;
        }
    }

    static boolean isSubscription(@Nullable Object name) {
        return String.valueOf(name).startsWith(Names.MQTT_SUBSCRIPTION_PREFIX);
    }

    /** Writes the sessions, and returns the number of lines. */
    static long export(AdminClient client, boolean withRetained, OutputStream out, Consumer<String> skipped)
            throws IOException {
        if (!hasRecords(client)) return 0;
        long lines = 0;
        try {
            lines = read(client, withRetained, records -> Json.writeLine(records.toLine(), out), skipped);
        } catch (AdminException e) {
            if (e.error() != AdminError.FORBIDDEN) throw e;
            skipped.accept("Skipped the MQTT sessions and retained messages, which need the role 'operator'");
        }
        return lines;
    }

    /** Reads the sessions, whether MQTT is on or not, and returns the number of batches. */
    static long read(AdminClient client, boolean withRetained, BatchVisitor visitor, Consumer<String> skipped)
            throws IOException {
        long batches = 0;
        for (String after = readBatch(client, withRetained ? "" : RecordBatch.SESSION, visitor, skipped);
                !after.isEmpty();
                after = readBatch(client, after, visitor, skipped)) batches++;
        return batches;
    }

    /** Returns the last key of the batch; empty if none is left. */
    private static String readBatch(AdminClient client, String after, BatchVisitor visitor, Consumer<String> skipped)
            throws IOException {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        String id = UUID.randomUUID().toString();
        Map<String, Object> part;
        do {
            part = client.call("mqtt state read", Json.of("transfer", id, "after", after, "offset", batch.size()));
            batch.writeBytes(Base64.getDecoder().decode(String.valueOf(part.get("base64"))));
        } while (batch.size() < ImportPass.number(part, "total"));
        if (batch.size() > 0) visitor.visit(new Definition.MqttRecords(batch.toByteArray()));
        else if (Boolean.TRUE.equals(part.get("hasUnreadable")))
            skipped.accept("Skipped unreadable MQTT records; the broker's log names them under LMQ910");
        return String.valueOf(part.get("next"));
    }

    static void store(AdminClient client, byte[] batch, Consumer<String> warnings) throws IOException {
        Map<String, Object> arguments = Json.of("transfer", UUID.randomUUID().toString(), "total", batch.length);
        Map<String, Object> result = Map.of();
        for (int offset = 0; offset < batch.length; offset += RecordTransfer.PART_BYTES) {
            arguments.put("offset", offset);
            arguments.put(
                    "base64",
                    Arrays.copyOfRange(batch, offset, Math.min(batch.length, offset + RecordTransfer.PART_BYTES)));
            result = client.call("mqtt state store", arguments);
        }
        if (ImportPass.number(result, "existingRetained") > 0) warnings.accept(KEPT_RETAINED);
        if (ImportPass.number(result, "existingSessions") > 0) warnings.accept(KEPT_SESSIONS);
    }
}

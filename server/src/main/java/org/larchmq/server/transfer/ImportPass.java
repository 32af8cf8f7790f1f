package org.larchmq.server.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.message.Names;
import org.larchmq.message.Trail;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.LineParser;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.TransferOperations;
import org.larchmq.server.process.AdminClient;

/** What checking and storing a file have in common: both send every message to the broker in batches, and count the answers. */
@NullMarked
abstract class ImportPass implements FileEntries.Handler {
    static final String OPERATION = "message import";

    /** Quoting at most doubles a batch, and a request may have 1 MiB. */
    static final int BATCH_BYTES = 500 << 10;

    private final @Nullable Address target;
    private final List<Pending> batch = new ArrayList<>();
    private int batchBytes;
    private long messages;
    private long expired;
    private long withoutReceiver;
    private long withoutOrigin;
    private long duplicates;
    private long definitions;
    private long skippedDefinitions;

    /**
     * @param json   ends with a line feed
     * @param copies the number of subscriptions that it names, or 1
     */
    record Pending(long number, String json, int copies, boolean isExpired) {}

    /** @param target replaces the destination and subscriptions of every message */
    ImportPass(@Nullable Address target) {
        this.target = target;
    }

    abstract void define(long number, Map<String, Object> line) throws IOException;

    abstract void message(long number, Map<String, Object> line) throws IOException;

    /** Returns the broker's answer. */
    abstract Map<String, Object> send(List<Pending> lines, Map<String, Object> arguments) throws IOException;

    @Override
    public final void entry(long number, Map<String, Object> line) throws IOException {
        if (line.get(Definition.FIELD) == null) {
            if (target != null) {
                line.put("destination", target.toString());
                line.keySet().removeAll(LineParser.SUBSCRIPTION_FIELDS);
                line.keySet().removeAll(List.of("subscriptions", "storedAt", "retainedSince"));
            }
            message(number, line);
        } else if (target == null) {
            flush(Map.of());
            define(number, line);
            definitions++;
        } else {
            skippedDefinitions++;
        }
    }

    FileImport.Summary summary() {
        return new FileImport.Summary(
                messages, expired, withoutReceiver, withoutOrigin, duplicates, definitions, skippedDefinitions);
    }

    static Pending pending(long number, Map<String, Object> line, ImportedMessage message) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        Json.writeLine(line, json);
        Trail trail = message.trail();
        long expiration = trail != null && trail.outlivesExpiration()
                ? 0
                : message.content().expirationMillis();
        boolean isExpired = expiration != 0 && expiration <= System.currentTimeMillis();
        return new Pending(
                number,
                json.toString(UTF_8),
                Math.max(1, message.subscriptions().size()),
                isExpired);
    }

    static int sizeBytes(Pending line) {
        return line.json().getBytes(UTF_8).length;
    }

    void add(Pending line) throws IOException {
        int size = sizeBytes(line);
        if (batchBytes + size > BATCH_BYTES || batch.size() == TransferOperations.MAX_IMPORT_LINES) flush(Map.of());
        batch.add(line);
        batchBytes += size;
    }

    /** @param upload the arguments that refer to the body of the only line, or none */
    void flush(Map<String, Object> upload) throws IOException {
        batchBytes = 0;
        // a batch that spans shards may be taken in several steps
        while (!batch.isEmpty()) {
            Map<String, Object> arguments =
                    Json.of("lines", batch.stream().map(Pending::json).collect(Collectors.joining()));
            arguments.putAll(upload);
            Map<String, Object> result = send(batch, arguments);
            List<Pending> accepted = batch.subList(0, (int) number(result, "imported"));
            String rejection = String.valueOf(result.get("rejection"));
            // selectors and consumers see a batch only after its commit, so the rest may fit now
            boolean mayFit = rejection.contains(ImportedMessage.Result.WOULD_DROP);
            boolean isRejected = accepted.isEmpty() || (!rejection.isEmpty() && !mayFit);
            messages += accepted.stream().mapToLong(Pending::copies).sum();
            expired += accepted.stream()
                    .filter(Pending::isExpired)
                    .mapToLong(Pending::copies)
                    .sum();
            withoutReceiver += number(result, "withoutReceiver");
            withoutOrigin += number(result, "withoutOrigin");
            duplicates += number(result, "duplicates");
            accepted.clear();
            if (isRejected && !batch.isEmpty()) invalid(batch.remove(0).number(), rejection);
        }
    }

    /** Vouches for the MQTT sessions that the lines name, because {@link MqttOwnerCheck} compares their users for the whole file. */
    static Map<String, Object> callImport(AdminClient client, Map<String, Object> arguments) throws IOException {
        Map<String, Object> all = new HashMap<>(arguments);
        if (String.valueOf(arguments.get("lines")).contains(Names.MQTT_SUBSCRIPTION_PREFIX) && knowsTrust(client))
            all.put(TransferOperations.TRUST_CLIENT_IDS.name(), true);
        return client.call(OPERATION, all);
    }

    /** Release 0.4 refuses the parameter. */
    private static boolean knowsTrust(AdminClient client) throws IOException {
        try {
            client.call(OPERATION, Map.of(TransferOperations.TRUST_CLIENT_IDS.name(), true, "dryRun", true));
            return true;
        } catch (AdminException e) {
            if (e.error() != AdminError.BAD_REQUEST) throw e;
            return false;
        }
    }

    /** Brokers of release 0.3 lack some counts. */
    static long number(Map<String, Object> result, String name) {
        return result.get(name) instanceof Long value ? value : 0;
    }
}

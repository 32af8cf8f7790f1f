package org.larchmq.server.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.message.ByteReader;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.message.Units;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.LineParser;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.operation.TransferOperations;
import org.larchmq.server.process.AdminClient;
import org.larchmq.wire.Protocol;

/** Imports a file in two passes: {@link #validate} checks every line, then {@link #run} sends them in batches. */
@NullMarked
public final class FileImport {
    private static final String OPERATION = "message import";
    /** Quoting at most doubles a batch, and a request may have 1 MiB. */
    private static final int BATCH_BYTES = 500 << 10;

    private static final int MAX_REPORTED_ERRORS = 20;

    private final AdminClient client;
    private final LineFile file;
    private final @Nullable Address target;
    private final long firstLine;
    private final IntConsumer progress;
    private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
    private final List<Long> batchLines = new ArrayList<>();
    private long valid;
    private long expired;
    private long invalid;
    private long imported;

    /** @param target replaces the destination and subscription of every line */
    public FileImport(
            AdminClient client, LineFile file, @Nullable Address target, long firstLine, IntConsumer progress) {
        this.client = client;
        this.file = file;
        this.target = target;
        this.firstLine = firstLine;
        this.progress = progress;
    }

    /** @param expired valid messages whose expiration has passed */
    public record Validation(long valid, long expired, long invalid) {}

    /** Changes nothing. @param errors receives the first few, each with its line number */
    public Validation validate(Consumer<String> errors) throws IOException {
        long maxMessageBytes = number(client.call(OPERATION, Map.of("dryRun", true)), "maxMessageBytes");
        Map<List<Object>, String> rejectionByTarget = new HashMap<>();
        file.forEach(progress, (number, bytes) -> {
            if (number < firstLine) return;
            try {
                check(read(bytes), maxMessageBytes, rejectionByTarget);
                valid++;
            } catch (IllegalArgumentException e) {
                if (++invalid <= MAX_REPORTED_ERRORS) errors.accept("line " + number + ": " + e.getMessage());
            }
        });
        return new Validation(valid, expired, invalid);
    }

    private void check(Map<String, Object> line, long maxMessageBytes, Map<List<Object>, String> rejectionByTarget)
            throws IOException {
        ImportedMessage message = LineParser.parse(line, false);
        MessageRef content = message.content();
        if (content.size() > maxMessageBytes) {
            throw new IllegalArgumentException("the message of " + content.size() + " bytes exceeds limits.maxMessage ("
                    + Units.size(maxMessageBytes) + ")");
        }
        byte[] head = json(LineParser.withoutBody(line));
        if (head.length > BATCH_BYTES)
            throw new IllegalArgumentException("headers and properties exceed " + Units.size(BATCH_BYTES) + " of JSON");

        long nowMillis = System.currentTimeMillis();
        List<Object> key = List.of(
                message.isTopic(),
                message.name(),
                message.subscription(),
                message.clientId(),
                content.deliveryTimeMillis() > nowMillis);
        String rejection = rejectionByTarget.get(key);
        if (rejection == null) {
            rejection = String.valueOf(client.call(OPERATION, Map.of("lines", new String(head, UTF_8), "dryRun", true))
                    .get("rejection"));
            rejectionByTarget.put(key, rejection);
        }
        if (!rejection.isEmpty()) throw new IllegalArgumentException(rejection);
        Trail trail = message.trail();
        boolean mayExpire = content.expirationMillis() != 0 && (trail == null || !trail.outlivesExpiration());
        if (mayExpire && content.expirationMillis() <= nowMillis) expired++;
    }

    /**
     * Returns the number of messages, all of which the broker has confirmed.
     *
     * @throws IOException naming the line from which to resume
     */
    public long run() throws IOException {
        file.forEach(progress, (number, bytes) -> {
            if (number >= firstLine) add(number, read(bytes));
        });
        flush(Map.of());
        return imported;
    }

    private void add(long number, Map<String, Object> line) throws IOException {
        MessageRef content = LineParser.parse(line, false).content();
        byte[] whole = content.size() > Protocol.LARGE_MESSAGE_BYTES ? null : json(line);
        if (whole == null
                || batch.size() + whole.length > BATCH_BYTES
                || batchLines.size() == TransferOperations.MAX_IMPORT_LINES) flush(Map.of());
        batchLines.add(number);
        if (whole != null && whole.length <= BATCH_BYTES) {
            batch.write(whole);
        } else {
            batch.write(json(LineParser.withoutBody(line)));
            flush(upload(content));
        }
    }

    /** Sends the body of the batch's only line to that line's shard. Returns the arguments that refer to it. */
    private Map<String, Object> upload(MessageRef content) throws IOException {
        Map<String, Object> upload = Json.of("upload", UUID.randomUUID().toString());
        Object shard =
                send(Map.of(), "lines", batch.toString(UTF_8), "dryRun", true).get(ShardFields.SHARD);
        if (shard != null) upload.put(ShardFields.SHARD, shard);
        ByteReader body =
                new ByteReader().reset(content.buffer(), MessageLayout.bodyAt(content.buffer(), 0), content.size());
        for (int offset = 0; body.remaining() > 0; offset += Protocol.PART_BYTES) {
            send(upload, "offset", offset, "base64", body.getBytes(Math.min(body.remaining(), Protocol.PART_BYTES)));
        }
        return upload;
    }

    private void flush(Map<String, Object> upload) throws IOException {
        String lines = batch.toString(UTF_8);
        batch.reset();
        // a batch that spans shards may be taken in several steps
        while (!batchLines.isEmpty()) {
            Map<String, Object> result = send(upload, "lines", lines);
            int accepted = (int) number(result, "imported");
            imported += accepted;
            if (accepted < batchLines.size() && (accepted == 0 || !"".equals(result.get("rejection")))) {
                long line = batchLines.get(accepted);
                throw new IOException(
                        "line " + line + " was rejected: " + result.get("rejection") + ". " + resumeAt(line));
            }
            batchLines.subList(0, accepted).clear();
            lines = lines.lines().skip(accepted).collect(Collectors.joining("\n"));
        }
    }

    /** Never retries, since a batch without an answer may have been stored. */
    private Map<String, Object> send(Map<String, Object> upload, Object... namesAndValues) throws IOException {
        Map<String, Object> arguments = Json.of(namesAndValues);
        arguments.putAll(upload);
        try {
            return client.call(OPERATION, arguments);
        } catch (IOException | AdminException e) {
            String inDoubt = arguments.containsKey("lines") && !arguments.containsKey("dryRun")
                    ? "Lines " + batchLines.get(0) + " to " + batchLines.get(batchLines.size() - 1)
                            + " may or may not have been imported. "
                    : "";
            throw new IOException(e.getMessage() + ". " + inDoubt + resumeAt(batchLines.get(0)), e);
        }
    }

    private String resumeAt(long line) {
        return "Imported " + Words.count(imported, "message") + " before that; continue with --from-line " + line;
    }

    private Map<String, Object> read(byte[] bytes) {
        Map<String, Object> line = LineParser.readObject(bytes);
        if (target != null) {
            line.put("destination", target.toString());
            line.remove("subscription");
            line.remove("clientId");
        }
        return line;
    }

    private static byte[] json(Map<String, Object> line) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Json.writeLine(line, bytes);
        return bytes.toByteArray();
    }

    private static long number(Map<String, Object> result, String name) {
        return (Long) requireNonNull(result.get(name));
    }
}

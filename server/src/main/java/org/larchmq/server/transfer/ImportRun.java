package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.message.ByteReader;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.LineParser;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;
import org.larchmq.wire.Protocol;

/** The pass that stores a checked file in order. Each failure names the line from which to resume. */
@NullMarked
final class ImportRun extends ImportPass {
    private final AdminClient client;
    private final DefinitionImport definitions;
    private final BooleanSupplier isStopRequested;
    private final long lastSessionLine;
    private final Consumer<String> warnings;
    private boolean hasWarnedOfOverflow;

    /** @param lastSessionLine the last line with MQTT sessions, or 0 */
    ImportRun(
            AdminClient client,
            ExistingData existing,
            @Nullable Address target,
            long lastSessionLine,
            BooleanSupplier isStopRequested,
            Consumer<String> warnings) {
        super(target);
        this.lastSessionLine = lastSessionLine;
        this.isStopRequested = isStopRequested;
        this.client = client;
        this.warnings = warnings;
        this.definitions = new DefinitionImport(client, existing, false, warnings);
    }

    @Override
    public void invalid(long number, String reason) throws IOException {
        throw new IOException("line " + number + " was rejected: " + reason + ". " + resumeAt(number));
    }

    @Override
    void define(long number, Map<String, Object> line) throws IOException {
        stopIfRequested(number);
        try {
            definitions.add(Definition.parse(line));
        } catch (IOException | AdminException e) {
            throw new IOException("line " + number + " failed: " + e.getMessage() + ". " + resumeAt(number), e);
        }
    }

    @Override
    void message(long number, Map<String, Object> line) throws IOException {
        ImportedMessage message = LineParser.parse(line, false);
        if (message.content().size() <= Protocol.LARGE_MESSAGE_BYTES) {
            Pending whole = pending(number, line, message);
            if (sizeBytes(whole) <= BATCH_BYTES) {
                add(whole);
                return;
            }
        }
        flush(Map.of());
        Pending head = pending(number, LineParser.withoutBody(line), message);
        add(head);
        flush(upload(head, message.content()));
    }

    /** Sends the body of a line to that line's shard. Returns the arguments that refer to it. */
    private Map<String, Object> upload(Pending head, MessageRef content) throws IOException {
        Map<String, Object> upload = Json.of("upload", UUID.randomUUID().toString());
        Object shard = call(Json.of("lines", head.json(), "dryRun", true), head.number(), "")
                .get(ShardFields.SHARD);
        if (shard != null) upload.put(ShardFields.SHARD, shard);
        ByteReader body =
                new ByteReader().reset(content.buffer(), MessageLayout.bodyAt(content.buffer(), 0), content.size());
        for (int offset = 0; body.remaining() > 0; offset += Protocol.PART_BYTES) {
            var part =
                    Json.of("offset", offset, "base64", body.getBytes(Math.min(body.remaining(), Protocol.PART_BYTES)));
            part.putAll(upload);
            call(part, head.number(), "");
        }
        return upload;
    }

    @Override
    Map<String, Object> send(List<Pending> lines, Map<String, Object> arguments) throws IOException {
        long first = lines.get(0).number();
        long last = lines.getLast().number();
        Map<String, Object> result =
                call(arguments, first, "Lines " + first + " to " + last + " may or may not have been imported. ");
        if (!hasWarnedOfOverflow && result.get("overflow") instanceof String overflow && !overflow.isEmpty()) {
            hasWarnedOfOverflow = true;
            warnings.accept("The import fills at least one subscription: " + overflow);
        }
        return result;
    }

    /** Never retries, since a batch without an answer may have been stored. */
    private Map<String, Object> call(Map<String, Object> arguments, long line, String inDoubt) throws IOException {
        stopIfRequested(line);
        try {
            return callImport(client, arguments);
        } catch (IOException | AdminException e) {
            throw new IOException(e.getMessage() + ". " + inDoubt + resumeAt(line), e);
        }
    }

    private void stopIfRequested(long line) throws IOException {
        if (isStopRequested.getAsBoolean()) throw new IOException("the import was interrupted. " + resumeAt(line));
    }

    /** Sessions cannot be stored early: a resumed one ends the QoS 2 exchanges whose messages are missing, which then arrive twice. */
    private String resumeAt(long line) {
        String caution = line > lastSessionLine
                ? ""
                : "Keep the file's MQTT clients disconnected until the import is complete: their sessions come last, and a"
                        + " new session does not receive the imported backlog. ";
        return caution + "Imported " + Words.count(summary().messages(), "message")
                + " before that; continue with --from-line " + line;
    }
}

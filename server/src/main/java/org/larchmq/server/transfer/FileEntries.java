package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.message.Units;
import org.larchmq.server.json.InputLimits;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.LineParser;
import org.larchmq.server.monitor.Words;

/**
 * One pass over the definitions and messages of a file. An export has a line for each subscription in which a message is
 * pending, and these lines are adjacent. They become one message again, or a replay would deliver it once per line.
 */
@NullMarked
final class FileEntries implements LineFile.Visitor {
    /** Keeps the names of a message's subscriptions within a batch. */
    private static final int MAX_RECIPIENT_CHARS = 80_000;

    private final long firstLine;
    private final long maxMessageBytes;
    private final Handler handler;
    private final Set<Map<String, Object>> recipients = new LinkedHashSet<>();

    /** A bit for each message that has had a line for a subscription. */
    private final Map<IdBlock, Long> seen = new HashMap<>();

    private @Nullable Map<String, Object> open;
    private long lastNumber;
    private long openNumber;
    private int recipientChars;

    /** 64 consecutive ids. */
    private record IdBlock(Object topic, long producerId, long index) {}

    interface Handler {
        /** @param number of the entry's first line */
        void entry(long number, Map<String, Object> line) throws IOException;

        void invalid(long number, String reason) throws IOException;
    }

    private FileEntries(long firstLine, long maxMessageBytes, Handler handler) {
        this.firstLine = firstLine;
        this.maxMessageBytes = maxMessageBytes;
        this.handler = handler;
    }

    static void read(LineFile file, long firstLine, long maxMessageBytes, IntConsumer progress, Handler handler)
            throws IOException {
        FileEntries entries = new FileEntries(firstLine, maxMessageBytes, handler);
        file.forEach(progress, entries);
        entries.closeMessage();
        if (firstLine > entries.lastNumber + 1)
            handler.invalid(entries.lastNumber, "--from-line " + firstLine + " is beyond the end of the file");
    }

    @Override
    public void visit(long number, byte[] bytes) throws IOException {
        lastNumber = number;
        Map<String, Object> line;
        try {
            line = LineParser.readObject(bytes);
        } catch (IllegalArgumentException e) {
            invalid(number, String.valueOf(e.getMessage()));
            return;
        }
        boolean isCopy = line.get("subscription") instanceof String name
                && !name.isEmpty()
                && line.get("id") != null
                && line.get("subscriptions") == null
                && line.get(Definition.FIELD) == null;
        if (number < firstLine) {
            if (isCopy) isFirstCopy(line);
        } else if (isCopy) {
            addCopy(number, line);
        } else {
            closeMessage();
            handler.entry(number, line);
        }
    }

    @Override
    public void tooLong(long number, long minBytes) throws IOException {
        lastNumber = number;
        String line = "a line of at least " + Words.size(minBytes);
        invalid(
                number,
                minBytes / 2 > maxMessageBytes
                        ? line + " exceeds limits.maxMessage (" + Units.size(maxMessageBytes) + ")"
                        : line + " exceeds the limit of " + Words.size(InputLimits.MAX_LINE_BYTES)
                                + " for this heap; "
                                + InputLimits.heapRemedy(
                                        "set JDK_JAVA_OPTIONS=-Xmx" + (1 + (minBytes * 13 >> 30)) + "g")
                                + ", and check that limits.maxMessage (" + Units.size(maxMessageBytes)
                                + ") is enough");
    }

    private void invalid(long number, String reason) throws IOException {
        closeMessage();
        if (number >= firstLine) handler.invalid(number, reason);
    }

    private void addCopy(long number, Map<String, Object> line) throws IOException {
        var recipient = Json.of("subscription", line.remove("subscription"), "clientId", line.remove("clientId"));
        if (line.containsKey("inFlight")) recipient.put("inFlight", line.remove("inFlight"));
        if (!line.equals(open) || recipients.contains(recipient) || recipientChars > MAX_RECIPIENT_CHARS) {
            closeMessage();
            open = line;
            openNumber = number;
        }
        recipients.add(recipient);
        recipientChars += recipient.toString().length();
    }

    private void closeMessage() throws IOException {
        if (open == null) return;
        Map<String, Object> line = open;
        open = null;
        if (recipients.size() == 1) line.putAll(recipients.iterator().next());
        else line.put("subscriptions", new ArrayList<>(recipients));
        recipients.clear();
        recipientChars = 0;
        // release 0.3 wrote one backlog after the other, so its copies of a message are apart
        if (!isFirstCopy(line)) line.putIfAbsent("retained", false);
        handler.entry(openNumber, line);
    }

    private boolean isFirstCopy(Map<String, Object> line) {
        try {
            MessageId id = MessageId.parse(String.valueOf(line.get("id")));
            var block = new IdBlock(String.valueOf(line.get("destination")), id.producerId(), id.sequence() >>> 6);
            long bit = 1L << (id.sequence() & 63);
            long before = seen.getOrDefault(block, 0L);
            seen.put(block, before | bit);
            return (before & bit) == 0;
        } catch (IllegalArgumentException reportedByTheParser) {
            return true;
        }
    }
}

package org.larchmq.server.transfer;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.process.AdminClient;

/** Writes messages as JSON Lines. */
@NullMarked
public final class Exporter {
    private final AdminClient client;
    private final Map<String, Object> filter;
    private final OutputStream out;
    private final Consumer<String> skipped;
    private long exported;

    /** See {@link MessageCursor} for {@code filter} and {@code skipped}. */
    public Exporter(AdminClient client, Map<String, Object> filter, OutputStream out, Consumer<String> skipped) {
        this.client = client;
        this.filter = filter;
        this.out = out;
        this.skipped = skipped;
    }

    public long exported() {
        return exported;
    }

    /** Exports one subscription, or the retained messages of a destination. */
    public void exportSource(Map<String, Object> source) throws IOException {
        write(source, out);
    }

    /**
     * Exports the backlogs of a destination, then its delayed messages. Those are read first, so that a message that
     * becomes due meanwhile is not missed.
     */
    public void exportDestination(Address address) throws IOException {
        List<Map<String, Object>> backlogs = PageCursor.backlogs(client, address);
        try (FileChannel spool = Spool.open()) {
            OutputStream delayed = new BufferedOutputStream(Channels.newOutputStream(spool));
            write(Map.of("queue", address, "delayed", true), delayed);
            delayed.flush();
            for (Map<String, Object> backlog : backlogs) write(backlog, out);
            Channels.newInputStream(spool.position(0)).transferTo(out);
        }
    }

    private void write(Map<String, Object> source, OutputStream to) throws IOException {
        MessageCursor messages = new MessageCursor(client, source, filter, true, skipped);
        for (var message = messages.next(); message != null; message = messages.next()) {
            Map<String, @Nullable Object> line = new LinkedHashMap<>();
            line.put("destination", String.valueOf(source.get("queue")));
            if (source.containsKey("subscription")) line.put("subscription", source.get("subscription"));
            if (source.containsKey("client")) line.put("clientId", source.get("client"));
            line.putAll(message.fields());
            if (message.state().containsKey("trail")) {
                Map<String, Object> trail = Json.object(message.state().get("trail"));
                trail.remove("rootCause"); // derived from the cause, so it is not part of the file format
                line.put("trail", trail);
            }
            Json.writeLine(line, to);
            exported++;
        }
    }
}

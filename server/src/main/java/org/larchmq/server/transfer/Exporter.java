package org.larchmq.server.transfer;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.transfer.MergedSources.Copy;
import org.larchmq.server.transfer.MessageCursor.Item;

/** Writes messages and definitions as JSON Lines. */
@NullMarked
public final class Exporter {
    /** Bounds the messages that the pages of a topic's subscriptions hold together. */
    private static final int BUFFERED_MESSAGES = 10_000;

    private final AdminClient client;
    private final Map<String, Object> filter;
    private final OutputStream out;
    private final Consumer<String> skipped;
    private long messages;
    private long definitions;

    /** See {@link MessageCursor} for {@code filter} and {@code skipped}. */
    public Exporter(AdminClient client, Map<String, Object> filter, OutputStream out, Consumer<String> skipped) {
        this.client = client;
        this.filter = filter;
        this.out = out;
        this.skipped = skipped;
    }

    /** A message counts once, however many subscriptions have it. */
    public long messages() {
        return messages;
    }

    public long definitions() {
        return definitions;
    }

    /** Exports one subscription, or the retained messages of a destination. */
    public void exportSource(Map<String, Object> source) throws IOException {
        write(source, out);
    }

    /**
     * Exports destinations with their pending and delayed messages.
     *
     * @param named       empty for all
     * @param withHistory whether to include the consumed messages that retention keeps
     */
    public void exportDestinations(List<Address> named, boolean withDefinitions, boolean withHistory)
            throws IOException {
        List<Address> addresses = named.isEmpty() ? PageCursor.destinations(client) : named;
        Set<Address> withRetention = new HashSet<>();
        if (withDefinitions || withHistory) {
            for (Map<String, Object> row : new PageCursor(client, "destination retention", Map.of()).remaining())
                withRetention.add(Address.parse(String.valueOf(row.get("destination"))));
        }
        DefinitionExport defined = withDefinitions
                ? DefinitionExport.read(client, addresses, named.isEmpty(), withRetention)
                : new DefinitionExport(List.of(), List.of());
        write(defined.beforeMessages());
        for (Address address : addresses) exportDestination(address, withHistory && withRetention.contains(address));
        write(defined.afterMessages());
    }

    private void write(List<Definition> all) throws IOException {
        for (Definition each : all) Json.writeLine(each.toLine(), out);
        definitions += all.size();
    }

    /** Delayed messages are written last but read first, so that one that becomes due meanwhile is not missed. */
    private void exportDestination(Address address, boolean withHistory) throws IOException {
        List<Map<String, Object>> sources = new ArrayList<>(PageCursor.backlogs(client, address));
        if (withHistory) sources.add(Map.of("queue", address, "retained", true));
        try (FileChannel spool = Spool.open()) {
            OutputStream delayed = new BufferedOutputStream(Channels.newOutputStream(spool));
            write(Map.of("queue", address, "delayed", true), delayed);
            delayed.flush();
            writeMerged(address, sources, withHistory);
            Channels.newInputStream(spool.position(0)).transferTo(out);
        }
    }

    /** Writes the lines of a message's subscriptions one after the other, so that an import can store it once. */
    private void writeMerged(Address address, List<Map<String, Object>> sources, boolean withHistory)
            throws IOException {
        List<MessageCursor> cursors = sources.stream()
                .map(source -> new MessageCursor(client, source, filter, true, skipped)
                        .withPagesOf(Math.max(1, BUFFERED_MESSAGES / sources.size())))
                .toList();
        MergedSources merged = new MergedSources(cursors, sources.size() > 1 ? shards(address) : List.of());
        for (List<Copy> copies = merged.next(); !copies.isEmpty(); copies = merged.next()) {
            Item message = null;
            List<Map<String, Object>> backlogs = new ArrayList<>();
            for (Copy copy : copies) {
                // a large body is fetched from the first source that still has it
                if (message == null) message = cursors.get(copy.source()).decode(copy.stored());
                Map<String, Object> source = sources.get(copy.source());
                if (message != null && !source.containsKey("retained")) backlogs.add(source);
            }
            if (message == null) continue;
            Map<String, Object> state = Json.of();
            if (backlogs.isEmpty()) state.put("consumed", true);
            else if (withHistory)
                state.put("retained", Boolean.TRUE.equals(message.state().get("retained")));
            if (backlogs.isEmpty()) backlogs.add(Map.of("queue", address));
            for (Map<String, Object> backlog : backlogs) Json.writeLine(line(backlog, state, message), out);
            messages++;
        }
    }

    private List<?> shards(Address address) throws IOException {
        Object partitions =
                client.call("destination show", Map.of("destination", address)).getOrDefault("partitions", List.of());
        return Json.objects(partitions).stream()
                .map(each -> String.valueOf(each.get(ShardFields.SHARD)))
                .toList();
    }

    private void write(Map<String, Object> source, OutputStream to) throws IOException {
        MessageCursor cursor = new MessageCursor(client, source, filter, true, skipped);
        for (Item message = cursor.next(); message != null; message = cursor.next()) {
            Json.writeLine(line(source, Map.of(), message), to);
            messages++;
        }
    }

    private static Map<String, @Nullable Object> line(
            Map<String, Object> source, Map<String, Object> state, Item message) {
        Map<String, @Nullable Object> line = new LinkedHashMap<>();
        line.put("destination", String.valueOf(source.get("queue")));
        if (source.containsKey("subscription")) line.put("subscription", source.get("subscription"));
        if (source.containsKey("client")) line.put("clientId", source.get("client"));
        line.putAll(state);
        line.putAll(message.fields());
        if (message.state().containsKey("trail")) line.put("trail", trail(message));
        return line;
    }

    private static Map<String, Object> trail(Item message) {
        Map<String, Object> trail =
                new LinkedHashMap<>(Json.object(message.state().get("trail")));
        trail.remove("rootCause"); // derived from the cause, so it is not part of the file format
        boolean isOfRelease03 = !message.stored().containsKey("loggedBefore");
        if (message.stored().get("deadLetteredBy") instanceof Map<?, ?> subscription)
            trail.putAll(Json.of("subscription", subscription.get("name"), "clientId", subscription.get("client")));
        else if (!isOfRelease03 && !"".equals(trail.get("subscription"))) trail.put("orphaned", true);
        return trail;
    }
}

package org.larchmq.server.transfer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.state.Destination;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.process.AdminClient;

/** Iterates over a paged operation, holding one page. */
@NullMarked
public final class PageCursor {
    private static final int PAGE_ITEMS = 500;

    private final AdminClient client;
    private final String operation;
    private final Map<String, Object> arguments;
    private Iterator<Map<String, Object>> page = Collections.emptyIterator();

    PageCursor(AdminClient client, String operation, Map<String, Object> arguments) {
        this.client = client;
        this.operation = operation;
        this.arguments = new HashMap<>(arguments);
        this.arguments.put("limit", PAGE_ITEMS);
    }

    /** The queues and topics that can hold durable messages, by name. */
    public static List<Address> destinations(AdminClient client) throws IOException {
        Map<Address, Map<String, Object>> rows = destinationRows(client);
        rows.values().removeIf(row -> Boolean.TRUE.equals(row.get("disposable")));
        return List.copyOf(rows.keySet());
    }

    /** The rows of {@code destination list}, without temporary destinations and the trace topic. */
    static Map<Address, Map<String, Object>> destinationRows(AdminClient client) throws IOException {
        Map<Address, Map<String, Object>> rows = new LinkedHashMap<>();
        for (var row : new PageCursor(client, "destination list", Map.of()).remaining()) {
            Address address = Address.parse(String.valueOf(row.get("destination")));
            if (Boolean.TRUE.equals(row.get("temporary"))
                    || Destination.isTraceTopic(address.isTopic(), address.name())) continue;
            // a pattern and a topic can have the same name
            rows.merge(address, row, (first, second) -> Boolean.TRUE.equals(first.get("disposable")) ? second : first);
        }
        return rows;
    }

    /** The browse arguments for each backlog of a destination: the queue itself, or each durable subscription. */
    public static List<Map<String, Object>> backlogs(AdminClient client, Address address) throws IOException {
        if (!address.isTopic()) return List.of(Map.of("queue", address));
        return durableSubscriptions(client, address).stream()
                .map(row -> backlog(address, row))
                .toList();
    }

    static Map<String, Object> backlog(Address topic, Map<String, Object> subscription) {
        return Json.of("queue", topic, "subscription", subscription.get("name"), "client", subscription.get("client"));
    }

    /** The rows of {@code subscription list}, by name and client id. */
    static List<Map<String, Object>> durableSubscriptions(AdminClient client, Address address) throws IOException {
        if (!address.isTopic()) return List.of();
        Map<String, Map<String, Object>> sorted = new TreeMap<>();
        for (var row : sortedBy("topic", client, "subscription list", Map.of("destination", address))) {
            if (Boolean.TRUE.equals(row.get("durable"))) sorted.put(row.get("name") + "\n" + row.get("client"), row);
        }
        return List.copyOf(sorted.values());
    }

    /** Reads a list in an order that traffic does not change. In the default one, a row that grows between two pages would be on neither. */
    static List<Map<String, Object>> sortedBy(String sort, AdminClient client, String list, Map<String, Object> filter)
            throws IOException {
        Map<String, Object> sorted = new HashMap<>(filter);
        sorted.put("sort", sort);
        try {
            return new PageCursor(client, list, sorted).remaining();
        } catch (AdminException e) {
            if (e.error() != AdminError.BAD_REQUEST) throw e; // an earlier release lacks the parameter
            return new PageCursor(client, list, filter).remaining();
        }
    }

    /** The shards that have a partition of a destination; empty if the cluster has one shard. */
    static List<?> shards(AdminClient client, Address address) throws IOException {
        if (!client.shard().isEmpty()) return List.of(client.shard());
        Object partitions =
                client.call("destination show", Map.of("destination", address)).getOrDefault("partitions", List.of());
        return Json.objects(partitions).stream()
                .map(each -> String.valueOf(each.get(ShardFields.SHARD)))
                .toList();
    }

    /** The effective settings of a destination, which need not exist. */
    static Map<String, String> settings(AdminClient client, Address address) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (var row : new PageCursor(client, "destination settings", Map.of("destination", address)).remaining())
            values.put(String.valueOf(row.get("name")), String.valueOf(row.get("value")));
        return values;
    }

    void limitPages(int items) {
        arguments.put("limit", Math.min(PAGE_ITEMS, items));
    }

    /** Returns null at the end. */
    @Nullable
    Map<String, Object> next() throws IOException {
        while (!page.hasNext()) {
            if ("".equals(arguments.get("after"))) return null;
            Map<String, Object> answer = client.call(operation, arguments);
            page = completeItems(answer).iterator();
            arguments.put("after", answer.getOrDefault("next", ""));
        }
        return page.next();
    }

    List<Map<String, Object>> remaining() throws IOException {
        List<Map<String, Object>> items = new ArrayList<>();
        for (var item = next(); item != null; item = next()) items.add(item);
        return items;
    }

    static List<Map<String, Object>> completeItems(Map<String, Object> answer) throws IOException {
        Optional<String> missing = ShardFields.describeMissing(answer);
        if (missing.isPresent()) throw new IOException("the result would be incomplete: " + missing.get());
        return Json.objects(answer.get("items"));
    }
}

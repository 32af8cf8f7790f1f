package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.TextValues;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Words;

/** Runs {@code message find}, {@code trace} and {@code scan} to their end or their limit, and prints the result. */
@NullMarked
final class SearchResults {
    private static final int DEFAULT_LIMIT = 100;

    private SearchResults() {}

    static int show(Exchange exchange, String operation, Map<String, Object> arguments) throws IOException {
        Map<String, Object> answer = new LinkedHashMap<>(exchange.client().call(operation, arguments));
        List<Map<String, Object>> items = new ArrayList<>(Json.objects(answer.get("items")));
        long limit = TextValues.wholeNumber(
                arguments.getOrDefault("limit", DEFAULT_LIMIT).toString());
        Map<String, Object> continued = new HashMap<>(arguments);
        while (items.size() < limit && answer.get("next") instanceof String next && !next.isEmpty()) {
            continued.put("after", next);
            continued.put("limit", limit - items.size());
            answer.putAll(exchange.client().call(operation, continued));
            items.addAll(Json.objects(answer.get("items")));
        }
        boolean isTrace = operation.equals("message trace");
        if (isTrace) items.sort(Comparator.comparing(event -> Instant.parse(String.valueOf(event.get("time")))));
        if (!items.isEmpty() && Long.valueOf(0).equals(answer.get("droppedEvents"))) answer.put("note", "");
        boolean isForPeople = exchange.output().isForPeople();
        answer.put(
                "items",
                isForPeople && !isTrace
                        ? items.stream().flatMap(SearchResults::rows).toList()
                        : items);
        int exitCode = exchange.print(answer);
        String note = !isTrace && items.isEmpty()
                ? "A consumed message is found only if its destination has retention. Try 'larchmq message trace'."
                : answer.getOrDefault("note", "").toString();
        if (isForPeople && !note.isEmpty()) exchange.command().getErr().println(Tables.printable(note));
        return exitCode;
    }

    /** Reports its progress on standard error, because it may read for minutes. */
    static int scan(Exchange exchange, Map<String, Object> arguments) throws IOException {
        long limit = TextValues.wholeNumber(
                arguments.getOrDefault("limit", DEFAULT_LIMIT).toString());
        boolean isForPeople = exchange.output().isForPeople();
        PrintWriter err = exchange.command().getErr();
        Map<String, Object> answer = new LinkedHashMap<>();
        Map<String, Object> continued = new HashMap<>(arguments);
        List<Map<String, Object>> items = new ArrayList<>();
        long scanned = 0;
        long skipped = 0;
        while (true) {
            answer.putAll(exchange.client().call("message scan", continued));
            items.addAll(Json.objects(answer.get("items")));
            scanned += (Long) answer.getOrDefault("scanned", 0L);
            skipped += (Long) answer.getOrDefault("skippedBodies", 0L);
            String next = String.valueOf(answer.get("next"));
            if (isForPeople) {
                err.println("Scanned " + Words.count(scanned, "message")
                        + (!next.isEmpty() && answer.get("stored") instanceof Long all
                                ? " of about %,d".formatted(all)
                                : ""));
            }
            if (next.isEmpty() || items.size() >= limit) break;
            continued.put("after", next);
            continued.put("limit", limit - items.size());
        }
        answer.put("items", isForPeople ? items.stream().map(SearchResults::row).toList() : items);
        answer.put("scanned", scanned);
        answer.put("skippedBodies", skipped);
        if (isForPeople && skipped > 0) {
            err.println("Skipped the body of " + Words.count(skipped, "message")
                    + ": over 1 MiB, or malformed. 'larchmq sql' reads bodies of any size.");
        }
        return exchange.print(answer);
    }

    private static Map<String, Object> row(Map<String, Object> match) {
        Map<String, Object> message = Json.object(match.get("message"));
        Map<String, Object> row = new LinkedHashMap<>();
        for (String name : List.of("id", "destination", "state", "subscription", "client", "place", "field", "excerpt"))
            row.put(name, match.getOrDefault(name, message.getOrDefault(name, "")));
        return row;
    }

    /** One row per subscription. */
    private static Stream<Map<String, Object>> rows(Map<String, Object> found) {
        List<Map<String, Object>> subscriptions = new ArrayList<>(Json.objects(found.get("subscriptions")));
        if (subscriptions.isEmpty()) subscriptions.add(Map.of());
        if (found.get("omittedSubscriptions") instanceof Long more && more > 0)
            subscriptions.add(Map.of("name", "(" + more + " more)"));
        Map<String, Object> message = Json.object(found.get("message"));
        return subscriptions.stream().map(subscription -> {
            Map<String, Object> row = new LinkedHashMap<>();
            for (String name : List.of("id", "destination", "state", "time", "place", "shard"))
                row.put(name, found.getOrDefault(name, ""));
            row.put("subscription", subscription.getOrDefault("name", ""));
            row.put("client", subscription.getOrDefault("client", ""));
            row.put("delivery", subscription.getOrDefault("state", ""));
            for (String name : List.of("attempts", "holder")) row.put(name, subscription.getOrDefault(name, ""));
            for (String name : List.of("trail", "preview")) row.put(name, message.getOrDefault(name, ""));
            return row;
        });
    }
}

package org.larchmq.server.operation;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.Views;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.server.json.Json;

/** Builds one page of a list from the lists of several shards. */
@NullMarked
final class ShardedLists {
    /** An argument between shards only: the addresses to which a list is restricted. */
    static final String LOOKUP = "lookup";

    private static final int LOOKUP_PAGE_ROWS = 500;

    private ShardedLists() {}

    static Map<String, Object> messages(ShardCall shards) {
        Call call = shards.call();
        if (call.get(MessageOperations.LAST) && call.after().isEmpty()) {
            List<Map<String, Object>> all = concatenate(shards.askHolders().requireAll());
            return Json.of("items", all.subList(Math.max(0, all.size() - call.limit()), all.size()), "next", "");
        }
        // a page of whole messages is bounded by its bytes, so two of them are not joined
        int enough = call.operation().result() == MessageView.class ? call.limit() : 1;
        ShardPager pager = new ShardPager(shards);
        List<Map<String, Object>> items = new ArrayList<>();
        while (items.size() < enough && pager.hasNextRound())
            items.addAll(pager.nextOfFirstShard(call.limit() - items.size()));
        return pager.page(items);
    }

    static Map<String, Object> scan(ShardCall shards) {
        Call call = shards.call();
        ShardPager pager = new ShardPager(shards);
        Map<String, Object> page = pager.page(pager.nextOfEach(call.limit()));
        for (String count : List.of("scanned", "skippedBodies")) page.put(count, Totals.sum(pager.lastPages(), count));
        boolean hasAskedAll = call.limit() >= shards.holders().size();
        if (call.after().isEmpty() && hasAskedAll) page.put("stored", Totals.sum(pager.lastPages(), "stored"));
        return page;
    }

    private static List<Map<String, Object>> concatenate(ShardAnswers answers) {
        answers.requireNoRefusal().any();
        return answers.results().values().stream()
                .flatMap(page -> ShardPager.items(page).stream())
                .toList();
    }

    static Map<String, Object> rows(ShardCall shards) {
        Call call = shards.call();
        if (!call.operation().parameters().contains(Parameter.AFTER)) {
            ShardAnswers answers = shards.askHolders();
            return ShardFields.withMissing(
                    Json.tree(Page.of(
                            concatenate(answers).stream().sorted(order(call)).toList())),
                    answers.missing());
        }
        ShardPager pager = new ShardPager(shards);
        List<Map<String, Object>> items = pager.next(call.limit(), order(call));
        Map<String, Object> page = pager.page(items);
        Collection<Map<String, Object>> parts = pager.lastPages();
        if (call.after().isEmpty() && parts.stream().allMatch(part -> part.containsKey("total")))
            page.put("total", Totals.sum(parts, "total"));
        if (call.operation().result() == FindOperations.Timeline.class) {
            long dropped = Totals.sum(parts, "droppedEvents");
            page.put("droppedEvents", dropped);
            page.put("note", FindOperations.note(dropped, items.isEmpty() && !ShardPager.hasMore(page)));
        }
        return page;
    }

    /** A row is on the page where its first partition ranks. Within a page, rows are sorted by their totals. */
    static Map<String, Object> totals(ShardCall shards) {
        Call call = shards.call();
        Comparator<Map<String, Object>> order = order(call);
        ShardPager pager = new ShardPager(shards);
        Map<Object, List<Map<String, Object>>> seen = new LinkedHashMap<>();
        while (seen.size() < call.limit() && pager.hasNextRound())
            group(pager.next(call.limit() - seen.size(), order), seen);
        Map<Object, List<Map<String, Object>>> complete =
                pager.hasReadAll() ? seen : lookUp(shards, seen.values(), pager.missing());
        List<Map<String, Object>> items = new ArrayList<>();
        seen.forEach((key, rows) -> {
            List<Map<String, Object>> partitions = complete.getOrDefault(key, rows);
            Object first = Collections.min(partitions, order).get(ShardFields.SHARD);
            if (call.after().isEmpty()
                    || rows.stream().anyMatch(row -> Objects.equals(first, row.get(ShardFields.SHARD))))
                items.add(Totals.ofPartitions(partitions));
        });
        items.sort(order);
        Map<String, Object> page = pager.page(items);
        if (pager.hasReadAll()) page.put("total", items.size());
        return page;
    }

    /** Reads all partitions of some rows. */
    private static Map<Object, List<Map<String, Object>>> lookUp(
            ShardCall shards, Collection<List<Map<String, Object>>> rows, Set<String> missing) {
        List<Object> addresses = rows.stream()
                .map(row -> row.get(0).get("destination"))
                .distinct()
                .toList();
        List<String> holders = shards.holders();
        Map<String, Object> cursors = new LinkedHashMap<>();
        for (String shard : holders) if (!missing.contains(shard)) cursors.put(shard, "");
        List<Map<String, Object>> found = new ArrayList<>();
        while (!cursors.isEmpty()) {
            ShardAnswers answers = shards.ask(
                            cursors.keySet(),
                            shard -> Json.of(LOOKUP, addresses, "after", cursors.get(shard), "limit", LOOKUP_PAGE_ROWS))
                    .requireNoRefusal();
            missing.addAll(answers.missing());
            cursors.clear();
            answers.results().forEach((shard, page) -> {
                found.addAll(ShardPager.items(page));
                if (ShardPager.hasMore(page)) cursors.put(shard, String.valueOf(page.get("next")));
            });
        }
        found.sort(Comparator.comparing(row -> holders.indexOf(String.valueOf(row.get(ShardFields.SHARD)))));
        Map<Object, List<Map<String, Object>>> groups = new HashMap<>();
        group(found, groups);
        return groups;
    }

    /** On the shard that answers a lookup. */
    static Listings.Filter restrict(Call call, Listings.Filter filter) {
        if (!(call.arguments().get(LOOKUP) instanceof List<?> addresses)) return filter;
        Set<?> wanted = Set.copyOf(addresses);
        return (isTopic, name) -> filter.accepts(isTopic, name) && wanted.contains(Views.address(isTopic, name));
    }

    /** Nothing identifies an unnamed subscription across shards, so each of its partitions remains a row. */
    private static void group(List<Map<String, Object>> rows, Map<Object, List<Map<String, Object>>> groups) {
        for (Map<String, Object> row : rows) {
            Object key = "".equals(row.get("name"))
                    ? new Object()
                    : Stream.of("destination", "name", "client", "durable")
                            .map(row::get)
                            .toList();
            List<Map<String, Object>> partitions = groups.computeIfAbsent(key, absent -> new ArrayList<>());
            // a row whose rank changes between two rounds is read twice
            partitions.removeIf(other -> Objects.equals(other.get(ShardFields.SHARD), row.get(ShardFields.SHARD)));
            partitions.add(row);
        }
    }

    /** The order in which each shard sends its rows. */
    private static Comparator<Map<String, Object>> order(Call call) {
        return switch (call.operation().name()) {
            case "destination list" ->
                highestFirst(
                        switch (call.get(DestinationOperations.SORT)) {
                            case NAME -> row -> 0;
                            case UNSETTLED -> row -> row.get("unsettled");
                            case DELAYED -> row -> row.get("delayed");
                            case CONSUMERS -> row -> row.get("consumers");
                            case IN -> row -> Json.object(row.get("counts")).get("in");
                            case OUT -> row -> Json.object(row.get("counts")).get("out");
                            case IN_PER_SECOND -> row -> row.get("inPerSecond");
                            case OUT_PER_SECOND -> row -> row.get("outPerSecond");
                        });
            case "subscription list" ->
                highestFirst(
                        switch (call.get(ClientOperations.SORT)) {
                            case LAG -> row -> row.get("lag");
                            case TOPIC -> row -> 0;
                        });
            case "destination retention" -> highestFirst(row -> row.get("sizeBytes"));
            case "schedule list" -> Comparator.comparing(row -> Totals.time(row, "due"));
            case "message trace" -> Comparator.comparing(row -> Totals.time(row, "time"));
            case "job list" -> Comparator.comparing(row -> Totals.time(row, "started"), Comparator.reverseOrder());
            default -> (one, other) -> 0;
        };
    }

    private static Comparator<Map<String, Object>> highestFirst(
            Function<Map<String, Object>, @Nullable Object> figure) {
        return Comparator.<Map<String, Object>>comparingDouble(
                        row -> ((Number) requireNonNull(figure.apply(row))).doubleValue())
                .reversed()
                .thenComparing(row -> String.valueOf(row.get("destination")).split("://", 2)[1]);
    }
}

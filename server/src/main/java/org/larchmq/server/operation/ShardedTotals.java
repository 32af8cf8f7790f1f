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
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.session.Views;
import org.larchmq.server.json.Json;

/** Builds one page of a list in which each row is the total of its partitions. See {@link ShardPlan#totals}. */
@NullMarked
record ShardedTotals(RowOrder rowOrder, Function<Map<String, Object>, Object> identity, RecordMerge merge) {
    /** An argument between shards only: the addresses to which a list is restricted. */
    static final String LOOKUP = "lookup";

    private static final int LOOKUP_PAGE_ROWS = 500;

    static Object destination(Map<String, Object> row) {
        return requireNonNull(row.get("destination"));
    }

    /** A row is on the page where its first partition ranks. Within a page, rows are sorted by their totals. */
    Map<String, Object> page(ShardCall shards) {
        Call call = shards.call();
        Comparator<Map<String, Object>> order = rowOrder.of(call);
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
                items.add(Totals.ofPartitions(merge, partitions));
        });
        items.sort(order);
        Map<String, Object> page = pager.page(items);
        if (pager.hasReadAll()) page.put("total", items.size());
        return page;
    }

    /** Reads all partitions of some rows. */
    private Map<Object, List<Map<String, Object>>> lookUp(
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

    private void group(List<Map<String, Object>> rows, Map<Object, List<Map<String, Object>>> groups) {
        for (Map<String, Object> row : rows) {
            Object key = identity.apply(row);
            List<Map<String, Object>> partitions = groups.computeIfAbsent(key, absent -> new ArrayList<>());
            // a row whose rank changes between two rounds is read twice
            partitions.removeIf(other -> Objects.equals(other.get(ShardFields.SHARD), row.get(ShardFields.SHARD)));
            partitions.add(row);
        }
    }
}

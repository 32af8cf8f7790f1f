package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.Routes;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminError;

/**
 * Merges the sorted, paged lists of several shards. Its cursor is a JSON object with the cursor of each unfinished shard,
 * and {@code false} for one that did not answer, so that every later page names it too.
 */
@NullMarked
final class ShardPager {
    /** No further round begins after this time; the page is then short. */
    private static final long FILL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ShardCall shards;
    private final Map<String, String> cursors = new LinkedHashMap<>();
    private final Set<String> missing = new LinkedHashSet<>();
    private final Map<String, Map<String, Object>> lastPages = new LinkedHashMap<>();
    private final long began = System.nanoTime();
    private int roundsLeft;

    ShardPager(ShardCall shards) {
        this.shards = shards;
        String after = shards.call().after();
        if (after.isEmpty()) shards.holders().forEach(shard -> cursors.put(shard, ""));
        else if (after.startsWith("{")) readCursor(after);
        else cursors.put(Routes.MAIN, after); // issued while the cluster had one shard
        roundsLeft = cursors.size();
    }

    private void readCursor(String after) {
        try {
            Json.readObject(after.getBytes(UTF_8)).forEach((shard, cursor) -> {
                if (shards.routes().shard(shard).isEmpty()) return; // removed since, and therefore empty
                if (cursor instanceof String text) cursors.put(shard, text);
                else missing.add(shard);
            });
        } catch (IllegalArgumentException e) {
            throw AdminError.BAD_REQUEST.because(
                    "'" + after + "' is not a valid page cursor", "pass 'next' of the previous page");
        }
    }

    /** Whether another round may add to this page. */
    boolean hasNextRound() {
        return !cursors.isEmpty() && roundsLeft > 0 && System.nanoTime() - began < FILL_NANOS;
    }

    /** Whether the rounds so far have covered the whole list. */
    boolean hasReadAll() {
        return cursors.isEmpty() && shards.call().after().isEmpty();
    }

    /** The latest answer of each shard. */
    Collection<Map<String, Object>> lastPages() {
        return lastPages.values();
    }

    Set<String> missing() {
        return missing;
    }

    /** Reads on in the first unfinished shard. @throws AdminException if it is unreachable */
    List<Map<String, Object>> nextOfFirstShard(int limit) {
        roundsLeft--;
        String shard = cursors.keySet().iterator().next();
        Map<String, Object> page =
                fetch(Map.of(shard, limit)).requireAll().results().get(shard);
        return page == null ? List.of() : advance(shard, page);
    }

    /** Reads on in the unfinished shards, which share the limit. Each row is read once, and none is put back. */
    List<Map<String, Object>> nextOfEach(int limit) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        cursors.keySet().stream().limit(limit).forEach(shard -> limits.put(shard, Math.max(1, limit / cursors.size())));
        List<Map<String, Object>> rows = new ArrayList<>();
        fetch(limits).results().forEach((shard, page) -> rows.addAll(advance(shard, page)));
        return rows;
    }

    /** Reads the next rows of all shards. Equal rows come in the order of their shards. */
    List<Map<String, Object>> next(int limit, Comparator<Map<String, Object>> order) {
        roundsLeft--;
        Map<String, Integer> limits = new LinkedHashMap<>();
        cursors.keySet().forEach(shard -> limits.put(shard, limit));
        Map<String, Map<String, Object>> pages = fetch(limits).results();
        Map<String, Integer> shares = shares(pages, limit, order);
        // a cursor exists only for the end of a page, so a page that is used in part is read again with that length
        Map<String, Integer> partial = new LinkedHashMap<>(shares);
        partial.entrySet()
                .removeIf(share -> share.getValue()
                        == items(requireNonNull(pages.get(share.getKey()))).size());
        Map<String, Map<String, Object>> shortened = fetch(partial).results();
        List<Map<String, Object>> rows = new ArrayList<>();
        pages.forEach((shard, whole) -> {
            Map<String, Object> used = partial.containsKey(shard) ? shortened.get(shard) : whole;
            if (used != null && (shares.containsKey(shard) || items(used).isEmpty())) rows.addAll(advance(shard, used));
        });
        rows.sort(order);
        return rows;
    }

    /** Counts each shard's rows among the first ones. No row may pass one that a shard has yet to send. */
    private static Map<String, Integer> shares(
            Map<String, Map<String, Object>> pages, int limit, Comparator<Map<String, Object>> order) {
        Map<String, Integer> shares = new LinkedHashMap<>();
        if (pages.values().stream()
                .anyMatch(page -> hasMore(page) && items(page).isEmpty())) return shares;
        for (Map<String, Object> row : pages.values().stream()
                .flatMap(page -> items(page).stream())
                .sorted(order)
                .limit(limit)
                .toList()) {
            String shard = String.valueOf(row.get(ShardFields.SHARD));
            Map<String, Object> page = requireNonNull(pages.get(shard));
            if (shares.merge(shard, 1, Integer::sum) == items(page).size() && hasMore(page)) break;
        }
        return shares;
    }

    private ShardAnswers fetch(Map<String, Integer> limits) {
        ShardAnswers answers = shards.ask(
                        limits.keySet(), shard -> Json.of("after", cursors.get(shard), "limit", limits.get(shard)))
                .requireNoRefusal();
        missing.addAll(answers.missing());
        lastPages.putAll(answers.results());
        cursors.keySet()
                .removeIf(
                        shard -> limits.containsKey(shard) && !answers.results().containsKey(shard));
        if (hasReadAll() && lastPages.isEmpty()) answers.any(); // no shard has it
        return answers;
    }

    private List<Map<String, Object>> advance(String shard, Map<String, Object> page) {
        if (hasMore(page)) cursors.put(shard, String.valueOf(page.get("next")));
        else cursors.remove(shard);
        return items(page);
    }

    /** Makes the answer, with the cursor after the rounds so far. */
    Map<String, Object> page(List<Map<String, Object>> items) {
        Map<String, Object> next = new LinkedHashMap<>(cursors);
        missing.forEach(shard -> next.putIfAbsent(shard, false));
        return ShardFields.withMissing(
                Json.of("items", items, "next", cursors.isEmpty() ? "" : Json.text(next)), missing);
    }

    static List<Map<String, Object>> items(Map<String, Object> page) {
        return Json.objects(page.get("items"));
    }

    static boolean hasMore(Map<String, Object> page) {
        return !"".equals(page.get("next"));
    }
}

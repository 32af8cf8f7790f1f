package org.larchmq.server.operation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.server.json.Json;

/** Builds one page of a list from the lists of several shards. */
@NullMarked
final class ShardedLists {
    private ShardedLists() {}

    /** @param enough the number of messages at which no further shard is read */
    static Map<String, Object> messages(ShardCall shards, int enough) {
        Call call = shards.call();
        if (call.get(MessageOperations.LAST) && call.after().isEmpty()) {
            List<Map<String, Object>> all = concatenate(shards.askHolders().requireAll());
            return Json.of("items", all.subList(Math.max(0, all.size() - call.limit()), all.size()), "next", "");
        }
        ShardPager pager = new ShardPager(shards);
        List<Map<String, Object>> items = new ArrayList<>();
        while (items.size() < enough && pager.hasNextRound())
            items.addAll(pager.nextOfFirstShard(call.limit() - items.size()));
        return pager.page(items);
    }

    static Map<String, Object> scan(ShardCall shards, RecordMerge step, String estimate) {
        Call call = shards.call();
        ShardPager pager = new ShardPager(shards);
        Map<String, Object> page = pager.page(pager.nextOfEach(call.limit()));
        Map<String, Object> merged = step.merge(pager.lastPages(), page);
        boolean hasAskedAll = call.limit() >= shards.holders().size();
        if (!call.after().isEmpty() || !hasAskedAll) merged.remove(estimate);
        return merged;
    }

    private static List<Map<String, Object>> concatenate(ShardAnswers answers) {
        answers.requireNoRefusal().any();
        return answers.results().values().stream()
                .flatMap(page -> ShardPager.items(page).stream())
                .toList();
    }

    static Map<String, Object> rows(ShardCall shards, RowOrder order) {
        Call call = shards.call();
        if (!call.operation().parameters().contains(Parameter.AFTER)) {
            ShardAnswers answers = shards.askHolders();
            return ShardFields.withMissing(
                    Json.tree(Page.of(
                            concatenate(answers).stream().sorted(order.of(call)).toList())),
                    answers.missing());
        }
        ShardPager pager = new ShardPager(shards);
        List<Map<String, Object>> items = pager.next(call.limit(), order.of(call));
        Map<String, Object> page = pager.page(items);
        Collection<Map<String, Object>> parts = pager.lastPages();
        if (call.after().isEmpty() && parts.stream().allMatch(part -> part.containsKey("total")))
            page.put("total", Totals.sum(parts, "total"));
        return page;
    }

    static Map<String, Object> rows(ShardCall shards, RowOrder order, RecordMerge merge) {
        ShardPager pager = new ShardPager(shards);
        Map<String, Object> page = pager.page(pager.next(shards.call().limit(), order.of(shards.call())));
        return merge.merge(pager.lastPages(), page);
    }
}

package org.larchmq.server.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.PlacementRule;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Check;
import org.larchmq.server.monitor.History;
import org.larchmq.server.monitor.Monitor;
import org.larchmq.server.monitor.Node;
import org.larchmq.server.monitor.Words;

/** Combines the shards' answers to the operations of {@link Scope#SUMMARY}. */
@NullMarked
final class ShardedSummaries {
    private static final Duration CAUSE_TIMEOUT = Duration.ofSeconds(2);

    private ShardedSummaries() {}

    static Map<String, Object> of(ShardCall shards) {
        ShardAnswers answers = shards.askHolders().requireNoRefusal();
        Map<String, Object> first = answers.any();
        Collection<Map<String, Object>> parts = answers.results().values();
        Map<String, Object> merged = switch (shards.call().operation().name()) {
            case "overview" -> overview(shards, answers);
            case "history" -> history(parts);
            case "message dead" -> deadLetters(parts);
            case "destination show" -> {
                List<Map<String, Object>> partitions = parts.stream()
                        .map(part -> Json.object(part.get("figures")))
                        .toList();
                yield Json.of(
                        "figures",
                        Totals.ofPartitions(partitions),
                        "partitions",
                        partitions,
                        "settings",
                        first.get("settings"));
            }
            default -> throw new AssertionError("no summary for " + shards.call());
        };
        return ShardFields.withMissing(merged, answers.missing());
    }

    private static Map<String, Object> overview(ShardCall shards, ShardAnswers answers) {
        Map<String, Object> overview =
                new LinkedHashMap<>(answers.results().getOrDefault(shards.self(), answers.any()));
        overview.remove(ShardFields.SHARD);
        Map<String, Object> totals = Totals.add(answers.results().values(), Set.of());
        totals.keySet().retainAll(Set.of("connections", "backlog", "counts", "store"));
        overview.putAll(totals);
        List<Check> checks = worstChecks(answers).stream()
                .map(check -> withCause(shards, check))
                .toList();
        List<String> all = shards.routes().shardNames();
        overview.put("checks", checks);
        overview.put("shards", all);
        overview.put(
                "summary",
                Monitor.withVerdict(
                        "The cluster is serving clients on " + answers.results().size() + " of "
                                + Words.count(all.size(), "shard")
                                + (answers.missing().isEmpty()
                                        ? ""
                                        : " (not " + String.join(", ", answers.missing()) + ")"),
                        checks));
        return overview;
    }

    /** Names every shard that fails a check. Of a check that all pass, one shard's detail stands for the others. */
    private static Collection<Check> worstChecks(ShardAnswers answers) {
        Map<Check.Name, Check> worst = new EnumMap<>(Check.Name.class);
        answers.results().forEach((shard, overview) -> {
            for (Map<String, Object> json : Json.objects(overview.get("checks"))) {
                Check check = Check.read(json);
                worst.merge(
                        check.name(),
                        new Check(
                                check.name(), check.status(), "Shard " + shard + ": " + check.detail(), check.remedy()),
                        ShardedSummaries::worse);
            }
        });
        if (!answers.missing().isEmpty()) {
            worst.put(
                    Check.Name.SHARDS,
                    new Check(
                            Check.Name.SHARDS,
                            Check.Status.CRITICAL,
                            "No answer from shard " + String.join(", ", answers.missing()),
                            "Start its brokers; see 'larchmq shard list'"));
        }
        return worst.values();
    }

    /** Adds what the first unfinished placement change waits for. */
    private static Check withCause(ShardCall shards, Check check) {
        Optional<PlacementRule> rule = shards.routes().rules().stream()
                .filter(PlacementRule::isChanging)
                .findFirst();
        if (check.name() != Check.Name.PLACEMENT || check.status() == Check.Status.OK || rule.isEmpty()) return check;
        try {
            List<String> causes = Node.await(
                    shards.call()
                            .services()
                            .node()
                            .administrator()
                            .submit(shard ->
                                    shard.placement().progress(rule.get().pattern())),
                    CAUSE_TIMEOUT);
            return causes.isEmpty()
                    ? check
                    : new Check(
                            check.name(),
                            check.status(),
                            "The placement of " + rule.get().pattern() + " is changing: " + causes.get(0),
                            check.remedy());
        } catch (AdminException e) {
            return check;
        }
    }

    private static Check worse(Check one, Check other) {
        if (other.status().compareTo(one.status()) > 0) return worse(other, one);
        if (other.status() == Check.Status.OK) return one;
        return new Check(one.name(), one.status(), one.detail() + ". " + other.detail(), one.remedy());
    }

    /** Shards sample at their own times, so each sample of the longest series gets the nearest one of the others. */
    private static Map<String, Object> history(Collection<Map<String, Object>> parts) {
        List<NavigableMap<Long, Map<String, Object>>> series = new ArrayList<>();
        for (Map<String, Object> part : parts) {
            NavigableMap<Long, Map<String, Object>> byTime = new TreeMap<>();
            ShardPager.items(part)
                    .forEach(sample -> byTime.put(Totals.time(sample, "at").toEpochMilli(), sample));
            series.add(byTime);
        }
        series.sort(Comparator.comparing(each -> -each.size()));
        long reachMillis = TimeUnit.SECONDS.toMillis(2L * History.SAMPLE_SECONDS);
        List<Map<String, Object>> sums = new ArrayList<>();
        for (long at : series.get(0).keySet()) {
            sums.add(Totals.add(
                    series.stream()
                            .flatMap(each -> each.subMap(at - reachMillis, at + reachMillis).entrySet().stream()
                                    .min(Comparator.comparing(sample -> Math.abs(sample.getKey() - at)))
                                    .map(Map.Entry::getValue)
                                    .stream())
                            .toList(),
                    Set.of()));
        }
        return Json.of("items", sums, "next", "", "total", sums.size());
    }

    private static Map<String, Object> deadLetters(Collection<Map<String, Object>> parts) {
        Map<List<Object>, Map<String, Object>> groups = new LinkedHashMap<>();
        for (Map<String, Object> part : parts) {
            for (Map<String, Object> group : Json.objects(part.get("groups"))) {
                groups.merge(
                        Stream.of("queue", "origin", "reason", "cause", "exception")
                                .map(group::get)
                                .toList(),
                        group,
                        (one, other) -> Totals.add(List.of(one, other), Set.of()));
            }
        }
        Map<String, Object> total = Totals.add(parts, Set.of());
        total.put(
                "groups",
                groups.values().stream()
                        .sorted(Comparator.comparing(group -> -Totals.number(group, "messages")))
                        .toList());
        return total;
    }
}

package org.larchmq.server.operation;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.larchmq.routing.Routes;
import org.larchmq.server.json.Json;

/** Adds up the JSON statistics of several shards. Numbers are summed, flags are or-ed and the first text is kept, unless stated here. */
@NullMarked
final class Totals {
    /** Ages, and what each partition of a destination has a copy of. */
    private static final Set<String> HIGHEST_OF_PARTITIONS =
            Set.of("oldestSeconds", "lagSeconds", "consumers", "subscriptions");

    private Totals() {}

    static Map<String, Object> ofPartitions(Collection<Map<String, Object>> partitions) {
        Map<String, Object> total = add(partitions, HIGHEST_OF_PARTITIONS);
        total.put(
                "shards",
                partitions.stream()
                        .map(each -> String.valueOf(each.get(ShardFields.SHARD)))
                        .sorted(Comparator.comparing(shard -> shard.equals(Routes.MAIN) ? "" : shard))
                        .toList());
        return total;
    }

    /** @param highest the numbers of which the maximum is taken */
    static Map<String, Object> add(Collection<Map<String, Object>> parts, Set<String> highest) {
        Map<String, Object> total = new LinkedHashMap<>();
        for (Map<String, Object> part : parts)
            part.forEach((name, value) -> total.merge(name, value, (one, other) -> add(name, one, other, highest)));
        total.remove(ShardFields.SHARD);
        return total;
    }

    private static Object add(String name, Object one, Object other, Set<String> highest) {
        if (one instanceof Long a && other instanceof Long b) return highest.contains(name) ? Math.max(a, b) : a + b;
        if (one instanceof Double a && other instanceof Double b) return Math.round(10 * (a + b)) / 10.0;
        if (one instanceof Boolean a && other instanceof Boolean b)
            return name.equals("acceptsMessages") ? a && b : a || b;
        if (one instanceof Map<?, ?> nested) {
            List<Map<String, Object>> both = List.of(Json.object(one), Json.object(other));
            boolean isPeak = nested.containsKey("value");
            return isPeak
                    ? Collections.max(both, Comparator.comparing(peak -> number(peak, "value")))
                    : add(both, highest);
        }
        // a seek must be within the retained range of every partition
        if (name.equals("since"))
            return Instant.parse((String) one).isAfter(Instant.parse((String) other)) ? one : other;
        return one.equals("") ? other : one;
    }

    static long sum(Collection<Map<String, Object>> parts, String name) {
        return parts.stream().mapToLong(part -> number(part, name)).sum();
    }

    static long number(Map<String, Object> object, String name) {
        return (Long) requireNonNull(object.get(name), name);
    }

    static Instant time(Map<String, Object> object, String name) {
        return Instant.parse(String.valueOf(object.get(name)));
    }
}

package org.larchmq.server.operation;

import java.time.Instant;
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
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.Json;

/**
 * Merges the JSON that several shards have written for one record type, by a rule for each field. It works on JSON because a
 * shard of another release has other fields: a missing one is merged from the rest, and an unknown one is left out.
 */
@NullMarked
final class RecordMerge {
    private final Class<? extends Record> type;
    private final Map<String, Rule> rules;

    /** Returns the value of one field, or null to omit it. {@code merged} has the fields that precede it. */
    private interface Rule {
        @Nullable
        Object apply(Collection<Map<String, Object>> parts, Map<String, Object> merged);
    }

    private RecordMerge(Class<? extends Record> type, Map<String, Rule> rules) {
        this.type = type;
        this.rules = rules;
    }

    static Builder of(Class<? extends Record> type) {
        return new Builder(type);
    }

    Class<? extends Record> type() {
        return type;
    }

    Map<String, Object> merge(Collection<Map<String, Object>> parts) {
        return merge(parts, Map.of());
    }

    /** @param supplied the fields that are declared as {@link Builder#supplied}, and any {@link ShardFields} */
    Map<String, Object> merge(Collection<Map<String, Object>> parts, Map<String, Object> supplied) {
        Map<String, Object> merged = new LinkedHashMap<>();
        rules.forEach((name, rule) -> {
            Object value = supplied.containsKey(name) ? supplied.get(name) : rule.apply(parts, merged);
            if (value != null) merged.put(name, value);
        });
        merged.putAll(supplied);
        return merged;
    }

    /** Throws {@link IllegalStateException} unless each field gets exactly one rule, which fits its type. */
    static final class Builder {
        private static final Set<Class<?>> INTEGERS = Set.of(int.class, long.class, Integer.class, Long.class);

        private final Class<? extends Record> type;
        private final Map<String, Class<?>> fields;
        private final Map<String, Rule> rules = new HashMap<>();

        private Builder(Class<? extends Record> type) {
            this.type = type;
            this.fields = Json.fieldTypes(type);
        }

        Builder sum(String... names) {
            return combine(
                    INTEGERS::contains,
                    values -> values.stream().mapToLong(Long.class::cast).sum(),
                    names);
        }

        /** Adds up rates, which have one decimal place. */
        Builder sumRates(String... names) {
            return combine(
                    double.class::equals,
                    values -> Math.round(10
                                    * values.stream()
                                            .mapToDouble(Double.class::cast)
                                            .sum())
                            / 10.0,
                    names);
        }

        Builder max(String... names) {
            return combine(
                    INTEGERS::contains,
                    values -> Collections.max(values, Comparator.comparing(Long.class::cast)),
                    names);
        }

        Builder latest(String... names) {
            return combine(
                    Instant.class::equals,
                    values -> Collections.max(values, Comparator.comparing(time -> Instant.parse((String) time))),
                    names);
        }

        Builder anyTrue(String... names) {
            return combine(boolean.class::equals, values -> values.contains(true), names);
        }

        Builder allTrue(String... names) {
            return combine(boolean.class::equals, values -> !values.contains(false), names);
        }

        /** Takes the first value that is not an empty string. */
        Builder first(String... names) {
            return combine(
                    any -> true,
                    values -> values.stream()
                            .filter(value -> !value.equals(""))
                            .findFirst()
                            .orElse(""),
                    names);
        }

        Builder nested(String name, RecordMerge merge) {
            return records(merge.type, merge::merge, name);
        }

        /** Merges fields that are records themselves. */
        Builder records(
                Class<? extends Record> nested,
                Function<List<Map<String, Object>>, Map<String, Object>> merge,
                String... names) {
            return combine(nested::equals, values -> merge.apply(Json.objects(values)), names);
        }

        /** Merges a list of records; the function gets their concatenation. */
        Builder list(String name, UnaryOperator<List<Map<String, Object>>> merge) {
            return combine(
                    List.class::equals,
                    values -> merge.apply(values.stream()
                            .flatMap(list -> Json.objects(list).stream())
                            .toList()),
                    name);
        }

        /** Computes a field from the merged fields that precede it in the record. */
        Builder derived(String name, Function<Map<String, Object>, Object> compute) {
            declare(name, any -> true, (parts, merged) -> compute.apply(merged));
            return this;
        }

        /** Declares fields that the caller of each merge must supply. */
        Builder supplied(String... names) {
            for (String name : names) {
                derived(name, merged -> {
                    throw invalid(name, "was not supplied");
                });
            }
            return this;
        }

        private Builder combine(Predicate<Class<?>> fits, Function<List<Object>, Object> function, String... names) {
            for (String name : names) {
                declare(name, fits, (parts, merged) -> {
                    List<Object> values = parts.stream()
                            .map(part -> part.get(name))
                            .filter(Objects::nonNull)
                            .toList();
                    // a page for which no shard has answered still has its sums
                    return values.isEmpty() && !parts.isEmpty() ? null : function.apply(values);
                });
            }
            return this;
        }

        private void declare(String name, Predicate<Class<?>> fits, Rule rule) {
            Class<?> field = fields.get(name);
            if (field == null) throw invalid(name, "does not exist");
            if (!fits.test(field)) throw invalid(name, "has a merge rule for another type");
            if (rules.put(name, rule) != null) throw invalid(name, "has two merge rules");
        }

        RecordMerge build() {
            Map<String, Rule> ordered = new LinkedHashMap<>();
            for (String name : fields.keySet()) {
                Rule rule = rules.get(name);
                if (rule == null) throw invalid(name, "has no merge rule; declare how the values of shards combine");
                ordered.put(name, rule);
            }
            return new RecordMerge(type, ordered);
        }

        private IllegalStateException invalid(String name, String problem) {
            return new IllegalStateException("the field " + type.getSimpleName() + "." + name + " " + problem);
        }
    }
}

package org.larchmq.server.operation;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;

/** The order of a merged list. It must be the order in which each shard sends its rows. */
@NullMarked
interface RowOrder {
    /** One shard's rows after another's, for lists whose order has no meaning across shards. */
    RowOrder BY_SHARD = call -> (one, other) -> 0;

    RowOrder BY_DESTINATION = call ->
            Comparator.comparing(row -> String.valueOf(row.get("destination")).split("://", 2)[1]);

    Comparator<Map<String, Object>> of(Call call);

    static RowOrder earliestFirst(String field) {
        return call -> Comparator.comparing(row -> Totals.time(row, field));
    }

    static RowOrder latestFirst(String field) {
        return call -> earliestFirst(field).of(call).reversed();
    }

    /** Sorts by the number at a path of field names, and then by destination. */
    static RowOrder highestFirst(String... path) {
        return call -> Comparator.<Map<String, Object>>comparingDouble(row -> number(row, path))
                .reversed()
                .thenComparing(BY_DESTINATION.of(call));
    }

    static <T> RowOrder chosenBy(Parameter<T> parameter, Function<T, RowOrder> orders) {
        return call -> orders.apply(call.get(parameter)).of(call);
    }

    private static double number(Map<String, Object> row, String... path) {
        Object value = row;
        for (String field : path) value = requireNonNull(Json.object(value).get(field), field);
        return ((Number) value).doubleValue();
    }
}

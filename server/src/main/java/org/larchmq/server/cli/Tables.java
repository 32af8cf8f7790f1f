package org.larchmq.server.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.larchmq.cluster.status.ReplicaState;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Words;

/** Lays out answers for people: lists as tables, everything else as names and values. JSON and YAML have what is left out here. */
final class Tables {
    /** The fields of nested objects that a table has room for. */
    private static final Set<String> NESTED_COLUMNS = Set.of("in", "out", "origin", "reason", "cause");

    private static final int WIDEST_PADDING = 70;

    private Tables() {}

    static String of(Map<String, Object> answer) {
        if (answer.get("items") instanceof List<?> items)
            return items.isEmpty() ? "None\n" : table(Json.objects(items));
        StringBuilder text = new StringBuilder();
        fields(answer, "", text);
        return text.toString().stripLeading();
    }

    private static void fields(Map<String, Object> object, String indent, StringBuilder text) {
        object.forEach((name, value) -> {
            if (isEmpty(value) || name.equals("base64") && object.containsKey("text")) return;
            String label = indent + label(name) + ":";
            if (name.equals("properties") || name.equals("headers")) {
                text.append(label).append('\n');
                Json.object(value)
                        .forEach((own, item) -> text.append(printable(indent + "  " + own + ": " + item))
                                .append('\n'));
            } else if (value instanceof Map<?, ?> peak && peak.keySet().equals(Set.of("destination", "value"))) {
                if (!isEmpty(peak.get("destination")))
                    text.append(label + " " + cell(name, peak.get("value")) + " in " + cell("", peak.get("destination"))
                            + "\n");
            } else if (value instanceof Map) {
                fields(Json.object(value), indent + "  ", text.append(label).append('\n'));
            } else if (value instanceof List<?> list && list.get(0) instanceof Map) {
                text.append('\n')
                        .append(label)
                        .append('\n')
                        .append(table(Json.objects(list)).indent(indent.length() + 2));
            } else if (name.equals("waitingFor") && value instanceof List<?> causes) {
                text.append('\n').append(label).append('\n');
                causes.forEach(
                        cause -> text.append(printable(indent + "  " + cause)).append('\n'));
            } else {
                text.append(label).append(' ').append(cell(name, value)).append('\n');
            }
        });
    }

    /** Leaves out the columns that are empty or false in every row. */
    static String table(List<? extends Map<String, ?>> items) {
        List<Map<String, Object>> rows = items.stream().map(Tables::flat).toList();
        List<StringBuilder> lines =
                Stream.generate(StringBuilder::new).limit(rows.size() + 1L).toList();
        for (String name :
                rows.stream().flatMap(row -> row.keySet().stream()).distinct().toList()) {
            if (rows.stream().allMatch(row -> isEmpty(row.get(name)) || Boolean.FALSE.equals(row.get(name)))) continue;
            List<String> cells = new ArrayList<>(List.of(label(name).toUpperCase(Locale.ROOT)));
            rows.forEach(row -> cells.add(cell(name, row.get(name))));
            int width = Math.min(
                    WIDEST_PADDING,
                    cells.stream().mapToInt(String::length).max().orElse(0));
            boolean isFigure = rows.get(0).get(name) instanceof Number;
            for (int i = 0; i < cells.size(); i++) {
                String padding = " ".repeat(Math.max(0, width - cells.get(i).length()));
                lines.get(i)
                        .append(isFigure ? padding + cells.get(i) : cells.get(i) + padding)
                        .append("  ");
            }
        }
        return lines.stream()
                .map(line -> line.toString().stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    private static Map<String, Object> flat(Map<String, ?> item) {
        Map<String, Object> row = new LinkedHashMap<>();
        item.forEach((name, value) -> {
            if (value instanceof Map<?, ?> nested && !Collections.disjoint(nested.keySet(), NESTED_COLUMNS)) {
                Json.object(nested).keySet().stream()
                        .filter(NESTED_COLUMNS::contains)
                        .forEach(inner -> row.put(inner, nested.get(inner)));
            } else if (name.equals("time") && item.containsKey("deliveries")) {
                row.put("enqueued", value);
            } else {
                row.put(name, value);
            }
        });
        if (item.containsKey("broker") && item.containsKey("clients") && item.get("state") instanceof String state) {
            row.put("state", ReplicaState.fromWire(state).label());
        }
        if (item.containsKey("waitingLimitReached") && item.get("state") instanceof String state) {
            row.put("state", DisplayTerms.groupState(state));
        }
        if (item.containsKey("used") && item.containsKey("limit")) {
            row.replaceAll((name, value) -> value instanceof String text ? DisplayTerms.statusText(text) : value);
        }
        return row;
    }

    private static boolean isEmpty(Object value) {
        return value == null
                || "".equals(value)
                || List.of().equals(value)
                || Map.of().equals(value);
    }

    /** Units go from the name to the value. */
    private static String label(String name) {
        return printable(DisplayTerms.label(name)
                .replaceFirst("(Bytes|Seconds)$", "")
                .replaceAll("([a-z])([A-Z])", "$1 $2")
                .toLowerCase(Locale.ROOT));
    }

    private static String cell(String name, Object value) {
        if (isEmpty(value)) return "";
        if (value instanceof Boolean flag) return flag ? "yes" : "no";
        if (name.equals("damageCheck")) return printable(DisplayTerms.statusText(value.toString()));
        if (value instanceof Long bytes && name.endsWith("Bytes")) return Words.size(bytes);
        if (value instanceof Long seconds && name.endsWith("Seconds")) return Words.age(seconds);
        String text = printable(value.toString());
        return value instanceof List || value instanceof Map ? text.substring(1, text.length() - 1) : text;
    }

    /** Replaces the characters with which a sender could control the terminal, or reorder what it shows. */
    static String printable(String text) {
        return text.replaceAll("[\\t\\r\\n]", " ").replaceAll("[\\p{Cc}\\u202A-\\u202E\\u2066-\\u2069]", "\uFFFD");
    }
}

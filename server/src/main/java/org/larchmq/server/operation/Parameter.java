package org.larchmq.server.operation;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.larchmq.message.Instants;
import org.larchmq.message.Names;
import org.larchmq.message.TextValues;
import org.larchmq.message.Units;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;

/**
 * One typed parameter of an operation.
 *
 * @param schema    its JSON Schema
 * @param otherwise the value when it is not given; null when it is required
 * @param reader    converts JSON, or the text of a query or a command line; returns null for a value of the wrong kind
 * @param expected  completes "must be"
 */
public record Parameter<T>(
        String name,
        String description,
        Map<String, Object> schema,
        T otherwise,
        Function<Object, T> reader,
        String expected) {
    private static final int MOST_CHARS = 8 << 10;
    private static final int MOST_ITEMS = 250;

    static final Parameter<String> AFTER =
            text("after", "Page cursor: the 'next' value of the previous page.").or("");
    static final Parameter<Integer> LIMIT = number("limit", "Maximum items per page.", 1, 500)
            .map(Long::intValue)
            .or(100);
    static final Parameter<Address> DESTINATION = address("destination", "The name of a queue, or topic://NAME.");
    static final Parameter<Address> QUEUE = address("queue", "The name of the queue.");
    static final Parameter<Boolean> LEADER = flag("leader", "In a cluster, ask the leader instead of this broker.");
    static final Parameter<Optional<String>> SHARD =
            text("shard", "Only on this shard.", 32).notBlank().optional();
    public static final Parameter<Boolean> DRY_RUN =
            flag("dryRun", "Show what would happen without changing anything.");

    static Parameter<String> text(String name, String description) {
        return text(name, description, MOST_CHARS);
    }

    static Parameter<String> text(String name, String description, int mostChars) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "string", "maxLength", mostChars),
                null,
                value -> isText(value, mostChars) ? (String) value : null,
                "a string of at most " + mostChars + " characters");
    }

    private static boolean isText(Object value, int mostChars) {
        return value instanceof String text && text.length() <= mostChars && Names.isText(text);
    }

    static Parameter<Address> address(String name, String description) {
        return text(name, description).map(Address::parse);
    }

    static Parameter<Long> number(String name, String description, long least, long most) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "integer", "minimum", least, "maximum", most),
                null,
                value -> {
                    if (!value.toString().matches("\\d{1,18}")) return null;
                    long number = Long.parseLong(value.toString());
                    return number >= least && number <= most ? number : null;
                },
                "a whole number from " + least + " to " + most);
    }

    static Parameter<Long> id(String name, String description) {
        return number(name, description, 1, 999_999_999_999L);
    }

    static Parameter<Boolean> flag(String name, String description) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "boolean"),
                false,
                value -> {
                    try {
                        return value instanceof Number ? null : TextValues.bool(value.toString());
                    } catch (IllegalArgumentException e) {
                        return null;
                    }
                },
                "true or false");
    }

    static <E extends Enum<E>> Parameter<E> choice(String name, String description, Class<E> type) {
        Map<String, E> byWord = new LinkedHashMap<>();
        for (E each : type.getEnumConstants()) byWord.put(Json.word(each), each);
        return new Parameter<>(
                name,
                description,
                Json.of("type", "string", "enum", List.copyOf(byWord.keySet())),
                null,
                value -> byWord.keySet().stream()
                        .filter(word -> TextValues.isKeyword(value.toString(), word))
                        .findFirst()
                        .map(byWord::get)
                        .orElse(null),
                "one of " + String.join(", ", byWord.keySet()));
    }

    /** A point in time, as ms since 1970. A duration means that long ago. */
    static Parameter<Long> time(String name, String description) {
        return time(name, description, Instants.Direction.PAST);
    }

    /** Like {@link #time(String, String)}, but a duration means that long from now. */
    static Parameter<Long> futureTime(String name, String description) {
        return time(name, description, Instants.Direction.FUTURE);
    }

    private static Parameter<Long> time(String name, String description, Instants.Direction direction) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "string", "format", "date-time"),
                null,
                value -> {
                    try {
                        return Instants.parse(value.toString(), ZonedDateTime.now(), direction)
                                .map(Instant::toEpochMilli)
                                .orElse(null);
                    } catch (ArithmeticException e) {
                        return null;
                    }
                },
                "a time such as 2030-01-31T08:00:00Z, a local date or time such as '2030-01-31 08:00', or a duration such as 10min");
    }

    /** Whether its value can be a point in time. */
    public boolean takesTime() {
        return "date-time".equals(schema.get("format")) || equals(ReplayOperations.TO);
    }

    static Parameter<Duration> duration(String name, String description) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "string"),
                null,
                value -> {
                    try {
                        return Duration.ofMillis(Units.durationMillis(value.toString()));
                    } catch (IllegalArgumentException e) {
                        return null;
                    }
                },
                "a duration with its unit, such as 500ms, 30s, 10min, 2h or 1d");
    }

    static Parameter<List<String>> texts(String name, String description) {
        return texts(name, description, MOST_CHARS);
    }

    static Parameter<List<String>> texts(String name, String description, int mostChars) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "array", "maxItems", MOST_ITEMS, "items", Json.of("type", "string")),
                null,
                value -> {
                    if (!(value instanceof List<?> list) || list.size() > MOST_ITEMS) return null;
                    return list.stream().allMatch(item -> isText(item, mostChars))
                            ? list.stream().map(String.class::cast).toList()
                            : null;
                },
                "a list of at most " + MOST_ITEMS + " strings");
    }

    /** Named texts, numbers and booleans; none if not given. */
    static Parameter<Map<String, Object>> values(String name, String description) {
        return new Parameter<>(
                name,
                description,
                Json.of("type", "object", "maxProperties", MOST_ITEMS),
                Map.of(),
                value -> {
                    if (!(value instanceof Map<?, ?> map) || map.size() > MOST_ITEMS) return null;
                    boolean arePlain = map.values().stream()
                            .allMatch(item ->
                                    item instanceof Number || item instanceof Boolean || isText(item, MOST_CHARS));
                    return arePlain && map.keySet().stream().allMatch(key -> isText(key, MOST_ITEMS))
                            ? Json.object(map)
                            : null;
                },
                "an object of at most " + MOST_ITEMS + " strings, numbers and booleans");
    }

    Parameter<T> or(T usual) {
        return new Parameter<>(name, description, schema, usual, reader, expected);
    }

    /** Refuses a blank value, for a filter whose absence means "all": an unset variable of a script must not mean that. */
    Parameter<T> notBlank() {
        Function<Object, T> strict = value -> {
            if (!value.toString().isBlank()) return reader.apply(value);
            throw AdminError.BAD_REQUEST.because(
                    "the value of '" + name + "' is empty", "give a value, or leave the parameter out to mean all");
        };
        return new Parameter<>(name, description, schema, otherwise, strict, expected);
    }

    Parameter<Optional<T>> optional() {
        return map(Optional::of).or(Optional.empty());
    }

    <U> Parameter<U> map(Function<T, U> convert) {
        return new Parameter<>(
                name,
                description,
                schema,
                null,
                reader.andThen(read -> read == null ? null : convert.apply(read)),
                expected);
    }

    public boolean isRequired() {
        return otherwise == null;
    }

    /** The default as JSON, where it is worth telling. */
    public Optional<Object> shownDefault() {
        if (otherwise instanceof Enum<?> constant) return Optional.of(Json.word(constant));
        return otherwise instanceof Number || otherwise instanceof String text && !text.isEmpty()
                ? Optional.of(otherwise)
                : Optional.empty();
    }

    /** @throws AdminException BAD_REQUEST */
    T in(Map<String, Object> arguments) {
        if (!arguments.containsKey(name)) {
            if (isRequired())
                throw AdminError.BAD_REQUEST.because("the parameter '" + name + "' is missing", "give " + expected);
            return otherwise;
        }
        // null is no way to leave a parameter out: a filter that a script failed to set must not mean "all messages"
        T read = arguments.get(name) == null ? null : reader.apply(arguments.get(name));
        if (read != null) return read;
        throw AdminError.BAD_REQUEST.because("the value of '" + name + "' is invalid", "give " + expected);
    }
}

package org.larchmq.server.jsonl;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Converts JMS values to JSON and back. A value whose type JSON would lose is tagged, as in {@code {"short": 7}}. */
@NullMarked
final class TypedValues {
    private static final long MAX_EXACT_IN_JAVASCRIPT = (1L << 53) - 1;
    private static final String EXPECTED =
            "must be a string, number, boolean or null, or a typed value such as {\"long\": 7}";

    private TypedValues() {}

    static @Nullable Object toJson(@Nullable Object value) {
        if (value instanceof Byte) return Map.of("byte", value);
        if (value instanceof Short) return Map.of("short", value);
        if (value instanceof Character) return Map.of("char", value.toString());
        if (value instanceof byte[]) return Map.of("bytes", value);
        if (value instanceof Long number) {
            boolean isExact = number >= -MAX_EXACT_IN_JAVASCRIPT && number <= MAX_EXACT_IN_JAVASCRIPT;
            return Map.of("long", isExact ? value : value.toString());
        }
        if (value instanceof Float number)
            return Map.of("float", Float.isFinite(number) ? Double.valueOf(value.toString()) : value.toString());
        // tools such as jq rewrite 2.0 as 2
        if (value instanceof Double number) return Map.of("double", Double.isFinite(number) ? value : value.toString());
        return value;
    }

    /** @throws IllegalArgumentException with a message that starts with {@code what} */
    static @Nullable Object fromJson(@Nullable Object json, String what) {
        if (json instanceof Long number && number == number.intValue()) return number.intValue();
        if (!(json instanceof Map) && !(json instanceof List)) return json;
        if (!(json instanceof Map<?, ?> tagged) || tagged.size() != 1)
            throw new IllegalArgumentException(what + " " + EXPECTED);
        String type = tagged.keySet().iterator().next().toString();
        String text = String.valueOf(tagged.get(type));
        try {
            return switch (type) {
                case "byte" -> Byte.valueOf(text);
                case "short" -> Short.valueOf(text);
                case "int" -> Integer.valueOf(text);
                case "long" -> Long.valueOf(text);
                case "float" -> Float.valueOf(text);
                case "double" -> Double.valueOf(text);
                case "bytes" -> base64(tagged.get(type), what);
                case "char" -> {
                    if (text.length() != 1) throw new IllegalArgumentException(what + " must be one character");
                    yield text.charAt(0);
                }
                default -> throw new IllegalArgumentException(what + " " + EXPECTED);
            };
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(what + " is not a valid " + type, e);
        }
    }

    static byte[] base64(@Nullable Object json, String what) {
        if (!(json instanceof String text)) throw new IllegalArgumentException(what + " must be a Base64 string");
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(what + " is not valid Base64", e);
        }
    }
}

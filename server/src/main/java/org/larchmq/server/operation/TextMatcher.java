package org.larchmq.server.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.text.Normalizer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.compression.BodyCodec;
import org.larchmq.compression.LoadedCodec;
import org.larchmq.message.ExtensionRules;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.server.json.Json;
import org.larchmq.server.jsonl.CompressedBody;
import org.larchmq.server.jsonl.LineFormatter;

/** Looks for a text in one message, ignoring case. Message IDs are left out, because their digits would match by chance. */
@NullMarked
final class TextMatcher {
    /** The largest body that is searched, both as stored and after decompression. */
    static final int MAX_BODY_BYTES = 1 << 20;

    private static final int CONTEXT_CHARS = 40;
    private static final int FIRST_COMBINING_MARK = 0x300;
    private static final Pattern MANY_MARKS = Pattern.compile("\\p{M}{31}");
    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(?:u\\p{XDigit}{4}|[\"/\\\\])");

    /** Stands in for a body that is not searched. It decodes as every body type, a map and a stream included. */
    private static final byte[] NO_BODY = new byte[Integer.BYTES];

    private final Pattern pattern;

    /** @param excerpt the first occurrence of the text, with its surroundings */
    record Hit(String field, String excerpt) {}

    /** @param isBodySkipped whether the body could have the text although there is no hit */
    record Result(Optional<Hit> hit, boolean isBodySkipped) {}

    TextMatcher(String text) {
        pattern = Pattern.compile(composed(text), Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    }

    /** @param storedBody null if it is too large or could not be read */
    Result search(StoredView message, byte @Nullable [] storedBody) {
        Map<String, @Nullable Object> whole = storedBody == null ? null : decode(message.encoded(), storedBody);
        Map<String, @Nullable Object> fields = whole != null ? whole : fields(message.encoded(), NO_BODY);
        Map<String, @Nullable Object> searched = new LinkedHashMap<>();
        if (fields != null) {
            Json.object(fields.get("properties"))
                    .forEach((name, value) ->
                            searched.put(name.equals(ExtensionRules.KEYS) ? "keys" : "property " + name, value));
            Object correlationId = fields.get("correlationId");
            searched.put("correlation id", correlationId instanceof Map<?, ?> typed ? typed.values() : correlationId);
            searched.put("type", fields.get("jmsType"));
        }
        if (whole != null) searched.put("body", whole.get("body"));
        message.trail().ifPresent(trail -> searched.put("cause", (trail.reason() + " " + trail.cause()).strip()));
        for (var field : searched.entrySet()) {
            String text = text(field.getValue());
            Optional<String> excerpt = find(text);
            if (excerpt.isEmpty() && text.indexOf('\\') >= 0) excerpt = find(unescaped(text));
            if (excerpt.isPresent()) return new Result(Optional.of(new Hit(field.getKey(), excerpt.get())), false);
        }
        return new Result(Optional.empty(), whole == null);
    }

    private Optional<String> find(String stored) {
        String text = composed(stored);
        Matcher found = pattern.matcher(text);
        return found.find() ? Optional.of(excerpt(text, found)) : Optional.empty();
    }

    /**
     * Gives an accented letter one form, whether it was sent as one character or with a combining mark. Normalization sorts a
     * run of marks in quadratic time, so a text with a longer run than any language has is left as it is.
     */
    private static String composed(String text) {
        boolean mayChange = text.chars().anyMatch(c -> c >= FIRST_COMBINING_MARK);
        return mayChange && !MANY_MARKS.matcher(text).find() ? Normalizer.normalize(text, Normalizer.Form.NFC) : text;
    }

    /** Resolves the escapes of printable characters in JSON, which many libraries write for all but ASCII. */
    private static String unescaped(String text) {
        return JSON_ESCAPE.matcher(text).replaceAll(escape -> {
            String code = escape.group().substring(1);
            return Matcher.quoteReplacement(
                    code.length() == 1 ? code : Character.toString(Integer.parseInt(code.substring(1), 16)));
        });
    }

    private static @Nullable Map<String, @Nullable Object> decode(ByteBuffer head, byte[] storedBody) {
        if (!MessageLayout.isCompressed(head, 0)) return fields(head, storedBody);
        try {
            BodyCodec codec = LoadedCodec.of(MessageLayout.compression(head, 0)).codec();
            return codec == null ? null : fields(head, CompressedBody.decompress(codec, storedBody, MAX_BODY_BYTES));
        } catch (ProtocolException tooLargeOrMalformed) {
            return null;
        }
    }

    private static @Nullable Map<String, @Nullable Object> fields(ByteBuffer head, byte[] body) {
        try {
            return LineFormatter.fields(head, body, false);
        } catch (ProtocolException malformed) {
            return null;
        }
    }

    /** Unlike JSON, this escapes nothing, so that quotes and backslashes are found as they were sent. */
    private static String text(@Nullable Object value) {
        if (value instanceof byte[] bytes) return new String(bytes, UTF_8);
        if (value instanceof Collection<?> items)
            return items.stream().map(TextMatcher::text).collect(Collectors.joining(", "));
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + text(entry.getValue()))
                    .collect(Collectors.joining(", "));
        }
        if (value instanceof Double number) return decimal(number);
        return value == null ? "" : value.toString();
    }

    /** Java uses an exponent from ten million on. The console, like JavaScript, does so only outside this range. */
    private static String decimal(double number) {
        String text = Double.toString(number);
        boolean isPlain = Math.abs(number) >= 1e-6 && Math.abs(number) < 1e21;
        return isPlain && text.contains("E")
                ? new BigDecimal(text).stripTrailingZeros().toPlainString()
                : text;
    }

    private static String excerpt(String text, Matcher found) {
        int start = Math.max(0, found.start() - CONTEXT_CHARS);
        int end = Math.min(text.length(), found.end() + CONTEXT_CHARS);
        if (start > 0 && Character.isLowSurrogate(text.charAt(start))) start--;
        if (end < text.length() && Character.isLowSurrogate(text.charAt(end))) end++;
        return (start > 0 ? "…" : "") + text.substring(start, end) + (end < text.length() ? "…" : "");
    }
}

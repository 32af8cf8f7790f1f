package org.larchmq.server.json;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * Selects one value of a JSON document that an application has written. The document is streamed and numbers are never
 * converted, so they keep all their digits.
 *
 * @param steps member names and array indexes
 */
@NullMarked
public record JsonPath(List<String> steps) {
    private static final int MAX_DEPTH = 10_000;
    private static final int MAX_STEPS = 100;
    private static final Pattern STEP =
            Pattern.compile("\\.?(?:\"([^\"]*)\"|\\[\"([^\"]*)\"]|\\['([^']*)']|\\[([^]*:,?]+)]|([^].\\[*]+))");
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    /** @throws IllegalArgumentException unless the text names a single value, as {@code $.items[0]."unit price"} does */
    public static JsonPath parse(String text) {
        String path = text.replaceFirst("^(?:(?:lax|strict) +(?=\\$))?\\$(?=[.\\[]|$)", "");
        List<String> steps = new ArrayList<>();
        Matcher step = STEP.matcher(path);
        for (int at = 0; at < path.length(); at = step.end()) {
            if (!step.region(at, path.length()).lookingAt() || steps.size() == MAX_STEPS) {
                throw new IllegalArgumentException("'" + text + "' is not a path to one JSON value; write up to "
                        + MAX_STEPS + " names and indexes without wildcards, as in $.items[0].\"unit price\"");
            }
            for (int group = 1; group <= step.groupCount(); group++) {
                if (step.group(group) != null) steps.add(step.group(group));
            }
        }
        return new JsonPath(List.copyOf(steps));
    }

    /**
     * Returns a string without its quotes, and any other value as JSON. If a name is repeated, the last one counts.
     *
     * @return null if the value is null or absent, or the text is not JSON
     * @throws IllegalArgumentException if the document is nested too deeply
     */
    public @Nullable String select(String document) {
        String json = document.startsWith("\uFEFF") ? document.substring(1) : document;
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            if (in.nextToken() == null) return null;
            String value = select(in, 0);
            return in.nextToken() == null ? value : null;
        } catch (StreamConstraintsException e) {
            throw new IllegalArgumentException(
                    "a JSON document is nested more than " + MAX_DEPTH + " levels deep; exclude its message", e);
        } catch (JacksonException notJson) {
            return null;
        }
    }

    /** Reads from the first to the last token of a value. */
    private @Nullable String select(JsonParser in, int step) {
        if (step == steps.size()) return text(in);
        if (!in.currentToken().isStructStart()) return null;
        boolean isObject = in.currentToken() == JsonToken.START_OBJECT;
        String found = null;
        for (int index = 0; !in.nextToken().isStructEnd(); index++) {
            String name = isObject ? in.currentName() : Integer.toString(index);
            if (isObject) in.nextToken();
            if (name.equals(steps.get(step))) found = select(in, step + 1);
            else in.skipChildren();
        }
        return found;
    }

    private static @Nullable String text(JsonParser in) {
        if (in.currentToken() == JsonToken.VALUE_NULL) return null;
        if (!in.currentToken().isStructStart()) return in.getString();
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            int depth = 0;
            do {
                JsonToken token = in.currentToken();
                if (token.isNumeric()) out.writeNumber(in.getString());
                else out.copyCurrentEvent(in);
                if (token.isStructStart()) depth++;
                if (token.isStructEnd()) depth--;
            } while (depth > 0 && in.nextToken() != null);
        }
        return text.toString();
    }
}

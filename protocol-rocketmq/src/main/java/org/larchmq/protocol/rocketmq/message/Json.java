package org.larchmq.protocol.rocketmq.message;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** A parsed JSON object. Scalars are kept as text, since the SDKs disagree about which ones to quote. Null counts as absent. */
@NullMarked
public record Json(Map<String, Object> fields) {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(16)
                    .maxTokenCount(200_000)
                    .maxNameLength(1024)
                    .build())
            .build();
    private static final JsonFactory RESPONSES = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
            .build();

    /** Text that {@link #encode} copies as it is. */
    public record Raw(String text) {}

    /** @throws ProtocolException unless the bytes are a JSON object within the limits */
    public static Json parse(ByteBuffer bytes) {
        return parse(FACTORY, bytes);
    }

    /** Like {@link #parse(ByteBuffer)}, for RocketMQ's own tables, which can be large and have unquoted numbers as names. */
    public static Json parseResponse(ByteBuffer bytes) {
        return parse(RESPONSES, bytes);
    }

    private static Json parse(JsonFactory factory, ByteBuffer bytes) {
        try (JsonParser in = factory.createParser(
                ObjectReadContext.empty(), bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining())) {
            if (in.nextToken() != JsonToken.START_OBJECT) throw ProtocolException.malformed("expected a JSON object");
            return readObject(in);
        } catch (JacksonException e) {
            throw ProtocolException.malformed("malformed JSON: " + e.getOriginalMessage());
        }
    }

    private static Json readObject(JsonParser in) {
        Map<String, Object> fields = new HashMap<>(32);
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            if (in.nextToken() != JsonToken.VALUE_NULL) fields.put(name, readValue(in));
        }
        return new Json(fields);
    }

    private static Object readValue(JsonParser in) {
        if (in.isExpectedStartObjectToken()) return readObject(in);
        if (!in.isExpectedStartArrayToken()) return in.getString();
        List<Object> items = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) items.add(readValue(in));
        return items;
    }

    /** Empty if absent. */
    public String text(String name) {
        return fields.get(name) instanceof String text ? text : "";
    }

    public long number(String name, long absent) {
        return fields.get(name) instanceof String text ? SystemProperties.number(name, text) : absent;
    }

    public Json object(String name) {
        return fields.get(name) instanceof Json object ? object : new Json(Map.of());
    }

    public List<Json> objects(String name) {
        if (!(fields.get(name) instanceof List<?> items)) return List.of();
        return items.stream()
                .filter(Json.class::isInstance)
                .map(Json.class::cast)
                .toList();
    }

    /** Encodes maps, lists and scalars. Byte arrays become Base64. */
    public static byte[] encode(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            write(value, out);
        }
        return bytes.toByteArray();
    }

    private static void write(@Nullable Object value, JsonGenerator out) {
        if (value instanceof Map<?, ?> map) {
            out.writeStartObject();
            map.forEach((name, item) -> write(item, out.writeName(name.toString())));
            out.writeEndObject();
        } else if (value instanceof List<?> list) {
            out.writeStartArray();
            list.forEach(item -> write(item, out));
            out.writeEndArray();
        } else {
            writeScalar(value, out);
        }
    }

    private static void writeScalar(@Nullable Object value, JsonGenerator out) {
        if (value == null) out.writeNull();
        else if (value instanceof Raw raw) out.writeRawValue(raw.text);
        else if (value instanceof Boolean flag) out.writeBoolean(flag);
        else if (value instanceof byte[] bytes) out.writeBinary(bytes);
        else if (value instanceof Number number && Double.isFinite(number.doubleValue()))
            out.writeNumber(number.toString());
        else out.writeString(value.toString());
    }
}

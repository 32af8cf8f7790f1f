package org.larchmq.server.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.larchmq.server.json.InputLimits.ExceededException;
import tools.jackson.core.*;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/** Converts between JSON and trees of {@link Map}, {@link List}, strings, numbers and booleans. Records are written as objects. */
public final class Json {
    private static final int MAX_NUMBER_CHARS = 100;
    private static final int MAX_NAME_BYTES = 65_535;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(InputLimits.MAX_DEPTH)
                    .maxTokenCount(InputLimits.MAX_JSON_TOKENS)
                    .maxNumberLength(MAX_NUMBER_CHARS)
                    .maxNameLength(MAX_NAME_BYTES)
                    .maxStringLength(Integer.MAX_VALUE) // callers bound their input
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8) // escapes keep unpaired ones
            .build();

    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private Json() {}

    /** @throws IllegalArgumentException when the bytes are not exactly one JSON object within the {@link InputLimits} */
    public static Map<String, Object> readObject(byte[] bytes) {
        try (JsonParser in = FACTORY.createParser(ObjectReadContext.empty(), bytes)) {
            if (in.nextToken() != JsonToken.START_OBJECT)
                throw new IllegalArgumentException("it does not begin with {");
            Map<String, Object> object = readWithinLimits(in);
            if (in.nextToken() != null) throw new IllegalArgumentException("something follows the closing }");
            return object;
        } catch (JacksonException e) {
            TokenStreamLocation at = e.getLocation();
            throw new IllegalArgumentException(
                    at == null || at.getLineNr() < 1
                            ? "it is malformed"
                            : "it is malformed at line " + at.getLineNr() + ", column " + at.getColumnNr(),
                    e);
        }
    }

    private static Map<String, Object> readWithinLimits(JsonParser in) {
        try {
            return object(read(in));
        } catch (StreamConstraintsException e) {
            if (in.streamReadContext().getNestingDepth() > InputLimits.MAX_DEPTH)
                throw new ExceededException("the JSON is nested too deeply: the limit is " + InputLimits.MAX_DEPTH);
            if (in.currentTokenCount() > InputLimits.MAX_JSON_TOKENS) {
                throw new ExceededException("the JSON has more than " + InputLimits.MAX_JSON_TOKENS
                        + " names, values and brackets, the limit for this heap; " + InputLimits.RAISE_HEAP);
            }
            throw new ExceededException("the JSON has a number of more than " + MAX_NUMBER_CHARS
                    + " digits, or a name of more than " + MAX_NAME_BYTES + " bytes");
        }
    }

    private static ExceededException doesNotFit(JsonParser in, String type) {
        String name = in.currentName();
        return new ExceededException("the number " + in.getString()
                + (name == null ? "" : " of '" + name.substring(0, Math.min(60, name.length())) + "'")
                + " does not fit a " + type + "; correct it, or quote it as a string");
    }

    private static Object read(JsonParser in) {
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> object = new LinkedHashMap<>();
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    in.nextToken();
                    object.put(name, read(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                List<Object> array = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) array.add(read(in));
                yield array;
            }
            case VALUE_NUMBER_INT -> {
                if (in.getNumberType() == JsonParser.NumberType.BIG_INTEGER) throw doesNotFit(in, "long");
                yield in.getLongValue();
            }
            case VALUE_NUMBER_FLOAT -> {
                if (!Double.isFinite(in.getDoubleValue())) throw doesNotFit(in, "double");
                yield in.getDoubleValue();
            }
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_NULL -> null;
            default -> in.getString();
        };
    }

    /** Converts a record to a mutable tree, as another process would read it. */
    public static Map<String, Object> tree(Object value) {
        return readObject(text(value).getBytes(UTF_8));
    }

    /** Casts a part of a tree that is known to be an object. */
    @SuppressWarnings("unchecked")
    public static Map<String, Object> object(Object value) {
        return (Map<String, Object>) value;
    }

    /** Casts a part of a tree that is known to be an array of objects. */
    @SuppressWarnings("unchecked")
    public static List<Map<String, Object>> objects(Object value) {
        return (List<Map<String, Object>>) value;
    }

    /** Makes an object of names and values in turn, in their order. */
    public static Map<String, Object> of(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        return object;
    }

    /** Writes a value on one line. Empty optionals are left out; enums are in lower case. */
    public static String text(Object value) {
        return text(value, ObjectWriteContext.empty());
    }

    /** Writes a value and a line feed in UTF-8, without flushing the stream. */
    public static void writeLine(Object value, OutputStream stream) throws IOException {
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), stream)) {
            write(value, out);
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
        stream.write('\n');
    }

    public static String indented(Object value) {
        return text(value, new ObjectWriteContext.Base() {
            @Override
            public PrettyPrinter getPrettyPrinter() {
                Separators separators = Separators.createDefaultInstance()
                        .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                        .withArrayEmptySeparator("")
                        .withObjectEmptySeparator("");
                return new DefaultPrettyPrinter(separators).withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
            }
        });
    }

    private static String text(Object value, ObjectWriteContext context) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(context, text)) {
            write(value, out);
        }
        return text.toString();
    }

    /** The fields that a record is written with, in their order. An optional one has the type of its value. */
    public static Map<String, Class<?>> fieldTypes(Class<? extends Record> record) {
        Map<String, Class<?>> types = new LinkedHashMap<>();
        for (RecordComponent field : COMPONENTS.get(record)) {
            Type type = field.getGenericType();
            if (field.getType() == Optional.class) type = ((ParameterizedType) type).getActualTypeArguments()[0];
            types.put(field.getName(), (Class<?>)
                    (type instanceof ParameterizedType generic ? generic.getRawType() : type));
        }
        return types;
    }

    /** The name of an enum constant in JSON and on the command line. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static void write(Object value, JsonGenerator out) {
        if (value instanceof Map<?, ?> object) {
            out.writeStartObject();
            object.forEach((name, field) -> write(field, out.writeName(name.toString())));
            out.writeEndObject();
        } else if (value instanceof Collection<?> array) {
            out.writeStartArray();
            array.forEach(item -> write(item, out));
            out.writeEndArray();
        } else if (value == null) out.writeNull();
        else if (value instanceof Record record) write(fields(record), out);
        else if (value instanceof Boolean flag) out.writeBoolean(flag);
        else if (value instanceof Double || value instanceof Float) out.writeNumber(((Number) value).doubleValue());
        else if (value instanceof BigDecimal decimal) out.writeNumber(decimal);
        else if (value instanceof Number number) out.writeNumber(number.longValue());
        else if (value instanceof byte[] bytes) out.writeBinary(bytes);
        else out.writeString(value instanceof Enum<?> constant ? word(constant) : value.toString());
    }

    private static Map<String, Object> fields(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : COMPONENTS.get(record.getClass())) {
            try {
                Object value = component.getAccessor().invoke(record);
                if (value instanceof Optional<?> optional) value = optional.orElse(null);
                if (value != null) fields.put(component.getName(), value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(record.getClass() + " must be public to be written as JSON", e);
            }
        }
        return fields;
    }
}

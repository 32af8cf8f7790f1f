package org.larchmq.server.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import org.h2.value.TypeInfo;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageLayout;
import org.larchmq.server.json.Json;
import org.larchmq.server.transfer.MessageCursor.Item;

/**
 * A column of the table {@code messages}.
 *
 * @param value reads it from the browse arguments of a source and one of its messages
 */
@NullMarked
record MessageColumn(String name, TypeInfo type, Reader value) {
    static final int DESTINATION = 0;
    static final int TIME = 1;

    private static final TypeInfo TEXT = TypeInfo.TYPE_VARCHAR;
    private static final TypeInfo INSTANT = TypeInfo.TYPE_TIMESTAMP_TZ;

    static final List<MessageColumn> ALL = List.of(
            new MessageColumn("destination", TEXT, (source, message) -> text(source.get("queue"))),
            state("time", INSTANT, "time"),
            new MessageColumn("subscription", TEXT, (source, message) -> source.get("subscription")),
            field("id", TEXT, "id"),
            field("foreign_id", TEXT, "foreignId"),
            state("consumed", TypeInfo.TYPE_BOOLEAN, "consumed"),
            state("retained", TypeInfo.TYPE_BOOLEAN, "retained"),
            field("priority", TypeInfo.TYPE_INTEGER, "priority"),
            state("sent", INSTANT, "sent"),
            field("expires", INSTANT, "expiration"),
            property("tag", MessageLayout.TAG_PROPERTY),
            property("keys", "JMS_LARCH_KEYS"),
            property("group_id", GroupId.PROPERTY),
            field("correlation_id", TEXT, "correlationId"),
            field("jms_type", TEXT, "jmsType"),
            trail("origin"),
            trail("reason"),
            trail("cause"),
            field("properties", TEXT, "properties"),
            field("body_type", TEXT, "bodyType"),
            state("body_bytes", TypeInfo.TYPE_INTEGER, "bodyBytes"),
            field("body", TEXT, "body"));

    interface Reader {
        @Nullable
        Object read(Map<String, Object> source, Item message);
    }

    private static MessageColumn state(String name, TypeInfo type, String key) {
        return new MessageColumn(
                name, type, (source, message) -> message.state().get(key));
    }

    private static MessageColumn field(String name, TypeInfo type, String key) {
        return new MessageColumn(
                name,
                type,
                (source, message) -> type.equals(TEXT)
                        ? text(message.fields().get(key))
                        : message.fields().get(key));
    }

    private static MessageColumn property(String name, String key) {
        return new MessageColumn(
                name,
                TEXT,
                (source, message) ->
                        text(Json.object(message.fields().get("properties")).get(key)));
    }

    private static MessageColumn trail(String name) {
        return new MessageColumn(
                name,
                TEXT,
                (source, message) ->
                        message.state().get("trail") instanceof Map<?, ?> trail && !"".equals(trail.get(name))
                                ? trail.get(name)
                                : null);
    }

    private static @Nullable String text(@Nullable Object value) {
        if (value instanceof byte[] bytes) return new String(bytes, UTF_8);
        if (value instanceof Map || value instanceof List) return Json.text(value);
        return value == null ? null : value.toString();
    }
}

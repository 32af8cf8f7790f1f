package org.larchmq.protocol.amqp.message;

import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;

/** Writes typed message and correlation ids as JMS strings and back, by the rules of the AMQP JMS mapping. */
@NullMarked
final class MessageIds {
    private static final String JMS = "ID:";
    private static final String TYPED = "ID:AMQP_";
    private static final List<String> TYPES = List.of("UUID:", "ULONG:", "BINARY:", "STRING:", "NO_PREFIX:");

    private MessageIds() {}

    /** Reads the next field of a list. */
    static @Nullable String read(AmqpReader fields, boolean isMessageId) {
        if (fields.remaining() == 0) return null;
        boolean isString = fields.isString();
        boolean isUuid = fields.peek() == EncodingCodes.UUID;
        Object id = fields.scalar();
        if (id == null) return null;
        if (id == AmqpReader.UNSUPPORTED)
            throw ProtocolException.malformed("an id must be a string, ulong, uuid or binary");
        if (id instanceof byte[] bytes)
            return TYPED + "BINARY:" + HexFormat.of().withUpperCase().formatHex(bytes);
        if (!isString) return TYPED + (isUuid ? "UUID:" : "ULONG:") + id;
        String text = id.toString();
        if (typeOf(text) != null) return TYPED + "STRING:" + text;
        return isMessageId && !text.startsWith(JMS) ? TYPED + "NO_PREFIX:" + text : text;
    }

    /** @param id a String or a byte array */
    static void write(AmqpWriter out, @Nullable Object id) {
        String type = id instanceof String text ? typeOf(text) : null;
        if (type == null) {
            out.value(id);
            return;
        }
        String value = String.valueOf(id).substring(TYPED.length() + type.length());
        try {
            switch (type) {
                case "UUID:" -> out.value(UUID.fromString(value));
                case "ULONG:" -> out.ulong(Long.parseUnsignedLong(value));
                case "BINARY:" -> out.value(HexFormat.of().parseHex(value));
                default -> out.value(value);
            }
        } catch (IllegalArgumentException notOfThatType) {
            out.value(id);
        }
    }

    private static @Nullable String typeOf(String id) {
        if (!id.startsWith(TYPED)) return null;
        return TYPES.stream()
                .filter(type -> id.startsWith(type, TYPED.length()))
                .findAny()
                .orElse(null);
    }
}

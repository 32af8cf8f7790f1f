package org.larchmq.protocol.amqp.message;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;

/** The sections of a message, in their prescribed order (specification 3.2). */
@NullMarked
enum SectionType {
    HEADER("amqp:header:list"),
    DELIVERY_ANNOTATIONS("amqp:delivery-annotations:map"),
    MESSAGE_ANNOTATIONS("amqp:message-annotations:map"),
    PROPERTIES("amqp:properties:list"),
    APPLICATION_PROPERTIES("amqp:application-properties:map"),
    DATA("amqp:data:binary"),
    SEQUENCE("amqp:amqp-sequence:list"),
    VALUE("amqp:amqp-value:*"),
    FOOTER("amqp:footer:map");

    private static final SectionType[] ALL = values();

    private final String symbol;

    SectionType(String symbol) {
        this.symbol = symbol;
    }

    static SectionType of(@Nullable Object descriptor) {
        for (SectionType type : ALL) {
            if (descriptor instanceof Long number ? number == type.code() : type.symbol.equals(descriptor)) return type;
        }
        throw ProtocolException.malformed("a message has a section of an unknown type");
    }

    int code() {
        return 0x70 + ordinal();
    }

    boolean isBody() {
        return this == DATA || this == SEQUENCE || this == VALUE;
    }

    void checkFollows(@Nullable SectionType previous) {
        if (previous == null) return;
        boolean isAllowed = isBody() && previous.isBody() ? this == previous && this != VALUE : compareTo(previous) > 0;
        if (!isAllowed) throw ProtocolException.malformed(symbol + " must not follow " + previous.symbol);
    }
}

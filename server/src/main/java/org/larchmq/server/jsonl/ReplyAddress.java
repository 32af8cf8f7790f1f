package org.larchmq.server.jsonl;

import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Views;
import org.larchmq.message.DestinationKind;
import org.larchmq.server.monitor.Address;

/** The text form of a JMSReplyTo: an address, or {@code temp-queue://NAME} or {@code temp-topic://NAME}. */
@NullMarked
public final class ReplyAddress {
    private static final String TEMPORARY = "temp-";

    private ReplyAddress() {}

    public static String format(DestinationKind kind, String name) {
        return (kind.isTemporary() ? TEMPORARY : "") + Views.address(kind.isTopic(), name);
    }

    /** @param parser reads an ordinary address, and throws the caller's kind of error for an invalid one */
    public static org.larchmq.protocol.message.Address parse(String text, Function<String, Address> parser) {
        boolean isTemporary = text.startsWith(TEMPORARY + "queue://") || text.startsWith(TEMPORARY + "topic://");
        Address address = parser.apply(isTemporary ? text.substring(TEMPORARY.length()) : text);
        DestinationKind temporary =
                address.isTopic() ? DestinationKind.TEMPORARY_TOPIC : DestinationKind.TEMPORARY_QUEUE;
        return new org.larchmq.protocol.message.Address(isTemporary ? temporary : address.kind(), address.name());
    }
}

package org.larchmq.protocol.amqp.message;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.Names;
import org.larchmq.protocol.message.Address;
import org.larchmq.routing.TemporaryNames;

/** Maps AMQP addresses to destinations. */
@NullMarked
public final class Addresses {
    public static final String TOPIC_PREFIX = "topic://";

    private static final String QUEUE_PREFIX = "queue://";
    private static final Pattern TEMPORARY = Pattern.compile("temporary-(queue|topic)-[0-9a-f]{32}-.+");

    private Addresses() {}

    /** @param isTopic applies to an address without a prefix */
    public static Address parse(String address, boolean isTopic) {
        boolean hasPrefix = hasPrefix(address);
        String name = Names.checkName(hasPrefix ? address.substring(TOPIC_PREFIX.length()) : address);
        if (TemporaryNames.shardOf(name) != null && TEMPORARY.matcher(name).matches()) {
            return new Address(
                    name.startsWith("temporary-topic")
                            ? DestinationKind.TEMPORARY_TOPIC
                            : DestinationKind.TEMPORARY_QUEUE,
                    name);
        }
        return (hasPrefix ? address.startsWith(TOPIC_PREFIX) : isTopic) ? Address.topic(name) : Address.queue(name);
    }

    /** Returns an address that needs no capability or annotation to be understood. */
    public static String format(Address address) {
        if (address.kind() == DestinationKind.TOPIC) return TOPIC_PREFIX + address.name();
        return hasPrefix(address.name()) ? QUEUE_PREFIX + address.name() : address.name();
    }

    private static boolean hasPrefix(String address) {
        return address.startsWith(TOPIC_PREFIX) || address.startsWith(QUEUE_PREFIX);
    }
}

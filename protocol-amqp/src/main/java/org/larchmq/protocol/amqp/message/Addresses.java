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

    public static NodeName parse(String address) {
        boolean hasPrefix = hasPrefix(address);
        String name = Names.checkName(hasPrefix ? address.substring(TOPIC_PREFIX.length()) : address);
        if (TemporaryNames.shardOf(name) != null && TEMPORARY.matcher(name).matches()) {
            return new NodeName(
                    name.startsWith("temporary-topic")
                            ? DestinationKind.TEMPORARY_TOPIC
                            : DestinationKind.TEMPORARY_QUEUE,
                    name);
        }
        if (!hasPrefix) return new NodeName(null, name);
        return new NodeName(address.startsWith(TOPIC_PREFIX) ? DestinationKind.TOPIC : DestinationKind.QUEUE, name);
    }

    /** Returns an address that needs no capability or annotation, provided that a queue exists. */
    public static String format(Address address) {
        if (address.kind() == DestinationKind.TOPIC) return TOPIC_PREFIX + address.name();
        return hasPrefix(address.name()) ? QUEUE_PREFIX + address.name() : address.name();
    }

    private static boolean hasPrefix(String address) {
        return address.startsWith(TOPIC_PREFIX) || address.startsWith(QUEUE_PREFIX);
    }
}

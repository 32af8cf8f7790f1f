package org.larchmq.protocol.amqp;

import java.util.Arrays;
import java.util.List;
import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.DestinationKind;

/** The capabilities that JMS clients negotiate. */
@NullMarked
final class Capabilities {
    static final Symbol ANONYMOUS_RELAY = Symbol.valueOf("ANONYMOUS-RELAY");
    static final Symbol DELAYED_DELIVERY = Symbol.valueOf("DELAYED_DELIVERY");
    static final Symbol SHARED_SUBSCRIPTIONS = Symbol.valueOf("SHARED-SUBS");
    static final Symbol SOLE_CONNECTION = Symbol.valueOf("sole-connection-for-container");
    static final Symbol QUEUE = Symbol.valueOf("queue");
    static final Symbol TEMPORARY_QUEUE = Symbol.valueOf("temporary-queue");
    static final Symbol TOPIC = Symbol.valueOf("topic");
    static final Symbol TEMPORARY_TOPIC = Symbol.valueOf("temporary-topic");
    static final Symbol ANYCAST = Symbol.valueOf("anycast");
    static final Symbol MULTICAST = Symbol.valueOf("multicast");
    static final Symbol SHARED = Symbol.valueOf("shared");
    static final Symbol GLOBAL = Symbol.valueOf("global");

    private Capabilities() {}

    /** Those that describe a kind of destination. */
    static List<Symbol> of(DestinationKind kind) {
        if (kind.isTopic())
            return kind.isTemporary() ? List.of(TOPIC, MULTICAST, TEMPORARY_TOPIC) : List.of(TOPIC, MULTICAST);
        return kind.isTemporary() ? List.of(QUEUE, ANYCAST, TEMPORARY_QUEUE) : List.of(QUEUE, ANYCAST);
    }

    /** The kind of destination that a terminus asks for, if any. */
    static @Nullable DestinationKind kindOf(Symbol @Nullable [] capabilities) {
        if (has(capabilities, TOPIC)) return DestinationKind.TOPIC;
        if (has(capabilities, QUEUE)) return DestinationKind.QUEUE;
        if (has(capabilities, MULTICAST)) return DestinationKind.TOPIC;
        return has(capabilities, ANYCAST) ? DestinationKind.QUEUE : null;
    }

    static boolean has(Symbol @Nullable [] capabilities, Symbol wanted) {
        return capabilities != null && Arrays.asList(capabilities).contains(wanted);
    }
}

package org.larchmq.broker.session;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.DestinationKind;

/**
 * Something that happened to a message. Texts are empty where they do not apply.
 *
 * @param subscription the name of a topic's subscription
 * @param consumer client id and address
 */
@NullMarked
public record TraceEvent(
        long timeMillis,
        Type type,
        String id,
        DestinationKind kind,
        String destination,
        String subscription,
        String consumer,
        String detail,
        String traceparent) {
    /** The ordinals are stored: add new types at the end. */
    public enum Type {
        STORED,
        VISIBLE,
        DELIVERED,
        RETURNED,
        ACKNOWLEDGED,
        EXPIRED,
        DEAD_LETTERED,
        REDRIVEN,
        MOVED,
        COPIED,
        DELETED,
        DROPPED,
        ROLLED_BACK,
        RESCHEDULED;

        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}

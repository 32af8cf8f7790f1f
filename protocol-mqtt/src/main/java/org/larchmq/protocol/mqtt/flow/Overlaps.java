package org.larchmq.protocol.mqtt.flow;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.session.Flight;
import org.larchmq.protocol.mqtt.session.SessionFilter;

/**
 * Applies {@code mqtt.mergeOverlapping}. Each filter's subscription delivers its own copy of a message, and the first one is sent. The
 * others are acknowledged only when the client has acknowledged that one, so a failure can repeat a message but not lose it.
 */
@NullMarked
final class Overlaps {
    /** A subscription may be paused, and must not hold up the others for good. */
    private static final long MAX_REDELIVERY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final FlowContext context;
    private final Exchanges exchanges;
    private final long connectedNanos = System.nanoTime();
    /** For each expected copy of a message in flight, the acknowledgements that the client's answer will cause. */
    private final Map<Flight.Key, List<Runnable>> expected = new HashMap<>(0);

    Overlaps(FlowContext context, Exchanges exchanges) {
        this.context = context;
        this.exchanges = exchanges;
    }

    /** The other filters for which a filter's copy can stand. */
    List<SessionFilter> othersMatching(SessionFilter filter, OutboundMessage message) {
        if (!context.services().policy().mergesOverlapping() || filter.topics().isShared()) return List.of();
        boolean isOwn = message.publisher().equals(context.session().clientId());
        return context.session().matching(message.topic()).stream()
                .filter(other ->
                        !other.equals(filter) && !(isOwn && other.options().noLocal()))
                .toList();
    }

    /** Whether another subscription is about to redeliver this message under the packet id of an earlier connection. */
    boolean awaitsRedelivery(Offer offer) {
        for (SessionFilter other : offer.overlapping()) {
            if (exchanges.awaits(offer.key().through(other.label())))
                return !exchanges.awaits(offer.key()) && System.nanoTime() - connectedNanos < MAX_REDELIVERY_WAIT_NANOS;
        }
        return false;
    }

    /** Returns the offer to send now; null if another copy was sent. */
    @Nullable
    Offer admit(Offer offer) {
        if (!context.services().policy().mergesOverlapping()) return offer;
        if (!exchanges.awaits(offer.key()) && skip(offer)) return null;
        if (offer.overlapping().isEmpty()) return offer;
        List<Runnable> acknowledgements = new ArrayList<>(List.of(offer.acknowledge()));
        List<Flight.Key> copies = offer.overlapping().stream()
                .map(other -> offer.key().through(other.label()))
                .toList();
        copies.forEach(copy -> expected.put(copy, acknowledgements));
        return offer.withAcknowledge(() -> {
            for (Flight.Key copy : copies) {
                if (expected.remove(copy) != null)
                    context.services().redundantCopies().add(context.session(), copy);
            }
            acknowledgements.forEach(Runnable::run);
        });
    }

    private boolean skip(Offer offer) {
        List<Runnable> acknowledgements = expected.remove(offer.key());
        if (acknowledgements != null) {
            acknowledgements.add(offer.acknowledge());
            return true;
        }
        boolean isRedundant = context.services().redundantCopies().remove(context.session(), offer.key());
        if (isRedundant) offer.acknowledge().run();
        return isRedundant;
    }
}

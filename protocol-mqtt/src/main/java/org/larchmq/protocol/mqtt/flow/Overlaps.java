package org.larchmq.protocol.mqtt.flow;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.session.Flight;
import org.larchmq.protocol.mqtt.session.RedundantCopies;
import org.larchmq.protocol.mqtt.session.SessionFilter;

/**
 * Applies {@code mqtt.mergeOverlapping}. Each filter's subscription delivers its own copy of a message, and the first one is sent. The
 * others are acknowledged only when the client has acknowledged that one, so a failure can repeat a message but not lose it.
 * {@link OverlapOrder} decides when a message may be sent.
 */
@NullMarked
final class Overlaps {
    /** A subscription may be paused, and must not hold up the others for good. */
    private static final long MAX_REDELIVERY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A message in flight, with the acknowledgements that the client's answer will cause. */
    private record Sent(RedundantCopies.Run run, List<Runnable> acknowledgements) {}

    private final FlowContext context;
    private final Exchanges exchanges;
    private final long connectedNanos = System.nanoTime();
    /** By the key of each copy that has yet to come. */
    private final Map<Flight.Key, Sent> expected = new HashMap<>(0);
    /** Unsubscribed filters that may still redeliver. */
    private final Set<SessionFilter> completing = new LinkedHashSet<>(0);

    Overlaps(FlowContext context, Exchanges exchanges) {
        this.context = context;
        this.exchanges = exchanges;
    }

    void addCompleting(SessionFilter filter) {
        completing.add(filter);
    }

    void remove(SessionFilter filter) {
        completing.remove(filter);
    }

    /** The other filters for which a filter's copy can stand. */
    List<SessionFilter> othersMatching(SessionFilter filter, OutboundMessage message) {
        if (!context.services().policy().mergesOverlapping() || filter.topics().isShared()) return List.of();
        boolean isOwn = message.publisher().equals(context.session().clientId());
        return Stream.concat(
                        context.session().matching(message.topic()).stream(),
                        completing.stream().filter(other -> other.topics().matches(message.topic())))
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
        if (skip(offer)) return null;
        RedundantCopies.Run run = context.services()
                .redundantCopies()
                .sent(
                        context.session(),
                        offer.key().topic(),
                        offer.stamp(),
                        !offer.overlapping().isEmpty());
        if (run == null) return offer;
        List<Runnable> acknowledgements = new ArrayList<>(List.of(offer.acknowledge()));
        List<Flight.Key> copies = offer.overlapping().stream()
                .map(other -> offer.key().through(other.label()))
                .toList();
        var sent = new Sent(run, acknowledgements);
        copies.forEach(copy -> expected.put(copy, sent));
        return offer.withAcknowledge(() -> {
            for (Flight.Key copy : copies) {
                if (expected.remove(copy, sent))
                    context.services().redundantCopies().add(context.session(), copy, run);
            }
            acknowledgements.forEach(Runnable::run);
        });
    }

    /** Returns whether another copy was sent, and if so takes care of this one's acknowledgement. */
    boolean skip(Offer offer) {
        if (exchanges.awaits(offer.key())) return false;
        Sent sent = expected.remove(offer.key());
        if (sent != null && sent.run().isCurrent()) {
            sent.acknowledgements().add(offer.acknowledge());
            return true;
        }
        boolean isRedundant = context.services().redundantCopies().remove(context.session(), offer.key());
        if (isRedundant) offer.acknowledge().run();
        return isRedundant;
    }
}

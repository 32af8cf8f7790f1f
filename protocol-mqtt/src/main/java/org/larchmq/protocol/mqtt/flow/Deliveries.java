package org.larchmq.protocol.mqtt.flow;

import static java.util.Objects.requireNonNull;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.mqtt.message.OutboundMessage;
import org.larchmq.protocol.mqtt.packet.Envelope;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.session.Steps;

/**
 * Sends messages to the client within its Receive Maximum. Each subscription may have one message waiting for room, and they take
 * turns, so that a busy subscription cannot starve the others.
 */
@NullMarked
final class Deliveries {
    private static final int MAX_WINDOW = 1024;
    /** The Receive Maximum of a client that states none. It may be a small device. */
    private static final int UNSTATED = 0xFFFF;

    private static final int DEFAULT_WINDOW = 128;
    /** Bounds the messages that wait for their QoS 2 records. */
    private static final int MAX_UNWRITTEN_BYTES = 1 << 20;

    private static final long RECHECK_MILLIS = 250;

    private final FlowContext context;
    private final int window;
    private final Exchanges exchanges;
    private final Overlaps overlaps;
    private final OrderedTasks writes;
    private final Map<Subscription, Offer> waiting = new LinkedHashMap<>(0);
    private final Set<OutboundMessage> unwritten = new HashSet<>(0);
    private long unwrittenBytes;
    private boolean isRecheckScheduled;

    Deliveries(FlowContext context, int receiveMaximum) {
        this.context = context;
        this.window = receiveMaximum == UNSTATED ? DEFAULT_WINDOW : Math.min(receiveMaximum, MAX_WINDOW);
        this.exchanges = new Exchanges(context);
        this.overlaps = new Overlaps(context, exchanges);
        this.writes = new OrderedTasks(context);
    }

    int window() {
        return window;
    }

    Overlaps overlaps() {
        return overlaps;
    }

    Exchanges exchanges() {
        return exchanges;
    }

    /** If so, the subscription offers nothing until it is resumed. */
    boolean isWaiting(Subscription subscription) {
        return waiting.containsKey(subscription);
    }

    @Nullable
    Offer waitingOf(Subscription subscription) {
        return waiting.get(subscription);
    }

    void offer(Subscription from, Offer offer) {
        if (!holdBack(from, offer) && hasRoom(offer) && (offer.envelope().qos() == 0 || nextInTurn() == null)) {
            send(from, offer);
            return;
        }
        offer.message().retainBody();
        context.connection().memory().addOutput(offer.memoryBytes());
        waiting.put(from, offer);
    }

    private boolean hasRoom(Offer offer) {
        return unwrittenBytes < MAX_UNWRITTEN_BYTES
                && (exchanges.count() < window || (offer.envelope().qos() == 0 && !exchanges.awaits(offer.key())));
    }

    void answered(Packet.Ack ack) {
        exchanges.answered(ack);
        sendWaiting();
    }

    void sendWaiting() {
        for (Subscription from = nextInTurn(); from != null; from = nextInTurn()) {
            if (!hasRoom(requireNonNull(waiting.get(from)))) return;
            send(from, requireNonNull(take(from)));
            from.resume();
        }
    }

    /** Skips the messages that are held back, because the other subscriptions must go on to end their flights. */
    private @Nullable Subscription nextInTurn() {
        if (waiting.isEmpty()) return null;
        for (Map.Entry<Subscription, Offer> each : waiting.entrySet()) {
            if (!holdBack(each.getKey(), each.getValue())) return each.getKey();
        }
        return null;
    }

    /** Returns whether a message must wait for other flights or filters. It then looks again later, since flights also end without a packet. */
    private boolean holdBack(Subscription from, Offer offer) {
        boolean isFull = exchanges.mustHoldBack(offer);
        if (!isFull && !overlaps.mustWait(from, offer)) return false;
        if (isFull)
            context.services().incidents().deliveriesHeldBack(context.session().clientId());
        scheduleRecheck();
        return true;
    }

    private void scheduleRecheck() {
        if (isRecheckScheduled) return;
        isRecheckScheduled = true;
        context.connection().schedule(this::recheck, RECHECK_MILLIS);
    }

    private void recheck() {
        isRecheckScheduled = false;
        sendWaiting();
    }

    private @Nullable Offer take(Subscription from) {
        Offer offer = waiting.remove(from);
        if (offer != null) context.connection().memory().addOutput(-offer.memoryBytes());
        return offer;
    }

    private void send(Subscription from, Offer offer) {
        Offer admitted = overlaps.admit(from.filter(), offer);
        if (admitted == null) offer.message().closeBody();
        else begin(admitted);
    }

    private void begin(Offer offer) {
        Envelope envelope;
        try {
            envelope = exchanges.begin(offer);
        } catch (ProtocolException e) { // the consumer would blame the message, and dead-letter it
            context.fail(Steps.refusal(e));
            envelope = null;
        }
        if (envelope == null) offer.message().closeBody();
        else write(offer, envelope);
    }

    private void write(Offer offer, Envelope envelope) {
        boolean awaitsRecord = envelope.qos() == 2 && context.session().isPersistent();
        if (!awaitsRecord && writes.isEmpty()) {
            publish(offer, envelope);
            return;
        }
        offer.message().retainBody();
        unwritten.add(offer.message());
        countUnwritten(offer.memoryBytes());
        writes.add(awaitsRecord, () -> {
            publish(offer, envelope);
            unwritten.remove(offer.message());
            countUnwritten(-offer.memoryBytes());
            sendWaiting();
        });
    }

    private void publish(Offer offer, Envelope envelope) {
        offer.message().sentAt(context.edge().timeMillis());
        context.out().publish(offer.message(), envelope, offer.bodyFailed());
        if (envelope.qos() == 0) offer.acknowledge().run();
    }

    private void countUnwritten(int bytes) {
        unwrittenBytes += bytes;
        context.connection().memory().addOutput(bytes);
    }

    /** Drops the waiting message of a subscription that is being closed. */
    void withdraw(Subscription from) {
        drop(from);
        overlaps.remove(from.filter());
        sendWaiting();
    }

    private void drop(Subscription from) {
        Offer offer = take(from);
        if (offer != null) offer.message().closeBody();
    }

    /** Acknowledges the waiting message of an unsubscribed filter, unless an earlier connection has begun its delivery. */
    void discardUnsent(Subscription from) {
        Offer offer = waiting.get(from);
        if (offer == null || exchanges.awaits(offer.key())) return;
        drop(from);
        sendWaiting();
        offer.acknowledge().run();
    }

    void close() {
        waiting.values().forEach(offer -> offer.message().closeBody());
        unwritten.forEach(OutboundMessage::closeBody);
    }
}

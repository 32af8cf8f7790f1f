package org.larchmq.protocol.mqtt.flow;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.protocol.mqtt.packet.Envelope;
import org.larchmq.protocol.mqtt.packet.Packet;
import org.larchmq.protocol.mqtt.packet.PacketType;
import org.larchmq.protocol.mqtt.packet.ReasonCode;
import org.larchmq.protocol.mqtt.session.Flight;
import org.larchmq.protocol.mqtt.session.Flights;
import org.larchmq.protocol.mqtt.session.SessionFilter;

/**
 * Takes the sender's steps of QoS 1 and 2 on one connection. A {@link Flight} of an earlier connection is <em>interrupted</em> until
 * its subscription delivers the message again, or turns out not to have it.
 */
@NullMarked
final class Exchanges {
    /** A subscription that is never drained cannot show that a message is gone. Beyond this, the oldest QoS 1 flights end. */
    private static final int MAX_INTERRUPTED = 2048;

    private final FlowContext context;
    private final Flights flights;
    private final OrderedTasks releases;
    /** The flights that count against the client's Receive Maximum, each with the acknowledgement of its message. */
    private final Map<Flight, Runnable> open = new HashMap<>(0);
    /** The flights whose PUBREL is being prepared. */
    private final Set<Flight> releasing = new HashSet<>(0);

    private final Map<String, Map<Flight.Key, Flight>> interruptedByFilter = new HashMap<>(0);

    Exchanges(FlowContext context) {
        this.context = context;
        this.flights = context.session().flights();
        this.releases = new OrderedTasks(context);
    }

    /** Takes over the flights of earlier connections, and repeats PUBREL in the order of the PUBREC packets. */
    void resume() {
        List<Flight> all = flights.inOrder();
        for (Flight flight : all) {
            if (flight.state() == Flight.State.RECEIVED) context.out().ack(PacketType.PUBREL, flight.packetId());
        }
        int excess = all.size() - MAX_INTERRUPTED;
        for (Flight flight : all) {
            String filter = flight.key().filter();
            SessionFilter listed = context.session().withLabel(filter);
            boolean hasSubscription =
                    listed != null && (listed.state() != SessionFilter.State.DELETING || listed.isCompleting());
            boolean mayReturn = (flight.qos() == 2 || excess-- <= 0) && !flight.isSettled() && hasSubscription;
            Flight gone = mayReturn
                    ? interruptedByFilter
                            .computeIfAbsent(filter, absent -> new LinkedHashMap<>())
                            .put(flight.key(), flight)
                    : flight;
            if (gone != null) endWithoutMessage(gone);
        }
    }

    int count() {
        return open.size();
    }

    /** Whether a message must wait for QoS 2 flights to end. Forgetting one of them instead could repeat its message. */
    boolean mustHoldBack(Offer offer) {
        return offer.envelope().qos() == 2 && flights.isFull() && !awaits(offer.key());
    }

    boolean hasInterrupted(String filter) {
        return interruptedByFilter.containsKey(filter);
    }

    boolean isOpen(Flight.Key key) {
        return open.keySet().stream().anyMatch(flight -> flight.key().equals(key));
    }

    boolean awaits(Flight.Key key) {
        return interruptedByFilter.getOrDefault(key.filter(), Map.of()).containsKey(key);
    }

    /** The messages of a filter's interrupted flights were acknowledged, dropped or deleted, or have expired. */
    void endInterrupted(String filter) {
        Map<Flight.Key, Flight> gone = interruptedByFilter.remove(filter);
        if (gone != null) gone.values().forEach(this::endWithoutMessage);
    }

    /** A client that has seen the QoS 2 PUBLISH keeps its packet id until PUBREL. */
    private void endWithoutMessage(Flight flight) {
        flights.markSettled(flight);
        if (flight.state() != Flight.State.PUBLISHED) return;
        if (flight.qos() == 1) flights.markCompleted(flight);
        else release(flight);
    }

    /** Returns the envelope with its packet id; null if the message is not to be sent. */
    @Nullable
    Envelope begin(Offer offer) {
        Envelope wanted = offer.envelope();
        Flight earlier = takeInterrupted(offer.key());
        if (earlier != null && earlier.state() != Flight.State.PUBLISHED) {
            settle(earlier, offer.acknowledge(), () -> {});
            return null;
        }
        if (earlier == null
                && offer.expirationMillis() != 0
                && context.edge().timeMillis() >= offer.expirationMillis()) {
            offer.acknowledge().run();
            return null;
        }
        if (earlier == null && wanted.qos() == 0) return wanted;
        Flight flight = earlier != null ? earlier : flights.add(offer.key(), wanted.qos());
        open.put(flight, offer.acknowledge());
        return new Envelope(
                flight.qos(),
                flight.packetId(),
                earlier != null || wanted.isDuplicate(),
                wanted.retain(),
                wanted.subscriptionIds());
    }

    private @Nullable Flight takeInterrupted(Flight.Key key) {
        Map<Flight.Key, Flight> ofFilter = interruptedByFilter.get(key.filter());
        if (ofFilter == null) return null;
        Flight flight = ofFilter.remove(key);
        if (ofFilter.isEmpty()) interruptedByFilter.remove(key.filter());
        return flight;
    }

    /** Takes PUBACK, PUBREC or PUBCOMP. One that fits no flight may belong to an earlier connection, and is no error. */
    void answered(Packet.Ack ack) {
        Flight flight = flights.find(ack.packetId());
        boolean isReceipt = ack.type() == PacketType.PUBREC && !ack.isFailure();
        if (flight == null || flight.qos() != (ack.type() == PacketType.PUBACK ? 1 : 2)) {
            if (isReceipt)
                context.out().ack(PacketType.PUBREL, ack.packetId(), ReasonCode.PACKET_IDENTIFIER_NOT_FOUND, null);
        } else if (isReceipt) {
            release(flight);
        } else if (flight.state()
                == (ack.type() == PacketType.PUBCOMP ? Flight.State.RECEIVED : Flight.State.PUBLISHED)) {
            complete(flight, ack.type() != PacketType.PUBCOMP);
        }
    }

    private void complete(Flight flight, boolean isFirstAnswer) {
        flights.markCompleted(flight);
        Runnable acknowledge = open.remove(flight);
        if (acknowledge != null && isFirstAnswer) settle(flight, acknowledge, () -> {});
    }

    /** After PUBREL the client would take a redelivery for a new message, so the record must say so first. */
    private void release(Flight flight) {
        if (!releasing.add(flight)) return;
        Runnable acknowledge = flight.state() == Flight.State.PUBLISHED ? open.get(flight) : null;
        flights.markReceived(flight);
        OrderedTasks.Place place = releases.reserve();
        Runnable write = () -> {
            releasing.remove(flight);
            context.out().ack(PacketType.PUBREL, flight.packetId());
        };
        if (acknowledge == null) place.fill(flights.hasRecord(flight), write);
        else settle(flight, acknowledge, () -> place.fill(false, write));
    }

    /** Acknowledges the message. With a record, the task waits until both that and the acknowledgement are durable. */
    private void settle(Flight flight, Runnable acknowledge, Runnable then) {
        if (!flights.hasRecord(flight)) {
            acknowledge.run();
            flights.markSettled(flight);
            then.run();
            return;
        }
        boolean isDeferred = context.mustAwaitRecords();
        if (!isDeferred) acknowledge.run();
        context.whenDurable(() -> {
            if (isDeferred) acknowledge.run();
            context.edge().sync(answer -> {
                if (answer instanceof Answer.Refused why) {
                    context.fail(why);
                } else {
                    flights.markSettled(flight);
                    then.run();
                }
            });
        });
    }
}

package org.larchmq.protocol.mqtt.session;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/** The packet ids that the broker has in use towards a client. Those of QoS 2 have records if the session is persistent. */
@NullMarked
public final class Flights {
    private static final int MAX_PACKET_ID = 0xFFFF;
    /** Far above any window. QoS 1 may add a window and its interrupted flights, which leaves enough packet ids. */
    private static final int MAX_FLIGHTS = 8192;

    private static final int UNANSWERED = 0;
    private static final int RECEIVED = 1;
    /** Released without PUBREC. The client may never have had the message, so it must be sent if it turns up after all. */
    private static final int ABANDONED = 2;

    private final String clientId;
    private final @Nullable RecordStore store;
    private final Map<Integer, Flight> byPacketId = new HashMap<>(0);
    private int lastPacketId;
    private long lastOrder;
    private boolean isRecovered;

    Flights(String clientId, @Nullable RecordStore store) {
        this.clientId = clientId;
        this.store = store;
    }

    /** Starts at a random packet id, so that a late PUBACK for the previous leader hardly matches a new message. */
    void markRecovered() {
        isRecovered = true;
        lastPacketId = ThreadLocalRandom.current().nextInt(MAX_PACKET_ID);
    }

    /** Whether an earlier leader may have sent QoS 1 messages that are unknown here. */
    public boolean isRecovered() {
        return isRecovered;
    }

    /** If so, no QoS 2 flight may be added. */
    public boolean isFull() {
        return byPacketId.size() >= MAX_FLIGHTS;
    }

    public Flight add(Flight.Key key, int qos) {
        if (byPacketId.size() >= MAX_PACKET_ID)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED, "the session has no free packet identifier; start a clean session");
        do {
            lastPacketId = lastPacketId % MAX_PACKET_ID + 1;
        } while (byPacketId.containsKey(lastPacketId));
        var flight = new Flight(lastPacketId, qos, key);
        step(flight, Flight.State.PUBLISHED);
        byPacketId.put(lastPacketId, flight);
        return flight;
    }

    public @Nullable Flight find(int packetId) {
        return byPacketId.get(packetId);
    }

    public List<Flight> inOrder() {
        return byPacketId.values().stream()
                .sorted(Comparator.comparingLong(flight -> flight.order))
                .toList();
    }

    /** The messages of a filter that the client may not have received. */
    public List<Flight.Key> unanswered(String filter) {
        return inOrder().stream()
                .filter(flight -> flight.state == Flight.State.PUBLISHED && !flight.isSettled)
                .map(Flight::key)
                .filter(key -> key.filter().equals(filter))
                .toList();
    }

    public int size() {
        return byPacketId.size();
    }

    public boolean hasRecord(Flight flight) {
        return store != null && flight.qos() == 2;
    }

    public void markReceived(Flight flight) {
        if (flight.state == Flight.State.PUBLISHED) step(flight, Flight.State.RECEIVED);
    }

    public void markCompleted(Flight flight) {
        if (flight.isSettled) remove(flight);
        flight.state = Flight.State.COMPLETED;
    }

    public void markSettled(Flight flight) {
        if (flight.state == Flight.State.COMPLETED) remove(flight);
        flight.isSettled = true;
    }

    private void remove(Flight flight) {
        if (!flight.equals(find(flight.packetId()))) return;
        if (hasRecord(flight)) requireNonNull(store).delete(recordKey(flight));
        byPacketId.remove(flight.packetId());
    }

    /** Expects no more answers. A message that the client has received stays known until it is settled, so it is not sent again. */
    void abandonExchanges() {
        for (Flight flight : inOrder()) {
            if (flight.state == Flight.State.PUBLISHED) remove(flight);
            else markCompleted(flight);
        }
    }

    void clear() {
        List.copyOf(byPacketId.values()).forEach(this::remove);
    }

    private String recordKey(Flight flight) {
        return new Records.StepKey(clientId, Records.OUTBOUND, flight.packetId()).text();
    }

    private void step(Flight flight, Flight.State next) {
        flight.order = ++lastOrder;
        if (hasRecord(flight)) {
            ByteWriter out = Records.writer();
            flight.key().encode(out);
            out.putLong(flight.order)
                    .putByte(next == Flight.State.PUBLISHED ? UNANSWERED : flight.isSettled ? ABANDONED : RECEIVED);
            requireNonNull(store).put(recordKey(flight), out.toByteArray());
        }
        flight.state = next;
    }

    void load(int packetId, Flight.Key key, ByteReader in) {
        var flight = new Flight(packetId, 2, key);
        flight.order = in.getLong();
        int step = in.getByte();
        if (step != UNANSWERED) flight.state = Flight.State.RECEIVED;
        flight.isSettled = step == ABANDONED;
        lastOrder = Math.max(lastOrder, flight.order);
        byPacketId.putIfAbsent(packetId, flight);
    }
}

package org.larchmq.protocol.mqtt.session;

import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.protocol.mqtt.message.Publication;

/**
 * A message on its way to the client with QoS 1 or 2. It keeps its packet id until the client has completed the exchange, and the
 * message is <em>settled</em>: its subscription cannot deliver it again.
 */
@NullMarked
public final class Flight {
    /** How far the client has come. */
    public enum State {
        PUBLISHED,
        /** After PUBREC. */
        RECEIVED,
        /** After PUBACK or PUBCOMP. */
        COMPLETED
    }

    /** Recognizes a redelivery. It includes the filter's label, because overlapping filters each deliver a copy. */
    public record Key(String filter, String topic, long producerId, long sequence) {
        /** The key of the same message in another subscription. */
        public Key through(String other) {
            return new Key(other, topic, producerId, sequence);
        }

        void encode(ByteWriter out) {
            out.putString(filter).putString(topic).putLong(producerId).putLong(sequence);
        }

        static Key decode(ByteReader in) {
            return new Key(in.getString(), in.getString(), in.getLong(), in.getLong());
        }

        /** A retained message has no id, so its time and checksum stand in. */
        public static Key ofRetained(String filter, Publication message) {
            return new Key(filter, message.topic(), message.publishedMillis(), Receipts.checksum(message));
        }
    }

    private final int packetId;
    private final int qos;
    private final Key key;
    State state = State.PUBLISHED;
    /** Orders the flights by their latest step. */
    long order;

    boolean isSettled;

    Flight(int packetId, int qos, Key key) {
        this.packetId = packetId;
        this.qos = qos;
        this.key = key;
    }

    public int packetId() {
        return packetId;
    }

    public int qos() {
        return qos;
    }

    public Key key() {
        return key;
    }

    public State state() {
        return state;
    }

    public boolean isSettled() {
        return isSettled;
    }
}

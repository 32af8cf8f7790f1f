package org.larchmq.broker.journal;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** Where a transaction's messages of one destination and priority go: consecutive places from {@code queueOffset} on. */
public record FirstOffset(int destinationId, int priority, long queueOffset) {
    /** Layout of a list, for the documentation. */
    static final String LIST = "places 4, per place: destinationId 4, priority 1, queueOffset 8";

    public static final int BYTES = 13;

    /**
     * In a commit's list, says where the consecutive offsets of a destination and priority end. It has the complement of the
     * destination's ID, so that a broker that does not know it finds no destination, and ignores it.
     */
    public static FirstOffset end(int destinationId, int priority, long endOffset) {
        return new FirstOffset(~destinationId, priority, endOffset);
    }

    /** Whether {@link #end} has made it. */
    public boolean isEnd() {
        return destinationId < 0;
    }

    /** The destination of an {@link #end}. */
    public int endedDestinationId() {
        return ~destinationId;
    }

    static void encode(List<FirstOffset> places, ByteWriter out) {
        out.putInt(places.size());
        for (FirstOffset place : places) {
            out.putInt(place.destinationId).putByte(place.priority).putLong(place.queueOffset);
        }
    }

    static List<FirstOffset> decode(ByteReader in) {
        List<FirstOffset> places = new ArrayList<>();
        for (int i = in.getCount(BYTES); i > 0; i--) {
            places.add(new FirstOffset(in.getInt(), in.getByte(), in.getLong()));
        }
        return places;
    }
}

package org.larchmq.broker.placement;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.Fingerprint;
import org.larchmq.broker.state.RetiredIds;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * What one shard gets of a batch: a sequence of items, each with a tag of one byte. At most one message is large.
 */
@NullMarked
record Parcel(
        List<MovedMessage> messages,
        List<Ids> ids,
        List<List<Fingerprint>> retiredIds,
        List<List<Fingerprint>> dormantTopics) {
    private static final int MESSAGE = 0, IDS = 1, RETIRED_IDS = 2, DORMANT_TOPICS = 3;

    /** Deduplication ids. */
    record Ids(MovedMessage.DestinationRef destination, List<Fingerprint> fingerprints) {}

    static void append(ByteWriter out, MovedMessage message) {
        message.encode(out.putByte(MESSAGE));
    }

    static void append(ByteWriter out, Ids ids) {
        ids.destination.encode(out.putByte(IDS));
        out.putList(ids.fingerprints, Fingerprint::encode);
    }

    static void appendRetired(ByteWriter out, int window, List<Fingerprint> ids) {
        out.putByte(window == RetiredIds.WINDOW ? RETIRED_IDS : DORMANT_TOPICS).putList(ids, Fingerprint::encode);
    }

    static Parcel decode(ByteReader in) {
        Parcel parcel = new Parcel(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        while (in.remaining() > 0) {
            int tag = in.getByte();
            if (tag == MESSAGE) parcel.messages.add(MovedMessage.decode(in));
            else if (tag == RETIRED_IDS) parcel.retiredIds.add(in.getList(Fingerprint::decode));
            else if (tag == DORMANT_TOPICS) parcel.dormantTopics.add(in.getList(Fingerprint::decode));
            else parcel.ids.add(new Ids(MovedMessage.DestinationRef.decode(in), in.getList(Fingerprint::decode)));
        }
        return parcel;
    }
}

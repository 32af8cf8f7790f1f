package org.larchmq.broker.journal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** A deduplication id within its scope, the destination. */
@NullMarked
public record DestinationFingerprint(int destinationId, Fingerprint fingerprint) {
    static void encode(List<DestinationFingerprint> ids, ByteWriter out) {
        out.putInt(ids.size());
        for (DestinationFingerprint id : ids) id.fingerprint.encode(out.putInt(id.destinationId));
    }

    static List<DestinationFingerprint> decode(ByteReader in) {
        List<DestinationFingerprint> ids = new ArrayList<>();
        for (int left = in.getCount(Integer.BYTES + Fingerprint.BYTES); left > 0; left--)
            ids.add(new DestinationFingerprint(in.getInt(), Fingerprint.decode(in)));
        return ids;
    }
}

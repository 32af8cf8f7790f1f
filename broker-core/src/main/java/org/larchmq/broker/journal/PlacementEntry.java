package org.larchmq.broker.journal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** Entries about a shard's own part in a placement change. The change itself is cluster metadata. */
@NullMarked
public sealed interface PlacementEntry extends Entry {
    EntryKind PARTITIONS_RELEASED = new EntryKind(
                    112,
                    "PARTITIONS_RELEASED",
                    "fence 8, count 4, subscriptionIds 4 each: the placement change that was sealed at this version no longer holds"
                            + " them back; without ids, the change is over",
                    PartitionsReleased::decode)
            .since(FeatureLevel.V2);

    List<EntryKind> KINDS = List.of(PARTITIONS_RELEASED);

    /** The previous owners of these queues and durable subscriptions have settled all older messages. */
    record PartitionsReleased(long fence, List<Integer> subscriptionIds) implements PlacementEntry {
        @Override
        public EntryKind kind() {
            return PARTITIONS_RELEASED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putLong(fence).putInt(subscriptionIds.size());
            subscriptionIds.forEach(out::putInt);
        }

        public static PartitionsReleased decode(ByteReader in) {
            long fence = in.getLong();
            List<Integer> ids = new ArrayList<>();
            for (int left = in.getCount(Integer.BYTES); left > 0; left--) ids.add(in.getInt());
            return new PartitionsReleased(fence, ids);
        }
    }
}

package org.larchmq.broker.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.CrossShardId.Part;
import org.larchmq.message.CrossShardId.Participant;

/** A coordinator's entries about cross-shard transactions. Aborts are not logged; the parts use {@link BranchEntry}. */
@NullMarked
public sealed interface CrossShardEntry extends Entry {
    EntryKind CROSS_SHARD_DECIDED = new EntryKind(
                    110,
                    "CROSS_SHARD_DECIDED",
                    "transactionId 8 (of a preceding TRANSACTION_NAMED), UUID 16, count 4, per participant: shard name, part 1 (0 sends, 1 receives)",
                    CrossShardDecided::decode)
            .since(FeatureLevel.V2);
    EntryKind CROSS_SHARD_CONFIRMED = new EntryKind(
                    111,
                    "CROSS_SHARD_CONFIRMED",
                    "shard name, part 1, count 4, UUID 16 each: the participant has committed this part of these transactions",
                    CrossShardConfirmed::decode)
            .since(FeatureLevel.V2);

    List<EntryKind> KINDS = List.of(CROSS_SHARD_DECIDED, CROSS_SHARD_CONFIRMED);

    /** The transaction is committed. The participants include the coordinator's own parts. */
    record CrossShardDecided(long transactionId, UUID uuid, List<Participant> participants) implements CrossShardEntry {
        @Override
        public EntryKind kind() {
            return CROSS_SHARD_DECIDED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putLong(transactionId).putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
            Participant.encodeAll(participants, out);
        }

        static CrossShardDecided decode(ByteReader in) {
            return new CrossShardDecided(in.getLong(), new UUID(in.getLong(), in.getLong()), Participant.decodeAll(in));
        }
    }

    /** A participant has durably committed its part of some transactions. */
    record CrossShardConfirmed(Participant participant, List<UUID> transactions) implements CrossShardEntry {
        @Override
        public EntryKind kind() {
            return CROSS_SHARD_CONFIRMED;
        }

        @Override
        public void encode(ByteWriter out) {
            encodeIds(
                    transactions,
                    out.putShortString(participant.shard())
                            .putByte(participant.part().code()));
        }

        static CrossShardConfirmed decode(ByteReader in) {
            return new CrossShardConfirmed(new Participant(in.getShortString(), Part.decode(in)), decodeIds(in));
        }
    }

    static void encodeIds(List<UUID> ids, ByteWriter out) {
        out.putInt(ids.size());
        for (UUID id : ids) out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    static List<UUID> decodeIds(ByteReader in) {
        List<UUID> ids = new ArrayList<>();
        for (int left = in.getCount(16); left > 0; left--) ids.add(new UUID(in.getLong(), in.getLong()));
        return ids;
    }
}

package org.larchmq.broker.journal;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.ScheduleEntry.DelayCancelled.Cancelled;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** Entries that move stored messages between shards. */
@NullMarked
public sealed interface MoveEntry extends Entry {
    EntryKind BATCH_REMOVED = new EntryKind(
                    114,
                    "BATCH_REMOVED",
                    "moveId 8; parts 4, per part: subscriptionId 4, priority 1, ranges; delayed messages as in DELAY_CANCELLED; held 4,"
                            + " subscriptionIds 4 each; pinnedFrom 8; parcels 4, per parcel: shard name, size 4, bytes. These messages leave their"
                            + " queues, and are kept in the parcels until BATCH_DELIVERED",
                    BatchRemoved::decode)
            .since(FeatureLevel.V3);
    EntryKind BATCH_DELIVERED =
            new EntryKind(115, "BATCH_DELIVERED", "nothing", in -> new BatchDelivered()).since(FeatureLevel.V3);
    EntryKind MESSAGE_ARRIVING = new EntryKind(
                    116,
                    "MESSAGE_ARRIVING",
                    "source name, batchId 8, index 4, destinationId 4, queueOffset 8 (-2 delayed), producerId 8, sequence 8, retained 1;"
                            + " recipients 4, per recipient: subscriptionId 4, attempts 4, redelivered 1, readyAt 8. It counts only if the next entry stores"
                            + " this message, which is then settled for all other subscriptions",
                    MessageArriving::decode)
            .since(FeatureLevel.V3);
    EntryKind IDS_MERGED = new EntryKind(
                    117,
                    "IDS_MERGED",
                    "destinationId 4, ids 4, fingerprint 16 each: another shard's deduplication ids join the window",
                    in -> new IdsMerged(in.getInt(), in.getList(Fingerprint::decode)))
            .since(FeatureLevel.V3);
    EntryKind RANGE_EXTENDED = new EntryKind(
                    119,
                    "RANGE_EXTENDED",
                    "destinationId 4, since 8: the retained range starts earlier, because an older partition's messages arrive",
                    in -> new RangeExtended(in.getInt(), in.getLong()))
            .since(FeatureLevel.V3);
    List<EntryKind> KINDS = List.of(BATCH_REMOVED, BATCH_DELIVERED, MESSAGE_ARRIVING, IDS_MERGED, RANGE_EXTENDED);

    /** The part of a batch that goes to one shard. Its buffer wraps a whole array. */
    record EncodedParcel(String shard, ByteBuffer bytes) {
        public void encode(ByteWriter out) {
            out.putShortString(shard).putInt(bytes.limit()).putBytes(bytes.array());
        }

        public static EncodedParcel decode(ByteReader in) {
            return new EncodedParcel(in.getShortString(), ByteBuffer.wrap(in.getBytes(in.getSize())));
        }
    }

    /**
     * Messages leave this shard.
     *
     * @param held the subscriptions that must deliver nothing here until the switch, because their older messages have left
     * @param pinnedFrom where the body of a large message starts in the log; {@link Long#MAX_VALUE} without one
     */
    record BatchRemoved(
            long moveId,
            AckList settled,
            List<Cancelled> delayed,
            List<Integer> held,
            long pinnedFrom,
            List<EncodedParcel> parcels)
            implements MoveEntry {
        @Override
        public EntryKind kind() {
            return BATCH_REMOVED;
        }

        @Override
        public void encode(ByteWriter out) {
            settled.encode(out.putLong(moveId));
            new ScheduleEntry.DelayCancelled(delayed).encode(out);
            out.putList(held, (id, to) -> to.putInt(id));
            out.putLong(pinnedFrom).putList(parcels, EncodedParcel::encode);
        }

        static BatchRemoved decode(ByteReader in) {
            return new BatchRemoved(
                    in.getLong(),
                    AckList.decode(in),
                    ScheduleEntry.DelayCancelled.decode(in).messages(),
                    in.getList(ByteReader::getInt),
                    in.getLong(),
                    in.getList(EncodedParcel::decode));
        }
    }

    /** All parcels of the last batch are stored on their shards. */
    record BatchDelivered() implements MoveEntry {
        @Override
        public EntryKind kind() {
            return BATCH_DELIVERED;
        }

        @Override
        public void encode(ByteWriter out) {}
    }

    /** Names a message of a parcel. A source's batch ids ascend. */
    record ParcelIndex(String source, long batchId, int index) {
        public void encode(ByteWriter out) {
            out.putShortString(source).putLong(batchId).putInt(index);
        }

        public static ParcelIndex decode(ByteReader in) {
            return new ParcelIndex(in.getShortString(), in.getLong(), in.getInt());
        }
    }

    /** A subscription in which an arriving message is pending. */
    record Recipient(int subscriptionId, int attempts, boolean isRedelivered, long readyAtMillis) {}

    /** Takes effect together with the message in the next entry, so that a crash between the two changes nothing. */
    record MessageArriving(
            ParcelIndex from,
            int destinationId,
            long queueOffset,
            long producerId,
            long sequence,
            boolean isRetained,
            List<Recipient> recipients)
            implements MoveEntry {
        @Override
        public EntryKind kind() {
            return MESSAGE_ARRIVING;
        }

        @Override
        public void encode(ByteWriter out) {
            from.encode(out);
            out.putInt(destinationId).putLong(queueOffset).putLong(producerId).putLong(sequence);
            out.putByte(isRetained ? 1 : 0).putInt(recipients.size());
            for (Recipient each : recipients)
                out.putInt(each.subscriptionId)
                        .putInt(each.attempts)
                        .putByte(each.isRedelivered ? 1 : 0)
                        .putLong(each.readyAtMillis);
        }

        public static MessageArriving decode(ByteReader in) {
            return new MessageArriving(
                    ParcelIndex.decode(in),
                    in.getInt(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getByte() != 0,
                    in.getList(
                            each -> new Recipient(each.getInt(), each.getInt(), each.getByte() != 0, each.getLong())));
        }
    }

    /** Deduplication ids arrive that the destination's window lacks. */
    record IdsMerged(int destinationId, List<Fingerprint> ids) implements MoveEntry {
        @Override
        public EntryKind kind() {
            return IDS_MERGED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putList(ids, Fingerprint::encode);
        }
    }

    /** A destination takes over the earlier start of another partition's retained range. */
    record RangeExtended(int destinationId, long sinceMillis) implements MoveEntry {
        @Override
        public EntryKind kind() {
            return RANGE_EXTENDED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putLong(sinceMillis);
        }
    }
}

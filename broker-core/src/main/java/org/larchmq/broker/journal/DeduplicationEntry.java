package org.larchmq.broker.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/** Entries that maintain the deduplication windows. An id enters its window with the entry that stores or commits its message. */
@NullMarked
public sealed interface DeduplicationEntry extends Entry {
    EntryKind WINDOW_TRIMMED = new EntryKind(
                    81,
                    "WINDOW_TRIMMED",
                    "destinationId 4 (0 all), keep 4: a deduplication window keeps only its newest ids",
                    in -> new WindowTrimmed(in.getInt(), in.getInt()))
            .since(FeatureLevel.V2);
    EntryKind WINDOW_COPIED = new EntryKind(
                    82,
                    "WINDOW_COPIED",
                    "destinationId 4, first 8, next 8 (numbers of the window's oldest and next id), from 8, size 4, then the fingerprints"
                            + " of one block from that number on, 16 each",
                    WindowCopied::decode)
            .since(FeatureLevel.V2);
    EntryKind DUPLICATES_DROPPED = new EntryKind(
                    83,
                    "DUPLICATES_DROPPED",
                    "transactionId 8, messages 4, per staged message that the commit leaves out: physicalOffset 8",
                    DuplicatesDropped::decode)
            .since(FeatureLevel.V2);
    EntryKind IDS_RETIRED = new EntryKind(
                    124,
                    "IDS_RETIRED",
                    "ids 4, fingerprints 16 each: ids of an unused topic, combined with its name, enter the window 2147483647",
                    IdsRetired::decode)
            .since(FeatureLevel.V3);
    EntryKind ID_ERASED = new EntryKind(
                    126,
                    "ID_ERASED",
                    "destinationId 4, number 8: the fingerprint with this number in a window becomes zeros",
                    in -> new IdErased(in.getInt(), in.getLong()))
            .since(FeatureLevel.V4);

    List<EntryKind> KINDS = List.of(WINDOW_TRIMMED, WINDOW_COPIED, DUPLICATES_DROPPED, IDS_RETIRED, ID_ERASED);

    /** The destination id of a dropped duplicate. No destination has it, so the message is published nowhere. */
    int NOWHERE = 0;

    /** Evicts the oldest ids. The leader logs it, so that replicas need not have the same settings. */
    record WindowTrimmed(int destinationId, int keep) implements DeduplicationEntry {
        public static final int ALL = 0;

        @Override
        public EntryKind kind() {
            return WINDOW_TRIMMED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putInt(keep);
        }
    }

    /** Keeps ids beyond the deletion of their topic. */
    record IdsRetired(List<Fingerprint> ids) implements DeduplicationEntry {
        @Override
        public EntryKind kind() {
            return IDS_RETIRED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(ids.size());
            ids.forEach(id -> id.encode(out));
        }

        static IdsRetired decode(ByteReader in) {
            List<Fingerprint> ids = new ArrayList<>();
            for (int left = in.getCount(Fingerprint.BYTES); left > 0; left--) ids.add(Fingerprint.decode(in));
            return new IdsRetired(ids);
        }
    }

    /** Takes one fingerprint out of a window. The others keep their numbers. */
    record IdErased(int destinationId, long number) implements DeduplicationEntry {
        @Override
        public EntryKind kind() {
            return ID_ERASED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putLong(number);
        }
    }

    /** Relocates a block of ids to the end of the log. */
    record WindowCopied(int destinationId, long first, long next, long from, ByteBuffer fingerprints)
            implements DeduplicationEntry {
        /** The size of the entry without its fingerprints, header included. */
        public static final int OVERHEAD_BYTES = 72;

        @Override
        public EntryKind kind() {
            return WINDOW_COPIED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(destinationId).putLong(first).putLong(next).putLong(from);
            out.putInt(fingerprints.capacity()).putBytes(fingerprints.array());
        }

        static WindowCopied decode(ByteReader in) {
            return new WindowCopied(
                    in.getInt(), in.getLong(), in.getLong(), in.getLong(), ByteBuffer.wrap(in.getBytes(in.getSize())));
        }
    }

    /** The leader's verdict before a commit. A replica that is catching up has incomplete windows and cannot judge. */
    record DuplicatesDropped(long transactionId, List<Long> physicalOffsets) implements DeduplicationEntry {
        @Override
        public EntryKind kind() {
            return DUPLICATES_DROPPED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putLong(transactionId).putInt(physicalOffsets.size());
            physicalOffsets.forEach(out::putLong);
        }

        static DuplicatesDropped decode(ByteReader in) {
            long transactionId = in.getLong();
            List<Long> offsets = new ArrayList<>();
            for (int left = in.getCount(Long.BYTES); left > 0; left--) offsets.add(in.getLong());
            return new DuplicatesDropped(transactionId, offsets);
        }
    }
}

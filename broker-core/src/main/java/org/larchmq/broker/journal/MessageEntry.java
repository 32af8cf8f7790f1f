package org.larchmq.broker.journal;

import java.nio.ByteBuffer;
import java.util.List;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageRef;

/**
 * Entries that carry a message, part of one, or only its id.
 *
 * <p>{@code publisher}: client id of the sender, or a name that its connection has in this process; there when a
 * subscription of the topic leaves out what its own client publishes.
 */
public sealed interface MessageEntry extends Entry {
    /** In place of a queueOffset: the message gets one when its transaction commits. */
    long IN_TRANSACTION = -1;
    /** In place of a queueOffset: the message gets one when its delivery time has come, see {@link ScheduleEntry}. */
    long DELAYED = -2;
    /** Like {@link #IN_TRANSACTION}, for the first message of its transaction. Each later one has 1 less. */
    long FIRST_IN_TRANSACTION = -3;

    EntryKind MESSAGE_STORED = new EntryKind(
            1,
            "MESSAGE_STORED",
            "destinationId 4, flags 1 (1 volatile, 2 publisher), transactionId 8 (0 none), queueOffset 8 (-2 when its"
                    + " delivery time had not come; otherwise in a transaction -3 minus the number of its earlier messages,"
                    + " or -1 if that is not recorded); with flag 2:"
                    + " publisher name (client id of the sender, or a name of its connection that begins with a zero"
                    + " byte; there when a subscription of the topic leaves out what its own client publishes, and in"
                    + " transactions); with flag 64 (feature level 2) its fan-out to wildcard patterns: length 2, topic name, "
                    + FirstOffset.LIST
                    + "; message. With flag 128 (feature level 2) its deduplication id is remembered",
            MessageStored::decode);
    EntryKind LARGE_PART =
            new EntryKind(18, "LARGE_PART", "bytes of the body of a large message, see below", LargePart::decode);
    EntryKind MESSAGE_MOVED = new EntryKind(
            29,
            "MESSAGE_MOVED",
            "as MESSAGE_STORED, or HALF_STORED; in place of transactionId the id of the queue or topic it waits in 8; queueOffset"
                    + " there, or the complement of its former physicalOffset while its delivery time has not come; with"
                    + " flag 8 before the message its detour: length 2, subscriptionId 4 and queueOffset 8 of where it was"
                    + " (-1 in memory), givenUpBy 4 (a subscription), trail (as in DELIVER); with flag 16 it is kept although"
                    + " it expires; with flag 32 right before the message the physicalOffset 8 of the entry that stored it,"
                    + " when it was moved before its delivery time",
            MessageMoved::decode);
    EntryKind STAGED_MOVED = new EntryKind(
            30,
            "STAGED_MOVED",
            "as MESSAGE_STORED, of an open transaction or prepared branch; in place of queueOffset its former"
                    + " physicalOffset",
            StagedMoved::decode);
    EntryKind MESSAGE_UNWANTED = new EntryKind(
            32,
            "MESSAGE_UNWANTED",
            "producerId 8, sequence 8: no subscription of its topic wanted this message, which counts as stored",
            MessageUnwanted::decode);

    List<EntryKind> KINDS = List.of(MESSAGE_STORED, LARGE_PART, MESSAGE_MOVED, STAGED_MOVED, MESSAGE_UNWANTED);

    /**
     * A message was stored: for its destination at once, or when its transaction commits.
     *
     * <p>No record, since there is one for each message: whoever stores many uses one again and again. What it says holds
     * until {@link #set} is called again, which {@link Journal#append} and {@link Replay} permit when they return.
     */
    final class MessageStored implements MessageEntry {
        private int destinationId;
        private long transactionId;
        private long queueOffset;
        private boolean isVolatile;
        private String publisher;
        private FanOut fanOut;
        private boolean isDeduplicated;
        private boolean isCopy;
        private Fingerprint fingerprint;
        private MessageRef message;

        /**
         * Says what is stored.
         *
         * @param transactionId 0 for none
         * @param queueOffset   its place in the queue, so that a damaged entry before it moves nothing; {@link
         *                      #FIRST_IN_TRANSACTION} or less, {@link #IN_TRANSACTION}, or {@link #DELAYED} when its delivery
         *                      time had not come, transaction or not
         * @param isVolatile    a non-persistent message that did not fit in memory: lost by an unclean stop
         * @param publisher     null when no subscription asks who published
         */
        public MessageStored set(
                int destinationId,
                long transactionId,
                long queueOffset,
                boolean isVolatile,
                String publisher,
                MessageRef message) {
            this.destinationId = destinationId;
            this.transactionId = transactionId;
            this.queueOffset = queueOffset;
            this.isVolatile = isVolatile;
            this.publisher = publisher;
            this.fanOut = null;
            this.isDeduplicated = false;
            this.isCopy = false;
            this.message = message;
            return this;
        }

        /** Adds the fan-out to wildcard patterns, after {@link #set}; null for none. */
        public MessageStored withFanOut(FanOut patterns) {
            fanOut = patterns;
            return this;
        }

        /** Has the message's deduplication id remembered, after {@link #set}; null for none. */
        public MessageStored withFingerprint(Fingerprint id) {
            isDeduplicated = id != null;
            fingerprint = id;
            return this;
        }

        /** Sets {@link StoredPayload#isCopy}, after {@link #set}. It needs feature level 3. */
        public MessageStored asCopy(boolean copy) {
            isCopy = copy;
            return this;
        }

        /** The id to remember; null for none. The log has only a flag, so a decoded entry computes it from the message. */
        public Fingerprint fingerprint(Fingerprint.Hasher hasher) {
            if (!isDeduplicated) return null;
            return fingerprint != null ? fingerprint : hasher.of(message);
        }

        public boolean isCopy() {
            return isCopy;
        }

        public FanOut fanOut() {
            return fanOut;
        }

        public int destinationId() {
            return destinationId;
        }

        /** 0 for none. */
        public long transactionId() {
            return transactionId;
        }

        /** Its place in the queue, or one of the negative values that {@link #set} names. */
        public long queueOffset() {
            return queueOffset;
        }

        /** Whether an unclean stop loses it. */
        public boolean isVolatile() {
            return isVolatile;
        }

        /** Who published it; null when no subscription asks. */
        public String publisher() {
            return publisher;
        }

        @Override
        public MessageRef message() {
            return message;
        }

        @Override
        public EntryKind kind() {
            return MESSAGE_STORED;
        }

        @Override
        public void encode(ByteWriter out) {
            int at = out.size();
            StoredPayload.encode(out, destinationId, isVolatile, publisher, fanOut, transactionId, queueOffset);
            if (isDeduplicated) StoredPayload.markDeduplicated(out, at);
            if (isCopy) StoredPayload.markCopy(out, at);
        }

        static MessageStored decode(ByteReader in) {
            int at = in.position();
            StoredPayload read = StoredPayload.decode(in);
            MessageStored stored = new MessageStored()
                    .set(
                            read.destinationId(),
                            read.transactionId(),
                            read.place(),
                            read.isVolatile(),
                            read.publisher(),
                            read.message())
                    .withFanOut(read.fanOut());
            stored.isDeduplicated = StoredPayload.isDeduplicated(in.buffer(), at);
            return stored.asCopy(StoredPayload.isCopy(in.buffer(), at));
        }
    }

    /**
     * A message that waits was copied to the end of the log, so that the segment it was in can go. Nothing else about it
     * has changed.
     *
     * @param destinationId where it was sent to
     * @param holderId      id of the queue or topic it waits in: where it was sent to, or the dead-letter queue
     * @param place         its queueOffset there; the complement of its former physicalOffset when its delivery time has
     *                      not come
     * @param half          what its half was like: the entry has the same size as before; null when it was no half message
     * @param detour        how it came there; null when it was sent there
     * @param firstOffset   see {@link StoredPayload#firstOffset}
     */
    record MessageMoved(
            int destinationId,
            int holderId,
            long place,
            boolean isVolatile,
            String publisher,
            HalfTerms half,
            Detour detour,
            long firstOffset,
            FanOut fanOut,
            boolean isCopy,
            MessageRef message)
            implements MessageEntry {
        public MessageMoved(
                int destinationId,
                int holderId,
                long place,
                boolean isVolatile,
                String publisher,
                HalfTerms half,
                Detour detour,
                long firstOffset,
                MessageRef message) {
            this(
                    destinationId,
                    holderId,
                    place,
                    isVolatile,
                    publisher,
                    half,
                    detour,
                    firstOffset,
                    null,
                    false,
                    message);
        }

        /**
         * @param isVolatile whether it is lost by an unclean stop, as its row says: a dead letter that was sent as
         *                   non-persistent is not
         * @param stored     payload of the entry that has it until now, from position to limit; a copy of the log's bytes
         */
        public static MessageMoved of(int holderId, long place, boolean isVolatile, ByteBuffer stored) {
            StoredPayload read = StoredPayload.of(stored);
            boolean isFirstMoveWhileDelayed = place < 0 && read.firstOffset() == StoredPayload.NOT_MOVED;
            return new MessageMoved(
                    read.destinationId(),
                    holderId,
                    place,
                    isVolatile,
                    read.publisher(),
                    read.half(),
                    read.detour(),
                    isFirstMoveWhileDelayed ? ~place : read.firstOffset(),
                    read.fanOut(),
                    StoredPayload.isCopy(stored, stored.position()),
                    read.message());
        }

        @Override
        public EntryKind kind() {
            return MESSAGE_MOVED;
        }

        @Override
        public void encode(ByteWriter out) {
            int at = out.size();
            new StoredPayload(
                            destinationId,
                            isVolatile,
                            holderId,
                            place,
                            publisher,
                            fanOut,
                            half,
                            detour,
                            firstOffset,
                            message)
                    .encode(out);
            if (isCopy) StoredPayload.markCopy(out, at);
        }

        static MessageMoved decode(ByteReader in) {
            int at = in.position();
            StoredPayload read = StoredPayload.decode(in);
            return new MessageMoved(
                    read.destinationId(),
                    (int) read.transactionId(),
                    read.place(),
                    read.isVolatile(),
                    read.publisher(),
                    read.half(),
                    read.detour(),
                    read.firstOffset(),
                    read.fanOut(),
                    StoredPayload.isCopy(in.buffer(), at),
                    read.message());
        }
    }

    /**
     * A message of an open transaction or prepared branch was copied to the end of the log, so that the segment it was in
     * can go.
     *
     * @param formerOffset its physicalOffset until now
     */
    record StagedMoved(
            int destinationId,
            long transactionId,
            long formerOffset,
            boolean isVolatile,
            String publisher,
            FanOut fanOut,
            MessageRef message)
            implements MessageEntry {
        public StagedMoved(
                int destinationId,
                long transactionId,
                long formerOffset,
                boolean isVolatile,
                String publisher,
                MessageRef message) {
            this(destinationId, transactionId, formerOffset, isVolatile, publisher, null, message);
        }

        /** @param stored payload of the entry that has it until now, from position to limit; a copy of the log's bytes */
        public static StagedMoved of(long transactionId, long formerOffset, ByteBuffer stored) {
            StoredPayload read = StoredPayload.of(stored);
            return new StagedMoved(
                    read.destinationId(),
                    transactionId,
                    formerOffset,
                    read.isVolatile(),
                    read.publisher(),
                    read.fanOut(),
                    read.message());
        }

        @Override
        public EntryKind kind() {
            return STAGED_MOVED;
        }

        @Override
        public void encode(ByteWriter out) {
            StoredPayload.encode(out, destinationId, isVolatile, publisher, fanOut, transactionId, formerOffset);
        }

        static StagedMoved decode(ByteReader in) {
            StoredPayload read = StoredPayload.decode(in);
            return new StagedMoved(
                    read.destinationId(),
                    read.transactionId(),
                    read.place(),
                    read.isVolatile(),
                    read.publisher(),
                    read.fanOut(),
                    read.message());
        }
    }

    /** Part of the body of a large message, which comes to be when its message is stored: by itself it changes nothing. */
    record LargePart(ByteBuffer bulk, int bulkAt, int bulkBytes) implements MessageEntry {
        @Override
        public EntryKind kind() {
            return LARGE_PART;
        }

        @Override
        public void encode(ByteWriter out) {}

        @Override
        public MessageRef message() {
            return null;
        }

        static LargePart decode(ByteReader in) {
            int at = in.position();
            int bytes = in.remaining();
            in.skip(bytes);
            return new LargePart(in.buffer(), at, bytes);
        }
    }

    /** No subscription of a topic wanted a message. Its id is logged, so that its producer's sequences have no gap (decision 45). */
    record MessageUnwanted(long producerId, long sequence) implements MessageEntry {
        @Override
        public EntryKind kind() {
            return MESSAGE_UNWANTED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putLong(producerId).putLong(sequence);
        }

        @Override
        public MessageRef message() {
            return null;
        }

        static MessageUnwanted decode(ByteReader in) {
            return new MessageUnwanted(in.getLong(), in.getLong());
        }
    }

    /** The message; null for a part or the id of one. */
    MessageRef message();

    @Override
    default ByteBuffer bulk() {
        return message() == null ? null : message().buffer();
    }

    @Override
    default int bulkAt() {
        return message() == null ? 0 : message().at();
    }

    @Override
    default int bulkBytes() {
        return message() == null ? 0 : message().size();
    }
}

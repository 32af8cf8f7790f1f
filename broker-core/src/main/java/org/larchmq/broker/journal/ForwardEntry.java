package org.larchmq.broker.journal;

import java.nio.ByteBuffer;
import java.util.List;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.MessageRef;

/** Entries about messages that leave the place where they wait for another queue: given up, expired, moved, re-driven. */
public sealed interface ForwardEntry extends Entry {
    EntryKind MESSAGE_FORWARDED = new EntryKind(
            52,
            "MESSAGE_FORWARDED",
            "as MESSAGE_MOVED, with flag 8; in place of the holder's id the one subscription of it that the message is for 4"
                    + " (0 all) and the holder's id 4. The message is settled where it was, and takes its place at the holder;"
                    + " from feature level 3, with the place -2, at its delivery time",
            MessageForwarded::decode);

    EntryKind DEAD_LETTERS_PUBLISHED = new EntryKind(
                    118,
                    "DEAD_LETTERS_PUBLISHED",
                    "queueId 4, priority 1, nextRow 8: the earlier dead letters of groups were copied to their topics",
                    DeadLettersPublished::decode)
            .since(FeatureLevel.V3);

    List<EntryKind> KINDS = List.of(MESSAGE_FORWARDED, DEAD_LETTERS_PUBLISHED);

    /** The progress of copying one lane of the dead-letter queue to the dead-letter topics of groups. */
    record DeadLettersPublished(int queueId, int priority, long nextRow) implements ForwardEntry {
        @Override
        public EntryKind kind() {
            return DEAD_LETTERS_PUBLISHED;
        }

        @Override
        public void encode(ByteWriter out) {
            out.putInt(queueId).putByte(priority).putLong(nextRow);
        }

        public static DeadLettersPublished decode(ByteReader in) {
            return new DeadLettersPublished(in.getInt(), in.getByte(), in.getLong());
        }
    }

    /**
     * A message was settled where it waited, and put into another queue or topic.
     *
     * @param destinationId where it was sent to
     * @param holderId      id of the queue or topic that has it from now on
     * @param onlyFor       id of the topic's subscription that it is for; 0 for all
     * @param queueOffset   its place there, or {@link MessageEntry#DELAYED}
     */
    record MessageForwarded(
            int destinationId,
            int holderId,
            int onlyFor,
            long queueOffset,
            Detour detour,
            FanOut fanOut,
            MessageRef message)
            implements ForwardEntry {
        public MessageForwarded(
                int destinationId, int holderId, int onlyFor, long queueOffset, Detour detour, MessageRef message) {
            this(destinationId, holderId, onlyFor, queueOffset, detour, null, message);
        }

        @Override
        public EntryKind kind() {
            return MESSAGE_FORWARDED;
        }

        @Override
        public void encode(ByteWriter out) {
            long holder = (long) onlyFor << Integer.SIZE | holderId;
            new StoredPayload(
                            destinationId,
                            false,
                            holder,
                            queueOffset,
                            null,
                            fanOut,
                            null,
                            detour,
                            StoredPayload.NOT_MOVED,
                            message)
                    .encode(out);
        }

        static MessageForwarded decode(ByteReader in) {
            StoredPayload read = StoredPayload.decode(in);
            return new MessageForwarded(
                    read.destinationId(),
                    (int) read.transactionId(),
                    (int) (read.transactionId() >>> Integer.SIZE),
                    read.place(),
                    read.detour(),
                    read.fanOut(),
                    read.message());
        }

        @Override
        public ByteBuffer bulk() {
            return message.buffer();
        }

        @Override
        public int bulkAt() {
            return message.at();
        }

        @Override
        public int bulkBytes() {
            return message.size();
        }
    }
}

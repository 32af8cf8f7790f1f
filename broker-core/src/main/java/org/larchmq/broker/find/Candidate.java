package org.larchmq.broker.find;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.message.MessageRef;
import org.larchmq.message.OptionalHeaders;

/**
 * A log entry whose message has the key. It may be consumed, rolled back or superseded by a copy.
 *
 * @param destinationId the destination that holds the message, as far as the entry knows
 * @param queueOffset negative if the entry was written before the message had one
 * @param transactionId 0 for none
 */
@NullMarked
record Candidate(
        long physicalOffset,
        int entryBytes,
        int destinationId,
        int priority,
        long queueOffset,
        long transactionId,
        boolean isHalf,
        long producerId,
        long sequence,
        @Nullable String foreignId) {
    static Candidate of(long physicalOffset, int entryBytes, byte type, ByteBuffer payload) {
        StoredPayload stored = StoredPayload.of(payload);
        MessageRef message = stored.message();
        boolean isCopy = EntryKeys.isCopy(type);
        boolean hasQueueOffset = isCopy || type == MessageEntry.MESSAGE_STORED.number();
        return new Candidate(
                physicalOffset,
                entryBytes,
                isCopy ? (int) stored.transactionId() : stored.destinationId(),
                message.priority(),
                hasQueueOffset ? stored.place() : -1,
                isCopy ? 0 : stored.transactionId(),
                type == HalfEntry.HALF_STORED.number(),
                message.producerId(),
                message.sequence(),
                OptionalHeaders.foreignId(message.buffer(), message.at()));
    }
}

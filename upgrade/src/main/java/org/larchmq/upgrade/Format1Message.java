package org.larchmq.upgrade;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.ByteReader;
import org.larchmq.message.MessageLayout;

/**
 * The payload of MESSAGE_STORED and MESSAGE_MOVED in format 1.
 *
 * <pre>
 * destinationId 4, flags 1 (1 volatile, 2 publisher), transactionId 8, queueOffset 8, publisher name with flag 2, message
 * </pre>
 *
 * @param destinationId where the producer sent it
 * @param transactionId 0 for none; in MESSAGE_MOVED the id of the destination that holds the message
 * @param queueOffset   -1 in a transaction and -2 if delayed; in MESSAGE_MOVED of a delayed message the complement of
 *                      its previous physical offset
 * @param content       the message, whose layout has not changed since
 */
@NullMarked
record Format1Message(
        int destinationId,
        boolean isVolatile,
        long transactionId,
        long queueOffset,
        @Nullable String publisher,
        ByteBuffer content) {
    private static final int FLAG_VOLATILE = 1;
    private static final int FLAG_PUBLISHER = 2;
    private static final long DELAYED = -2;

    static Format1Message decode(ByteBuffer payload) {
        ByteReader in = new ByteReader(payload);
        int destinationId = in.getInt();
        int flags = in.getByte();
        return new Format1Message(
                destinationId,
                (flags & FLAG_VOLATILE) != 0,
                in.getLong(),
                in.getLong(),
                (flags & FLAG_PUBLISHER) == 0 ? null : in.getShortString(),
                payload.slice(in.position(), in.remaining()));
    }

    int priority() {
        return MessageLayout.priority(content, 0);
    }

    boolean isDelayed() {
        return queueOffset == DELAYED;
    }
}

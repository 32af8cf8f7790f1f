package org.larchmq.broker.find;

import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.ForwardEntry;
import org.larchmq.broker.journal.HalfEntry;
import org.larchmq.broker.journal.MessageEntry;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.trace.TraceBatch;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.log.LogIndex;

/** Tells the log index the keys of entries. A trace batch has the keys of the traced messages, hashed differently. */
@NullMarked
final class EntryKeys implements LogIndex.KeyExtractor {
    private final MessageKeys keys = new MessageKeys();

    static int indexHash(long hash, boolean ofTrace) {
        return ofTrace ? ~Long.hashCode(hash) : Long.hashCode(hash);
    }

    /** Whether the entry names the destination that holds its message. */
    static boolean isCopy(byte type) {
        return type == MessageEntry.MESSAGE_MOVED.number() || type == ForwardEntry.MESSAGE_FORWARDED.number();
    }

    private static boolean hasMessage(byte type) {
        return type == MessageEntry.MESSAGE_STORED.number()
                || isCopy(type)
                || type == MessageEntry.STAGED_MOVED.number()
                || type == HalfEntry.HALF_STORED.number();
    }

    @Override
    public void keys(byte type, ByteBuffer payload, IntConsumer hashes) {
        if (!hasMessage(type)) return;
        int at = StoredPayload.messageAt(payload, 0);
        if (TraceBatch.isBatch(payload, at)
                && TraceBatch.forEachHash(payload, at, hash -> hashes.accept(indexHash(hash, true)))) return;
        hashes.accept(indexHash(
                MessageKeys.hashOfId(MessageLayout.producerId(payload, at), MessageLayout.sequence(payload, at)),
                false));
        keys.forEachWithOverflow(
                payload,
                at,
                (buffer, from, length) -> hashes.accept(indexHash(MessageKeys.hash(buffer, from, length), false)));
    }
}

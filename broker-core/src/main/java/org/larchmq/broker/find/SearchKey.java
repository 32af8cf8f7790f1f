package org.larchmq.broker.find;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.message.MessageKeys;
import org.larchmq.message.MessageLayout;

/** The text that is searched for: a message id, a key or a correlation id. A reply's correlation id may be a message id. */
@NullMarked
final class SearchKey {
    private final ByteBuffer text;
    private final long textHash;
    private final ScheduleRequest.@Nullable MessageId id;

    /** @throws IllegalArgumentException if no message can have this key */
    SearchKey(String key) {
        this.text = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
        if (key.isBlank() || text.limit() > MessageKeys.MAX_KEY_BYTES) {
            throw new IllegalArgumentException("a search needs a message id, key or correlation id of 1 to "
                    + MessageKeys.MAX_KEY_BYTES + " bytes");
        }
        this.textHash = MessageKeys.hash(text, 0, text.limit());
        this.id = parseId(key.strip());
    }

    private static ScheduleRequest.@Nullable MessageId parseId(String key) {
        try {
            return ScheduleRequest.MessageId.parse(key);
        } catch (IllegalArgumentException notAnId) {
            return null;
        }
    }

    int[] indexHashes(boolean ofTrace) {
        LongStream hashes = id == null
                ? LongStream.of(textHash)
                : LongStream.of(textHash, MessageKeys.hashOfId(id.producerId(), id.sequence()));
        return hashes.mapToInt(hash -> EntryKeys.indexHash(hash, ofTrace)).toArray();
    }

    boolean hasHash(long hash) {
        return hash == textHash || (id != null && hash == MessageKeys.hashOfId(id.producerId(), id.sequence()));
    }

    /** Any thread. */
    boolean matches(ByteBuffer message, int at) {
        if (id != null
                && id.producerId() == MessageLayout.producerId(message, at)
                && id.sequence() == MessageLayout.sequence(message, at)) return true;
        boolean[] found = {false};
        new MessageKeys()
                .forEachWithOverflow(
                        message,
                        at,
                        (buffer, from, length) -> found[0] |= length == text.limit()
                                && buffer.slice(from, length).equals(text));
        return found[0];
    }
}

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

    /** RocketMQ clients show their ids without the prefix that the stored id has. */
    private final ByteBuffer asForeignId;

    private final long foreignIdHash;
    private final ScheduleRequest.@Nullable MessageId id;

    /** @throws IllegalArgumentException if no message can have this key */
    SearchKey(String key) {
        this.text = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
        if (key.isBlank() || text.limit() > MessageKeys.MAX_KEY_BYTES) {
            throw new IllegalArgumentException("a search needs a message id, key or correlation id of 1 to "
                    + MessageKeys.MAX_KEY_BYTES + " bytes");
        }
        this.textHash = MessageKeys.hash(text, 0, text.limit());
        this.asForeignId = ByteBuffer.wrap(("ID:" + key).getBytes(StandardCharsets.UTF_8));
        this.foreignIdHash = MessageKeys.hash(asForeignId, 0, asForeignId.limit());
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
                ? LongStream.of(textHash, foreignIdHash)
                : LongStream.of(textHash, MessageKeys.hashOfId(id.producerId(), id.sequence()));
        return hashes.mapToInt(hash -> EntryKeys.indexHash(hash, ofTrace)).toArray();
    }

    boolean hasHash(long hash) {
        return hash == textHash
                || hash == foreignIdHash
                || (id != null && hash == MessageKeys.hashOfId(id.producerId(), id.sequence()));
    }

    /** Any thread. */
    boolean matches(ByteBuffer message, int at) {
        if (id != null
                && id.producerId() == MessageLayout.producerId(message, at)
                && id.sequence() == MessageLayout.sequence(message, at)) return true;
        boolean[] found = {false};
        new MessageKeys()
                .forEachWithOverflow(
                        message, at, (buffer, from, length) -> found[0] |= isKey(buffer.slice(from, length)));
        return found[0];
    }

    /** Whether the text is the message's id, and not one of its other keys. */
    boolean identifies(Candidate entry) {
        if (id != null && id.producerId() == entry.producerId() && id.sequence() == entry.sequence()) return true;
        String foreignId = entry.foreignId();
        return foreignId != null && StandardCharsets.UTF_8.encode(foreignId).equals(text);
    }

    private boolean isKey(ByteBuffer candidate) {
        return candidate.equals(text) || candidate.equals(asForeignId);
    }
}

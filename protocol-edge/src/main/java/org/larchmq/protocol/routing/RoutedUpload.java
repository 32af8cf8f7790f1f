package org.larchmq.protocol.routing;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.session.Answer;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * The body of a large message, which arrives before its destination and group are known. With one shard it streams there. With
 * several it stays in memory until its owner has answered.
 */
@NullMarked
final class RoutedUpload {
    private final ShardLinks links;
    private final boolean isStreamed;
    private final List<ByteBuffer> parts = new ArrayList<>();
    private Answer.@Nullable Refused failure;
    private long streamedAs;
    private int writtenParts;
    private int writtenBytes;

    RoutedUpload(ShardLinks links) {
        this.links = links;
        this.isStreamed = !links.routes().isSharded();
    }

    void add(int bodyAt, ByteBuffer part) {
        if (isStreamed) {
            links.local().part(bodyAt, part);
            streamedAs = links.local().currentUpload();
        } else if (failure == null) {
            try {
                links.host().reserve(part.limit());
                parts.add(part);
            } catch (ProtocolException e) {
                failure = new Answer.Refused(e.code(), String.valueOf(e.getMessage()));
                release();
            }
        }
    }

    /** Restarts the body for a link. Returns why that is impossible; null if it is not. */
    Answer.@Nullable Refused rewind(ShardLink link) {
        writtenParts = 0;
        writtenBytes = 0;
        if (!isStreamed || (link == links.local() && link.currentUpload() == streamedAs)) return failure;
        return new Answer.Refused(
                ErrorCode.SHARD_UNAVAILABLE,
                "the destination moved to another shard during the transfer; send the message again");
    }

    /** Returns false if the link must become writable first. */
    boolean writeTo(ShardLink link) {
        while (writtenParts < parts.size()) {
            if (!link.takesParts()) return false;
            ByteBuffer part = parts.get(writtenParts++);
            link.part(writtenBytes, part);
            writtenBytes += part.limit();
        }
        return true;
    }

    void release() {
        parts.forEach(part -> links.host().release(part.limit()));
        parts.clear();
    }
}

package org.larchmq.broker.query;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.browse.Browsers;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.journal.MessagePreview;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Schedule.DelayedPlace;
import org.larchmq.message.ByteReader;
import org.larchmq.message.MessageRef;
import org.larchmq.message.ProtocolException;

/** Copies the delayed messages of one destination, earliest first. Confined to the shard's event loop. */
@NullMarked
public final class DelayedListing {
    private static final int SCAN_MESSAGES = 256;
    private static final int SLICE_BYTES = 256 << 10;

    private final Foundation shard;
    private final Browsers browsers;

    public DelayedListing(Foundation shard, Browsers browsers) {
        this.shard = shard;
        this.browsers = browsers;
    }

    /** Returns the next messages, whole unless they are large. A page may be empty although others follow. */
    public Page<StoredView> page(boolean isTopic, String name, MessageFilter filter, String after, int limit) {
        Destination destination = Listings.findLiteral(shard.state(), isTopic, name);
        Selector selector = SelectedMessages.parse(browsers, filter.selector());
        List<StoredView> found = new ArrayList<>();
        if (destination.delayedMessages() == 0) return Page.of(found);
        DelayedPlace from = after.isEmpty() ? DelayedPlace.atTime(Long.MIN_VALUE) : DelayedPlace.parse(after);
        String next = "";
        long readBytes = 0;
        for (DelayedPlace place : shard.state().schedule().after(from, SCAN_MESSAGES)) {
            if (found.size() >= limit || readBytes >= SLICE_BYTES) break;
            next = place.text();
            if (place.destinationId() != destination.id() || !filter.time().contains(place.dueMillis())) continue;
            readBytes += place.entryBytes();
            StoredPayload stored = read(place);
            MessageRef message = stored.message();
            if (matches(selector, message)) {
                found.add(new StoredView(
                        "",
                        0,
                        false,
                        MessagePreview.copy(message, Integer.MAX_VALUE),
                        MessagePreview.bodyBytes(message),
                        Optional.ofNullable(stored.trail())));
            }
        }
        shard.cycle().schedule(); // renews the selector budget
        return new Page<>(found, next, Optional.empty());
    }

    /** Copies a part of a body; only a large one has several. Returns empty if the destination has no such delayed message or part. */
    public Optional<byte[]> bodyPart(boolean isTopic, String name, MessageId id, int part) {
        Destination wanted = Listings.findLiteral(shard.state(), isTopic, name);
        DelayedPlace place = null;
        for (DelayedPlace each : shard.state().schedule().findWithRetries(id.producerId(), id.sequence())) {
            Destination holder = shard.state().destination(each.destinationId());
            // the retries of one message by several groups have the same body
            if (holder == wanted || (holder.isRetryTopic() && wanted.isRetryTopic())) place = each;
        }
        if (place == null) return Optional.empty();
        MessageRef message = read(place).message();
        if (!message.isLarge()) {
            if (part > 0) return Optional.empty();
            byte[] whole = new byte[MessagePreview.bodyBytes(message)];
            message.buffer().get(message.at() + message.size() - whole.length, whole);
            return Optional.of(whole);
        }
        if (part >= LargeBody.parts(message.buffer(), message.at())) return Optional.empty();
        ByteBuffer body = shard.log()
                .read(
                        LargeBody.physicalOffset(message.buffer(), message.at(), part),
                        LargeBody.entryBytes(message.buffer(), message.at(), part));
        return Optional.of(new ByteReader(body).getBytes(body.remaining()));
    }

    private StoredPayload read(DelayedPlace place) {
        return StoredPayload.of(shard.log().read(place.physicalOffset(), place.entryBytes()));
    }

    private static boolean matches(@Nullable Selector selector, MessageRef message) {
        try {
            return selector == null || selector.matches(message.buffer(), message.at(), 1);
        } catch (ProtocolException malformedProperties) {
            return false;
        }
    }
}

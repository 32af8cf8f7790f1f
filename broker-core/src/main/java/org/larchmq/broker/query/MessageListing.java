package org.larchmq.broker.query;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Browser;
import org.larchmq.broker.delivery.Dispatcher;
import org.larchmq.broker.journal.LargeBody;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

/** Copies messages out of a queue in the order of delivery, and takes nothing. Each call is one slice. Shard thread only. */
public final class MessageListing {
    /** In place of a position: before the first message. */
    public static final String FIRST = "begin";
    /** In place of a position: so far before the end that one page is left. */
    public static final String LAST = "last";

    private static final int SLICE_BYTES = 256 << 10;

    private final Foundation shard;
    private final Dispatcher dispatcher;

    /**
     * What to look for.
     *
     * @param sinceMillis passes over messages sent before this time, supposing that they were sent in order; 0 for none
     * @param bodyBytes   how much of each body to copy
     */
    public record Search(String queue, MessageFilter filter, long sinceMillis, int bodyBytes) {}

    public MessageListing(Foundation shard, Dispatcher dispatcher) {
        this.shard = shard;
        this.dispatcher = dispatcher;
    }

    /**
     * Returns the next messages. A page may be short or empty although others follow.
     *
     * @param from {@link #FIRST}, {@link #LAST}, the end of the page before, or the place of one message
     */
    public Page<StoredView> page(Search search, String from, int limit) {
        List<StoredView> found = new ArrayList<>();
        SelectedMessages messages = new SelectedMessages(
                shard.state(),
                dispatcher,
                search.queue,
                from.equals(LAST) ? FIRST : from,
                search.filter,
                (place, deliveries, message, trail) ->
                        found.add(copy(place, deliveries, message, trail, search.bodyBytes)));
        List<Stretch> stretches =
                Stretch.of(Listings.find(shard.state(), false, search.queue).onlySubscription());
        if (from.equals(LAST)) skipAllBut(limit, stretches, messages);
        if (search.sinceMillis > 0) skipEarlier(search.sinceMillis, stretches, messages);
        boolean more = messages.next(limit, SLICE_BYTES);
        shard.cycle().schedule(); // renews what selectors may cost, also in an idle broker
        return new Page<>(found, more ? messages.positionAndEnd().toString() : "", Optional.empty());
    }

    private static void skipAllBut(int limit, List<Stretch> stretches, SelectedMessages messages) {
        long left = limit;
        for (Stretch each : stretches) {
            long waiting = each.cursor().unsettled(each.end());
            long skipped = Math.max(0, waiting - left);
            messages.skipTo(
                    each.lane().priority(),
                    each.inMemory(),
                    each.firstWhere(offset -> each.cursor().unsettled(offset) >= skipped));
            left -= waiting - skipped;
        }
    }

    private void skipEarlier(long millis, List<Stretch> stretches, SelectedMessages messages) {
        for (Stretch each : stretches) {
            messages.skipTo(
                    each.lane().priority(),
                    each.inMemory(),
                    each.firstWhere(offset -> each.sinceMillis(shard.log(), offset) >= millis));
        }
    }

    /** Of a large message only the head is copied; {@link #bodyPart} reads its body. */
    private StoredView copy(WaitingMessage place, int deliveries, MessageRef message, Trail trail, int mostBodyBytes) {
        int headBytes = MessageLayout.bodyAt(message.buffer(), message.at()) - message.at();
        int bodyBytes =
                message.isLarge() ? LargeBody.bodyBytes(message.buffer(), message.at()) : message.size() - headBytes;
        byte[] encoded = new byte[headBytes + (message.isLarge() ? 0 : Math.min(bodyBytes, mostBodyBytes))];
        message.buffer().get(message.at(), encoded);
        boolean free =
                dispatcher.isAvailable(place.subscription(), place.priority(), place.queueOffset(), place.inMemory());
        return new StoredView(
                Browser.Position.of(place),
                deliveries,
                !free,
                ByteBuffer.wrap(encoded),
                bodyBytes,
                Optional.ofNullable(trail));
    }

    /**
     * Copies one part of a body; a body that is not large has one. The log is not kept for the reader.
     *
     * @return empty when the message has left the queue, or has no such part
     */
    public Optional<byte[]> bodyPart(String queue, String place, int part) {
        List<byte[]> found = new ArrayList<>(1);
        SelectedMessages.Visitor reader = (where, deliveries, message, trail) -> {
            ByteBuffer buffer = message.buffer();
            int at = message.at();
            if (part >= (message.isLarge() ? LargeBody.parts(buffer, at) : 1)) return;
            int bodyAt = MessageLayout.bodyAt(buffer, at);
            ByteBuffer body = message.isLarge()
                    ? shard.log()
                            .read(LargeBody.physicalOffset(buffer, at, part), LargeBody.entryBytes(buffer, at, part))
                    : buffer.slice(bodyAt, at + message.size() - bodyAt);
            byte[] bytes = new byte[body.remaining()];
            body.get(body.position(), bytes);
            found.add(bytes);
        };
        new SelectedMessages(shard.state(), dispatcher, queue, place, MessageFilter.ALL, reader).next(1, 1);
        return found.stream().findFirst();
    }
}

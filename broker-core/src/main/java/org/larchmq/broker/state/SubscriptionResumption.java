package org.larchmq.broker.state;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.journal.DueMessages;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ByteWriter;

/**
 * Lets a non-durable subscription continue after a failover, so that it still gets the delayed messages that were published while it
 * existed (specification 7.9). Nothing is logged: the client keeps a token with the log offset at which it first subscribed and the
 * epoch in which it was last attached.
 *
 * <p>Messages that come due between a takeover and the client's return are held for a grace period. Confined to the shard's
 * event loop.
 */
@NullMarked
public final class SubscriptionResumption {
    public static final long GRACE_MILLIS = 10_000;

    private static final Pattern TOKEN = Pattern.compile("(\\d{1,18})\\.(\\d{1,9})");

    private final Directory directory;
    private final Queues queues;
    private final List<Lane> heldLanes = new ArrayList<>();
    private final Set<SubscriptionTerms> rewoundShared = new HashSet<>();
    private int epoch;
    private long takeoverOffset;
    private boolean inGracePeriod;

    SubscriptionResumption(Directory directory, Queues queues) {
        this.directory = directory;
        this.queues = queues;
    }

    /** @param holdsDueMessages whether to begin a grace period, which lasts until {@link #endGracePeriod} */
    public void takeOver(int newEpoch, long logEndOffset, boolean holdsDueMessages) {
        epoch = newEpoch;
        takeoverOffset = logEndOffset;
        inGracePeriod = holdsDueMessages;
    }

    /** Must be called before the messages get their consume queue entries. */
    public void hold(DueMessages due) {
        if (!inGracePeriod) return;
        for (DueMessages.Due message : due.messages()) {
            Destination topic = directory.find(message.destinationId());
            if (topic == null || !topic.isTopic()) continue;
            Lane lane = queues.lane(topic, message.priority());
            if (lane.heldFrom() != Lane.NOT_HELD) continue;
            lane.holdFrom(message.queueOffset());
            heldLanes.add(lane);
        }
    }

    public void endGracePeriod() {
        inGracePeriod = false;
        for (Lane lane : heldLanes) {
            lane.holdFrom(Lane.NOT_HELD);
            if (!lane.destination().isGone()) queues.release(lane);
        }
        heldLanes.clear();
        rewoundShared.clear();
    }

    public String token(Subscription subscription) {
        return subscription.beganAt() + "." + epoch;
    }

    /**
     * Makes a subscription as old as the one that a token stands for. An empty or unknown token changes nothing.
     *
     * @param isNew whether the subscription was just created, and delivery has not seen its cursors yet
     */
    public void resume(Subscription subscription, String token, boolean isNew) {
        Matcher fields = TOKEN.matcher(token);
        if (subscription.isDurable() || !fields.matches()) return;
        subscription.backdateTo(Long.parseLong(fields.group(1)));
        if (Integer.parseInt(fields.group(2)) >= epoch) return; // it may have received the held messages already
        subscription.backdateTo(takeoverOffset); // the previous leader's uncommitted entries may be gone
        if (!isNew || !inGracePeriod) return;
        if (subscription.terms().shared() && !rewoundShared.add(subscription.terms())) return;
        for (int priority = 0; priority < Destination.PRIORITIES; priority++) {
            Lane lane = subscription.destination().lane(priority);
            if (lane != null && lane.heldFrom() != Lane.NOT_HELD)
                subscription.restore(priority, new Cursor(lane.heldFrom()));
        }
    }

    /** Starts a new subscription at the position of another one. Delivery must not have seen its cursors yet. */
    public void copyCursors(Subscription from, Subscription to) {
        for (Lane lane : from.destination().lanes()) {
            ByteWriter encoded = new ByteWriter(64);
            from.logged(lane.priority()).encode(encoded);
            to.restore(lane.priority(), Cursor.decode(new ByteReader(encoded.toByteBuffer())));
        }
    }
}

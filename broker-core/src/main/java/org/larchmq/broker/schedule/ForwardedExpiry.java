package org.larchmq.broker.schedule;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.CopySteps;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.journal.Detour;
import org.larchmq.broker.journal.StoredPayload;
import org.larchmq.broker.policy.DestinationPolicy;
import org.larchmq.broker.redelivery.ExpiredMessages;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.settings.DestinationSettings;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Traffic;
import org.larchmq.broker.trace.Tracer;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.RelayedDeadLetter;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.EntryTime;
import org.larchmq.store.queue.Row;

/**
 * Applies a queue's default time to live to the messages that the broker put there: dead letters, and moved, copied or redriven
 * messages without an effective JMSExpiration. It goes by their arrival time and leaves their headers unchanged, so a new setting
 * also bounds the dead letters that are already there. Confined to the shard's event loop.
 */
@NullMarked
public final class ForwardedExpiry {
    private static final long INTERVAL_MILLIS = 10_000;
    private static final int MESSAGES_PER_STEP = 256;
    private static final int BYTES_PER_STEP = 256 << 10;

    private final Foundation shard;
    private final DestinationPolicy policy;
    private final Feeds feeds;
    private final Tracer tracer;
    private final ExpiredMessages expired;
    private final CopySteps steps;
    private final Row row = new Row();

    /** Below this offset, a lane has only messages to which the sweep does not apply. */
    private final Map<Lane, Long> resumeAt = new WeakHashMap<>();

    private final Deque<LaneScan> scans = new ArrayDeque<>();
    private Iterator<Destination> destinations = Collections.emptyIterator();
    private boolean active;
    private int messagesLeft;
    private int bytesLeft;

    private enum Verdict {
        TOO_YOUNG,
        RECENTLY_DUE,
        EXEMPT,
        EXPIRED,
        UNREADABLE
    }

    public ForwardedExpiry(
            Foundation shard, DestinationPolicy policy, Feeds feeds, Tracer tracer, ExpiredMessages expired) {
        this.shard = shard;
        this.policy = policy;
        this.feeds = feeds;
        this.tracer = tracer;
        this.expired = expired;
        this.steps = new CopySteps(shard.loop(), shard.log(), shard.cycle());
    }

    /** Schedules the next sweep if any destination has a default time to live. */
    public void schedule() {
        if (active || !policy.isSet(DestinationSettings.TIME_TO_LIVE)) return;
        active = true;
        shard.cycle().runLater(INTERVAL_MILLIS, () -> {
            destinations = shard.state().inventory().iterator();
            steps.execute(this::step);
        });
    }

    private void step() {
        try {
            if (sweepSome()) {
                steps.execute(this::step);
                return;
            }
        } catch (StoreException e) {
            if (!e.error().isPassing()) shard.cycle().fail(e); // otherwise the next sweep tries again
        } catch (RuntimeException e) {
            shard.cycle().fail(e);
        }
        scans.clear();
        active = false;
        schedule();
    }

    /** Returns whether there is more to sweep. */
    private boolean sweepSome() {
        bytesLeft = BYTES_PER_STEP;
        for (messagesLeft = MESSAGES_PER_STEP; hasBudget(); messagesLeft--) {
            if (!scans.isEmpty()) {
                if (scans.element().advance()) scans.remove();
            } else if (destinations.hasNext()) {
                Destination next = destinations.next();
                if (next.isTopic() || policy.timeToLiveMillis(next) == DestinationSettings.NO_LIMIT) continue;
                next.lanes().forEach(lane -> scans.add(new LaneScan(lane)));
            } else {
                return false;
            }
        }
        return true;
    }

    private boolean hasBudget() {
        return messagesLeft > 0 && bytesLeft > 0;
    }

    /** One pass over a lane, up to the first message that is too young. */
    private final class LaneScan {
        private final Lane lane;
        private final Destination queue;
        private long offset;
        private long firstPostponed = Long.MAX_VALUE;
        private int discarded;

        LaneScan(Lane lane) {
            this.lane = lane;
            this.queue = lane.destination();
            this.offset = resumeAt.getOrDefault(lane, 0L);
        }

        /** Returns whether the pass has ended. */
        boolean advance() {
            if (queue.isGone()) return true;
            long cutoffMillis = shard.clock().currentTimeMillis() - policy.timeToLiveMillis(queue);
            Settling settling = feeds.newSettling();
            discarded = 0;
            boolean ended = false;
            while (!ended && hasBudget()) {
                offset = lane.nextWaiting(offset);
                Verdict verdict = offset < lane.visibleEnd() ? judge(cutoffMillis) : Verdict.TOO_YOUNG;
                boolean postponed = verdict == Verdict.UNREADABLE
                        || verdict == Verdict.RECENTLY_DUE
                        || (verdict == Verdict.EXPIRED && !expire(settling));
                if (postponed) firstPostponed = Math.min(firstPostponed, offset);
                if (verdict == Verdict.TOO_YOUNG) ended = true;
                else offset++;
            }
            settling.write();
            queue.count(Traffic.Event.EXPIRED, discarded);
            resumeAt.put(lane, Math.min(firstPostponed, offset));
            return ended;
        }

        private Verdict judge(long cutoffMillis) {
            lane.logged().read(offset, row);
            messagesLeft--;
            bytesLeft -= row.sizeBytes();
            ByteBuffer payload;
            try {
                payload = shard.log().read(row.physicalOffset(), row.sizeBytes());
            } catch (StoreException e) {
                if (e.error() != StoreError.DAMAGED_ENTRY) throw e;
                return Verdict.UNREADABLE;
            }
            int at = payload.position();
            if (EntryTime.millis(payload, at) > cutoffMillis) return Verdict.TOO_YOUNG;
            Detour detour = StoredPayload.detour(payload, at);
            // a bridged dead letter is exempt until it is redriven, also after a move
            if (detour != null && RelayedDeadLetter.isSourceOf(detour.trail())) return Verdict.EXEMPT;
            if (StoredPayload.outlivesExpiration(payload, at, queue.id())) return Verdict.EXPIRED;
            int messageAt = StoredPayload.messageAt(payload, at);
            boolean hasExpiration = MessageLayout.expirationMillis(payload, messageAt) != 0;
            if (hasExpiration || detour == null) return Verdict.EXEMPT;
            // a delayed message arrives when it is due
            return MessageLayout.deliveryTimeMillis(payload, messageAt) > cutoffMillis
                    ? Verdict.RECENTLY_DUE
                    : Verdict.EXPIRED;
        }

        /** Returns false if a consumer holds the message, or the expiry queue has no space for it. */
        private boolean expire(Settling settling) {
            if (lane.isRetained(offset)) {
                expired.retainedRange().exclude(lane, offset);
                settling.settle(new WaitingMessage(queue.retention().subscription(), lane.priority(), offset, false));
            }
            if (!lane.isPending(offset)) return true;
            if (!feeds.isAvailable(queue.onlySubscription(), lane.priority(), offset, false)) return false;
            var message = new WaitingMessage(queue.onlySubscription(), lane.priority(), offset, false);
            if (expired.isKept(message)) return expired.keep(message);
            tracer.record(TraceEvent.Type.EXPIRED, message, "expiry.timeToLive");
            settling.settle(message);
            discarded++;
            return true;
        }
    }
}

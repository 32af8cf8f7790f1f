package org.larchmq.protocol.mqtt.flow;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.protocol.mqtt.session.SessionFilter;

/**
 * Keeps the subscriptions of merged filters in step. A message is held until each other subscription that matches it has reached the
 * same message or has run empty, so that it overtakes nothing in any of them. Subscriptions with different backlogs end up waiting for
 * each other, and the oldest of their messages then goes first. This class only delays messages; {@link Overlaps} removes the copies.
 */
@NullMarked
final class OverlapOrder {
    /** A busy subscription may never run empty. It has caught up once it delivers what was published so long after the wait began. */
    private static final long CAUGHT_UP_MILLIS = 5_000;

    /** The progress of one filter's subscription. */
    private static final class Lane {
        final long rank;
        final Set<Held> waiters = new LinkedHashSet<>(0);
        long lastPublishedMillis;

        @Nullable
        Subscription subscription;

        @Nullable
        Held held;

        Lane(long rank) {
            this.rank = rank;
        }
    }

    private static final class Held {
        final Lane lane;
        final Offer offer;
        final long tick;
        final long sinceMillis;
        final List<Lane> awaited = new ArrayList<>();

        Held(Lane lane, Offer offer, long tick, long sinceMillis) {
            this.lane = lane;
            this.offer = offer;
            this.tick = tick;
            this.sinceMillis = sinceMillis;
        }

        boolean isCopyOf(Held other) {
            return offer.key().through(other.offer.key().filter()).equals(other.offer.key());
        }

        /** Timestamps are the last resort, because they are coarse and may come from different clocks. */
        boolean precedes(Held other) {
            boolean isAhead = isQueuedBefore(other);
            return isAhead != other.isQueuedBefore(this)
                            && offer.key().producerId() != other.offer.key().producerId()
                    ? isAhead
                    : offer.stamp().precedes(other.offer.stamp());
        }

        private boolean isQueuedBefore(Held other) {
            return requireNonNull(lane.subscription).hasPrefetched(other.offer.key());
        }
    }

    private final FlowContext context;
    private final Consumer<Subscription> released;
    private final Map<SessionFilter, Lane> lanes = new HashMap<>(0);
    private long ticks;

    /** @param released is told whose message may be sent, and must not call back */
    OverlapOrder(FlowContext context, Consumer<Subscription> released) {
        this.context = context;
        this.released = released;
    }

    void add(Subscription started) {
        laneOf(started.filter()).subscription = started;
    }

    private Lane laneOf(SessionFilter filter) {
        return lanes.computeIfAbsent(filter, absent -> new Lane(++ticks));
    }

    void remove(Subscription closed) {
        ranEmpty(closed, ticks);
        lanes.remove(closed.filter());
    }

    void delivered(Subscription from, Offer offer) {
        Lane lane = lanes.get(from.filter());
        if (lane != null) lane.lastPublishedMillis = offer.publishedMillis();
    }

    void hold(Subscription from, Offer offer) {
        Lane lane = laneOf(from.filter());
        var held = new Held(lane, offer, ++ticks, context.edge().timeMillis());
        lane.held = held;
        for (SessionFilter filter : offer.overlapping()) {
            Lane other = laneOf(filter);
            if (other.waiters.isEmpty() && other.held == null && other.subscription != null)
                context.later(other.subscription::resume);
            held.awaited.add(other);
            other.waiters.add(held);
        }
        advance(held);
    }

    /** Forgets the held message of a subscription. */
    void withdraw(Subscription from) {
        Held held = laneOf(from.filter()).held;
        if (held != null) forget(held);
    }

    /** If so, the subscription must report when it runs empty. */
    boolean isAwaited(Subscription subscription) {
        Lane lane = lanes.get(subscription.filter());
        return lane != null && !lane.waiters.isEmpty();
    }

    long tick() {
        return ticks;
    }

    /** @param tick from before the subscription asked for more, since the answer says nothing about later messages */
    void ranEmpty(Subscription subscription, long tick) {
        Lane lane = lanes.get(subscription.filter());
        if (lane == null) return;
        for (Held waiter : List.copyOf(lane.waiters)) {
            if (waiter.tick <= tick) endWait(waiter, lane);
        }
    }

    /** Ends the waits for subscriptions that have caught up without running empty. */
    void recheck() {
        for (Lane lane : lanes.values()) {
            long reachedMillis =
                    Math.min(lane.lastPublishedMillis, context.edge().timeMillis());
            for (Held waiter : List.copyOf(lane.waiters)) {
                if (reachedMillis > waiter.sinceMillis + CAUGHT_UP_MILLIS) endWait(waiter, lane);
            }
            if (lane.held != null) advance(lane.held);
        }
    }

    private void endWait(Held waiter, Lane lane) {
        if (!lane.waiters.remove(waiter)) return;
        waiter.awaited.remove(lane);
        advance(waiter);
    }

    /** Follows the waits from a message. Unless they lead to a subscription that can still move, the oldest message is released. */
    private void advance(Held start) {
        List<Held> stuck = new ArrayList<>(List.of(start));
        for (int i = 0; i < stuck.size(); i++) {
            Held waiter = stuck.get(i);
            for (Lane lane : waiter.awaited) {
                Held next = lane.held;
                if (next == null) return;
                if (!next.isCopyOf(waiter) && !stuck.contains(next)) stuck.add(next);
            }
        }
        // in a tie, the earlier subscription is the one with the backlog
        stuck.sort(Comparator.comparingLong(each -> each.lane.rank));
        Held oldest = stuck.get(0);
        for (Held each : stuck) {
            if (each != oldest && each.precedes(oldest)) oldest = each;
        }
        release(oldest);
    }

    private void release(Held held) {
        forget(held);
        released.accept(requireNonNull(held.lane.subscription));
        for (Lane lane : held.awaited) {
            if (lane.held != null && lane.held.isCopyOf(held)) release(lane.held);
        }
    }

    private static void forget(Held held) {
        held.lane.held = null;
        held.awaited.forEach(lane -> lane.waiters.remove(held));
    }
}

package org.larchmq.broker.backlog;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.delivery.SubscriptionSweep;
import org.larchmq.broker.redelivery.DeadLetters;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.settings.BacklogLimits;
import org.larchmq.broker.state.Subscription;
import org.larchmq.broker.trace.Tracer;

/**
 * One step of dropping the oldest messages of a topic's subscriptions that are over a limit. What consumers hold is never
 * dropped, and is not counted up to the first message that waits: otherwise a large prefetch would cost the newest messages.
 * Shard thread only.
 */
final class Trim {
    private static final int MESSAGES_PER_STEP = 1000;
    /** A message that must be read costs as much as so many that need not. */
    private static final int WORK_OF_A_READ = 16;

    private static final int READ_BYTES_PER_STEP = 1 << 20;

    private final Backlog backlog;
    private final BacklogLimits limits;
    private final Feeds feeds;
    private final Tracer tracer;
    private final DeadLetters deadLetters;
    private final long nowMillis;
    private final Settling settling;
    private final Map<Subscription, Integer> dropped = new LinkedHashMap<>();
    /** The commit of a lagging pull consumer makes dropped messages pending again, and they count only once. */
    private final List<WaitingMessage> ofGroups = new ArrayList<>();

    private int work;
    private int readBytes;

    Trim(Backlog backlog, Feeds feeds, Tracer tracer, DeadLetters deadLetters, long nowMillis) {
        this.backlog = backlog;
        this.limits = backlog.limits();
        this.feeds = feeds;
        this.tracer = tracer;
        this.deadLetters = deadLetters;
        this.nowMillis = nowMillis;
        this.settling = feeds.newSettling();
    }

    /** Returns how many messages each subscription has dropped. @throws org.larchmq.store.io.StoreException when the log has no room */
    Map<Subscription, Integer> run() {
        for (Subscription subscription : backlog.destination().subscriptions()) {
            if (isSpent()) break;
            if (limits.drops(subscription.isBounded())
                    && (!onlyCounts() || subscription.unsettled() > limits.messagesOf(subscription.isBounded())))
                trim(subscription);
        }
        settling.write();
        for (WaitingMessage each : ofGroups) {
            if (each.subscription().isFirstDrop(each.priority(), each.queueOffset())) count(each);
        }
        return dropped;
    }

    /** Whether the step has done as much as one may, so that there may be more to drop. */
    boolean isSpent() {
        return work >= MESSAGES_PER_STEP * WORK_OF_A_READ || readBytes >= READ_BYTES_PER_STEP;
    }

    private boolean onlyCounts() {
        return !limits.hasBytes() && !limits.hasAge();
    }

    private void trim(Subscription subscription) {
        List<LaneMeter> meters = backlog.meters();
        long[] heads = new long[meters.size()];
        SubscriptionSweep sweep = feeds.sweepOf(subscription);
        long[] ends = meters.stream()
                .mapToLong(meter -> Math.min(meter.visibleEnd(), meter.selectedEnd(sweep)))
                .toArray();
        long maxMessages = limits.messagesOf(subscription.isBounded());
        while (!isSpent()) {
            int occupiedLanes = 0;
            int lastOccupied = 0;
            long messages = 0;
            long bytes = 0;
            for (int i = 0; i < heads.length; i++) {
                LaneMeter meter = meters.get(i);
                heads[i] = nextFree(subscription, meter, heads[i]);
                if (heads[i] >= ends[i]) continue;
                occupiedLanes++;
                lastOccupied = i;
                messages += LaneMeter.count(meter.cursor(subscription), heads[i], ends[i]);
                bytes += meter.bytes(subscription, heads[i], ends[i]);
            }
            // the newest message is kept whatever its size
            boolean isFull = messages > maxMessages || (bytes > limits.bytes() && messages > 1);
            if (!isFull && !limits.hasAge()) return;
            work += WORK_OF_A_READ;
            // thousands of absent devices can share a topic, and must not each read its messages
            if (subscription.isBounded() && occupiedLanes == 1 && messages > maxMessages) {
                heads[lastOccupied] =
                        dropUnread(subscription, meters.get(lastOccupied), heads[lastOccupied], messages - maxMessages);
                continue;
            }
            int oldestLane = 0;
            LaneMeter.Facts oldest = null;
            for (int i = 0; i < heads.length; i++) {
                if (heads[i] >= ends[i]) continue;
                LaneMeter.Facts head = meters.get(i).head(subscription, heads[i]);
                if (!isFull && head.ageMillis(nowMillis) <= limits.ageMillis()) continue;
                if (oldest != null && head.order().compareTo(oldest.order()) >= 0) continue;
                oldest = head;
                oldestLane = i;
            }
            if (oldest == null) return;
            drop(meters.get(oldestLane).place(subscription, heads[oldestLane]++));
            readBytes += oldest.readBytes();
        }
    }

    /** Drops consecutive messages from an offset on, and returns the offset after them. */
    private long dropUnread(Subscription subscription, LaneMeter meter, long from, long most) {
        long next = from;
        do {
            drop(meter.place(subscription, next++));
            work += tracer.isOn() ? WORK_OF_A_READ : 1;
        } while (next < from + most && !isSpent() && nextFree(subscription, meter, next) == next);
        return next;
    }

    private void drop(WaitingMessage victim) {
        if (deadLetters.isPostponed(victim) && deadLetters.hasRoomFor(victim)) {
            deadLetters.moveWaiting(victim, "");
            return;
        }
        tracer.record(
                TraceEvent.Type.DROPPED,
                victim,
                victim.subscription().isBounded() ? "the subscription is full" : "limit.whenFull=drop-oldest");
        settling.settle(victim);
        if (victim.subscription().isGroup() && !victim.inMemory()) ofGroups.add(victim);
        else count(victim);
    }

    private void count(WaitingMessage victim) {
        dropped.merge(victim.subscription(), 1, Integer::sum);
    }

    private long nextFree(Subscription subscription, LaneMeter meter, long from) {
        long next = meter.firstDroppableFrom(subscription, from);
        WaitingMessage lane = meter.place(subscription, next);
        while (next < meter.visibleEnd() && !feeds.isAvailable(subscription, lane.priority(), next, lane.inMemory())) {
            next = meter.firstDroppableFrom(subscription, next + 1);
        }
        return next;
    }
}

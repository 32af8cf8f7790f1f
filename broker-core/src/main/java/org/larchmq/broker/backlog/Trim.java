package org.larchmq.broker.backlog;

import java.util.List;
import org.larchmq.broker.deadletter.WaitingMessage;
import org.larchmq.broker.delivery.Dispatcher;
import org.larchmq.broker.delivery.Settling;
import org.larchmq.broker.delivery.SubscriptionSweep;
import org.larchmq.broker.session.TraceEvent;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Subscription;

/**
 * One step of dropping the oldest messages of a topic's subscriptions that are over a limit. What consumers hold is never
 * dropped, and is not counted up to the first message that waits: otherwise a large prefetch would cost the newest messages.
 * Shard thread only.
 */
final class Trim {
    private static final int MESSAGES_PER_STEP = 1000;
    private static final int READ_BYTES_PER_STEP = 1 << 20;

    private final Backlog backlog;
    private final BacklogLimits limits;
    private final Dispatcher dispatcher;
    private final long nowMillis;
    private final Settling settling;
    private int dropped;
    private int readBytes;

    Trim(Backlog backlog, Dispatcher dispatcher, long nowMillis) {
        this.backlog = backlog;
        this.limits = backlog.limits();
        this.dispatcher = dispatcher;
        this.nowMillis = nowMillis;
        this.settling = new Settling(dispatcher);
    }

    /** Returns how many messages were dropped. @throws org.larchmq.store.io.StoreException when the log has no room */
    int run() {
        for (Subscription subscription : backlog.destination().subscriptions()) trim(subscription);
        settling.write();
        return dropped;
    }

    /** Whether the step has done as much as one may, so that there may be more to drop. */
    boolean isSpent() {
        return dropped >= MESSAGES_PER_STEP || readBytes >= READ_BYTES_PER_STEP;
    }

    private void trim(Subscription subscription) {
        List<LaneMeter> meters = backlog.meters();
        long[] heads = new long[meters.size()];
        SubscriptionSweep sweep = dispatcher.sweepOf(subscription);
        long[] ends = meters.stream()
                .mapToLong(meter -> Math.min(meter.visibleEnd(), meter.selectedEnd(sweep)))
                .toArray();
        while (!isSpent()) {
            long messages = 0;
            long bytes = 0;
            for (int i = 0; i < heads.length; i++) {
                LaneMeter meter = meters.get(i);
                heads[i] = nextFree(subscription, meter, heads[i]);
                if (heads[i] >= ends[i]) continue;
                messages += LaneMeter.count(meter.cursor(subscription), heads[i], ends[i]);
                bytes += meter.bytes(subscription, heads[i], ends[i]);
            }
            if (!limits.hasAge() && messages <= limits.messages() && bytes <= limits.bytes()) return;
            int oldestLane = 0;
            LaneMeter.Facts oldest = null;
            for (int i = 0; i < heads.length; i++) {
                if (heads[i] >= ends[i]) continue;
                LaneMeter.Facts head = meters.get(i).head(subscription, heads[i]);
                if (oldest != null && head.ageMillis(nowMillis) <= oldest.ageMillis(nowMillis)) continue;
                oldest = head;
                oldestLane = i;
            }
            if (oldest == null || !isOver(messages, bytes, oldest)) return;
            WaitingMessage victim = meters.get(oldestLane).place(subscription, heads[oldestLane]++);
            dispatcher.trace(TraceEvent.Type.DROPPED, victim, "limit.whenFull=drop-oldest");
            settling.settle(victim);
            dropped++;
            readBytes += oldest.readBytes();
        }
    }

    /** The newest message is kept whatever its size. */
    private boolean isOver(long messages, long bytes, LaneMeter.Facts oldest) {
        return messages > limits.messages()
                || bytes > limits.bytes() && messages > 1
                || oldest.ageMillis(nowMillis) > limits.ageMillis();
    }

    private long nextFree(Subscription subscription, LaneMeter meter, long from) {
        Cursor cursor = meter.cursor(subscription);
        long next = cursor.firstUnsettledFrom(from);
        WaitingMessage lane = meter.place(subscription, next);
        while (next < meter.visibleEnd()
                && !dispatcher.isAvailable(subscription, lane.priority(), next, lane.inMemory())) {
            next = cursor.firstUnsettledFrom(next + 1);
        }
        return next;
    }
}

package org.larchmq.broker.query;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Subscription;

/** Finds the age of the first message that a subscription has not settled, and reads each such message once. Shard thread only. */
public final class Ages {
    private final Foundation shard;
    private final Map<Subscription, Head> known = new WeakHashMap<>();

    /** @param places a hash of where the first messages are */
    private record Head(long places, long sinceMillis) {}

    private record Reader(Subscription subscription, long queueOffset) {}

    public Ages(Foundation shard) {
        this.shard = shard;
    }

    /**
     * Returns the greatest age among the subscriptions. They share their messages, so only the one that is furthest back in each
     * priority, in the log and in memory, is read: at most 20 of them, however many there are.
     */
    long seconds(Destination destination) {
        Map<Integer, Reader> furthestBack = new HashMap<>();
        for (Subscription subscription : destination.subscriptions()) {
            for (Stretch each : Stretch.of(subscription)) {
                furthestBack.merge(
                        2 * each.lane().priority() + (each.inMemory() ? 1 : 0),
                        new Reader(subscription, each.cursor().lowWater()),
                        (one, other) -> one.queueOffset <= other.queueOffset ? one : other);
            }
        }
        return furthestBack.values().stream()
                .mapToLong(reader -> seconds(reader.subscription, true))
                .max()
                .orElse(0);
    }

    /** Returns 0 when nothing waits, and when the age is not known and may not be read. */
    long seconds(Subscription subscription, boolean mayRead) {
        if (subscription.isGone()) return 0;
        List<Stretch> waiting = Stretch.of(subscription);
        if (waiting.isEmpty()) return 0;
        long places = 0;
        for (Stretch each : waiting) {
            places = places * 1_000_003
                    + (each.cursor().lowWater() << 5)
                    + 2L * each.lane().priority()
                    + (each.inMemory() ? 2 : 1);
        }
        Head head = known.get(subscription);
        if (head == null || head.places != places) {
            if (!mayRead) return 0;
            head = new Head(places, earliestMillis(waiting));
            known.put(subscription, head);
        }
        return Math.max(0, shard.clock().currentTimeMillis() - head.sinceMillis) / 1000;
    }

    private long earliestMillis(List<Stretch> waiting) {
        long earliest = shard.clock().currentTimeMillis(); // a message without a timestamp ages from now on
        for (Stretch each : waiting) {
            long since = each.sinceMillis(shard.log(), each.cursor().lowWater());
            if (since > 0) earliest = Math.min(earliest, since);
        }
        return earliest;
    }
}

package org.larchmq.broker.send;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.commit.Foundation;
import org.larchmq.broker.delivery.DeliveryMemory;
import org.larchmq.broker.settings.HeapLimit;
import org.larchmq.broker.state.Destination;

/**
 * The first message of a further priority creates state in every subscription, so a few messages can fill the heap before it is
 * measured again. This adds up their cost in the meantime. Shard thread only.
 */
@NullMarked
final class NewPriorities {
    private static final long MEASURED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Priority(int destination, int priority) {}

    private final Foundation shard;
    private final Set<Priority> recent = new HashSet<>();
    private long recentBytes;
    private long sinceNanos;

    NewPriorities(Foundation shard) {
        this.shard = shard;
    }

    boolean admits(Destination destination, int priority) {
        if (!shard.heap().isEnabled()) return true;
        List<Destination> patterns = shard.state().patterns().matching(destination);
        for (int i = 0; i < patterns.size(); i++) {
            if (!fits(patterns.get(i), priority)) return false;
        }
        return fits(destination, priority);
    }

    private boolean fits(Destination destination, int priority) {
        if (destination.lane(priority) != null || destination.subscriptions().isEmpty()) return true;
        long now = shard.clock().nanoTime();
        if (recent.isEmpty() || now - sinceNanos > MEASURED_AFTER_NANOS) {
            recent.clear();
            recentBytes = 0;
            sinceNanos = now;
        }
        var wanted = new Priority(destination.id(), priority);
        if (recent.contains(wanted)) return true;
        // the first priority is reserved with each subscription
        boolean isFirst = destination.lanes().isEmpty() && recent.add(new Priority(destination.id(), -1));
        long bytes = isFirst ? 0 : (long) destination.subscriptions().size() * DeliveryMemory.PRIORITY_BYTES;
        HeapLimit heap = shard.heap();
        if (!isFirst && heap.liveBytes() + recentBytes + bytes >= heap.thresholdBytes(HeapLimit.Level.FULL))
            return false;
        recent.add(wanted);
        recentBytes += bytes;
        return true;
    }
}

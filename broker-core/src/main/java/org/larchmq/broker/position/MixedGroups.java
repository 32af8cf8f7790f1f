package org.larchmq.broker.position;

import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.delivery.Feeds;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.state.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a consumer group that is read by offset with one filter, while its attached consumers have another. Each kind of member
 * then settles messages that only the other wants. Shard thread only.
 */
@NullMarked
final class MixedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(MixedGroups.class);

    /** A reader counts as a member for longer than a long poll takes. */
    private static final long MEMBERSHIP_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record DifferingRead(String filter, long atNanos) {}

    private final Feeds feeds;
    private final LongSupplier nanoTime;
    private final Map<Subscription, DifferingRead> latest = new WeakHashMap<>();

    MixedGroups(Feeds feeds, LongSupplier nanoTime) {
        this.feeds = feeds;
        this.nanoTime = nanoTime;
    }

    void noteRead(Subscription group, String filter) {
        if (!differs(group, filter)) return;
        DifferingRead previous = latest.put(group, new DifferingRead(filter, nanoTime.getAsLong()));
        if (previous != null && isRecent(previous)) return;
        LOG.warn(
                "LMQ245 The members of the consumer group '{}' have different filters: one that pulls by offset differs"
                        + " from one that acknowledges each message, so messages may be skipped",
                group.terms().name());
    }

    /** Returns the subscription name of such a group. */
    Optional<String> findDifferingFilters() {
        return latest.entrySet().stream()
                .filter(each -> isRecent(each.getValue()) && differs(each.getKey(), each.getValue().filter))
                .map(each -> each.getKey().terms().name())
                .findFirst();
    }

    private boolean isRecent(DifferingRead read) {
        return nanoTime.getAsLong() - read.atNanos < MEMBERSHIP_NANOS;
    }

    private boolean differs(Subscription group, String filter) {
        return feeds.isInUse(group) && !Selector.isSame(filter, group.terms().selector());
    }
}

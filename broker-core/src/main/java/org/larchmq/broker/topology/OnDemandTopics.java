package org.larchmq.broker.topology;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.ShardState;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Keeps the topics that are created on demand from filling {@code limits.maxDestinations}. When they are many, each new one evicts unused
 * ones, by the clock algorithm. Shard thread only.
 */
@NullMarked
final class OnDemandTopics {
    private static final int EVICTING_OWN_PERCENT = 40;
    private static final int EVICTING_TOTAL_PERCENT = 80;
    private static final int REFUSING_TOTAL_PERCENT = 90;
    private static final int VISITS_PER_CREATION = 16;
    private static final int VISITS_BEFORE_REFUSAL = 1024;

    private final ShardState state;
    private final int maxDestinations;
    /** Each topic's {@link Destination#uses} at its last visit, in the order of the visits. */
    private final Map<Destination, Long> uses = new LinkedHashMap<>();

    private Predicate<Destination> eviction = topic -> false;

    OnDemandTopics(ShardState state, int maxDestinations) {
        this.state = state;
        this.maxDestinations = maxDestinations;
        state.destinations().stream().filter(Destination::isOnDemand).forEach(this::add);
    }

    /** @param deleteIfUnused returns whether it has deleted the topic */
    void evictWith(Predicate<Destination> deleteIfUnused) {
        eviction = deleteIfUnused;
    }

    void add(Destination topic) {
        uses.put(topic, topic.uses());
    }

    boolean isEmpty() {
        return uses.isEmpty();
    }

    void forgetDeleted() {
        uses.keySet().removeIf(Destination::isGone);
    }

    /** @throws ProtocolException LIMIT_REACHED if there is no room for another topic */
    void makeRoom() {
        for (int left = Math.min(VISITS_PER_CREATION, uses.size()); left > 0 && isCrowded(); left--) visitNext();
        for (int left = Math.min(VISITS_BEFORE_REFUSAL, uses.size()); left > 0 && isFull(); left--) visitNext();
        if (!isFull()) return;
        throw new ProtocolException(
                ErrorCode.LIMIT_REACHED,
                "there are " + state.destinations().size() + " destinations, and no topic is created on demand beyond "
                        + REFUSING_TOTAL_PERCENT + " % of limits.maxDestinations; unsubscribe from some, or raise it");
    }

    private void visitNext() {
        Destination topic = uses.keySet().iterator().next();
        boolean isIdle = Long.valueOf(topic.uses()).equals(uses.get(topic));
        boolean isGone = topic.isGone() || ((isIdle || isFull()) && eviction.test(topic));
        uses.remove(topic);
        if (!isGone) add(topic);
    }

    private boolean isCrowded() {
        return reaches(uses.size(), EVICTING_OWN_PERCENT)
                || reaches(state.destinations().size(), EVICTING_TOTAL_PERCENT);
    }

    private boolean isFull() {
        return reaches(state.destinations().size(), REFUSING_TOTAL_PERCENT);
    }

    private boolean reaches(int count, int percent) {
        return count * 100L >= (long) maxDestinations * percent;
    }
}

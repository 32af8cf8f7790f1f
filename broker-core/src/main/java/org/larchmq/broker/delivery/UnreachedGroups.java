package org.larchmq.broker.delivery;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.order.Place;
import org.larchmq.broker.state.Cursor;
import org.larchmq.broker.state.Lane;
import org.larchmq.broker.state.Subscription;

/**
 * Finds the parked groups that no consumer has reached, as after a restart. Delivery parks a group only in the turn of its exhausted
 * message, so these are derived from the stored attempts. Changes nothing about delivery. Shard thread only.
 */
@NullMarked
final class UnreachedGroups {
    /** Bounds the reads of one search. Further groups appear as the first ones are resolved. */
    private static final int MAX_EXAMINED = 1_000;

    private UnreachedGroups() {}

    /** Maps the hash of each group to the place of its first exhausted message. */
    static Map<Integer, Long> of(Subscription subscription, Dispatcher dispatcher) {
        RedeliveryRules rules = dispatcher.redeliveryRules();
        if (!rules.parksKeys(subscription.destination()) || !rules.keepsOrder(subscription.destination()))
            return Map.of();
        int maxDeliveries = rules.maxDeliveries(subscription);
        Map<Integer, Long> groups = new LinkedHashMap<>();
        for (Lane lane : subscription.destination().lanes()) {
            int priority = lane.priority();
            LongStream.concat(
                            exhausted(subscription.logged(priority), maxDeliveries)
                                    .map(offset -> Place.of(priority, offset, false)),
                            exhausted(subscription.inMemory(priority), maxDeliveries)
                                    .map(offset -> Place.of(priority, offset, true)))
                    .forEach(place -> {
                        int hash = dispatcher.feed(subscription).keyed().keyToBeParkedBy(place);
                        if (hash != 0) groups.putIfAbsent(hash, place);
                    });
        }
        return groups;
    }

    private static LongStream exhausted(Cursor cursor, int maxDeliveries) {
        return LongStream.iterate(
                        cursor.firstWithAttempts(0, maxDeliveries),
                        offset -> offset >= 0,
                        offset -> cursor.firstWithAttempts(offset + 1, maxDeliveries))
                .limit(MAX_EXAMINED);
    }
}

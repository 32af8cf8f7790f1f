package org.larchmq.broker.order;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/** The back-offs of several messages of one key. Any of the messages may expire or be deleted meanwhile. */
final class KeyBackOffs {
    private static final Comparator<BackOff> BY_PLACE = Comparator.comparingLong(BackOff::place);
    private static final Comparator<BackOff> LONGEST_FIRST =
            Comparator.comparingLong(BackOff::untilMillis).reversed();

    private final PriorityQueue<BackOff> byPlace = new PriorityQueue<>(2, BY_PLACE);
    private final PriorityQueue<BackOff> longestFirst = new PriorityQueue<>(2, LONGEST_FIRST);

    private record BackOff(long place, long untilMillis) {}

    KeyBackOffs(long place, long untilMillis) {
        add(place, untilMillis);
    }

    void add(long place, long untilMillis) {
        BackOff backOff = new BackOff(place, untilMillis);
        byPlace.add(backOff);
        longestFirst.add(backOff);
    }

    /** Drops back-offs until the first and the longest belong to unsettled messages. Returns whether any is left. */
    boolean dropSettled(LongPredicate isSettled) {
        while (!byPlace.isEmpty() && isSettled.test(byPlace.peek().place)) byPlace.remove();
        while (!longestFirst.isEmpty() && isSettled.test(longestFirst.peek().place)) longestFirst.remove();
        return !byPlace.isEmpty();
    }

    long firstPlace() {
        return byPlace.element().place;
    }

    long lastMillis() {
        return longestFirst.element().untilMillis;
    }

    void forEach(BiConsumer<Long, Long> visitor) {
        byPlace.forEach(each -> visitor.accept(each.place, each.untilMillis));
    }
}

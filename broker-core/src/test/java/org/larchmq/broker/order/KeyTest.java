package org.larchmq.broker.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTest {
    private final Key<Taker> key = new Key<>(7);
    private final Line<Taker> line = new Line<>(place -> true);

    private static long logged(long queueOffset) {
        return Place.of(4, queueOffset, false);
    }

    private Key.Row<Taker> row(Line<Taker> in, int priority, boolean inMemory, int messages) {
        key.firstRow = new Key.Row<>(in, Place.lane(Place.of(priority, 0, inMemory)), key.firstRow);
        for (int offset = 0; offset < messages; offset++) key.firstRow.add(Place.of(priority, offset, inMemory));
        return key.firstRow;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anyHistoryOfARowAgreesWithTwoSets(int seed) {
        Random random = new Random(seed);
        Key.Row<Taker> row = row(line, 4, false, 0);
        TreeSet<Long> waiting = new TreeSet<>();
        TreeSet<Long> calledUp = new TreeSet<>();
        for (int step = 0; step < 5_000; step++) {
            long place = logged(random.nextInt(6));
            if (calledUp.remove(place)) row.wasLookedAt(place);
            else if (random.nextBoolean()) assertThat(row.add(place)).isEqualTo(waiting.add(place));
            else assertThat(row.remove(place)).isEqualTo(waiting.remove(place));

            boolean isNext = !waiting.isEmpty() && calledUp.lower(waiting.first()) == null;
            assertThat(row.isNextWaiting()).isEqualTo(isNext);
            if (isNext && random.nextBoolean()) {
                row.calledUp(row.removeFirst());
                calledUp.add(waiting.pollFirst());
            }
            assertThat(key.hasWaiting(line)).isEqualTo(waiting.size() + calledUp.size() > 0);
            assertThat(line.waiting).isEqualTo(waiting.size());
        }
    }

    @Test
    void theEndOfALineLeavesTheRowsOfOthers() {
        Line<Taker> ending = new Line<>(place -> true);
        row(ending, 9, false, 4);
        row(line, 4, false, 2);
        row(ending, 4, false, 3);
        Key.Row<Taker> urgent = row(line, 5, true, 1);
        assertThat(key.waiting()).as("messages in several lines count once").isEqualTo(7);

        assertThat(key.removeRowsOf(ending)).isEqualTo(7);

        assertThat(ending.hasWaiting()).isFalse();
        assertThat(key.waiting()).isEqualTo(3);
        assertThat(key.head()).isSameAs(urgent);
    }

    @Test
    void onlyItsOwnLineAndPriorityKeepAMessageWaiting() {
        row(new Line<>(place -> true), 4, false, 3);
        row(line, 5, false, 3);
        assertThat(key.isFirst(logged(9), line)).isTrue();
        row(line, 4, true, 1);
        assertThat(key.isFirst(logged(9), line))
                .as("the one in memory may be older")
                .isFalse();
    }

    @Test
    void aShortBackOffDoesNotEndTheParkingOfALaterMessage() {
        key.restFor(logged(2), KeyOrder.PARKED);
        key.restFor(logged(1), 100);
        key.reviewRest(place -> false, 200);
        assertThat(key.restsUntilMillis).isEqualTo(KeyOrder.PARKED);
        key.reviewRest(place -> place == logged(2), 200);
        assertThat(key.isResting()).isFalse();
    }

    @Test
    void theRestFollowsTheMessagesThatAreLeft() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            TreeMap<Long, Long> left = new TreeMap<>();
            List<Long> places = new ArrayList<>();
            for (int offset = random.nextInt(8); offset >= 0; offset--) places.add(logged(offset));
            Collections.shuffle(places, random);
            for (long place : places) {
                left.put(place, 1L + random.nextInt(5));
                key.restFor(place, left.get(place));
            }
            Collections.shuffle(places, random);
            for (long settled : places) {
                assertThat(key.restsFor).as("seed " + seed).isEqualTo(left.firstKey());
                assertThat(key.restsUntilMillis).as("seed " + seed).isEqualTo(Collections.max(left.values()));
                left.remove(settled);
                key.reviewRest(place -> !left.containsKey(place), 0);
            }
            assertThat(key.isResting()).as("seed " + seed).isFalse();
        }
    }
}

package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.Views.Page;

class RankingTest {
    private static final long[] FIGURES = {Long.MIN_VALUE, 0, 1, Long.MAX_VALUE};
    private static final String[] NAMES = {"", ":", "1:2:3", "a", "a:", "größe"};

    private final Random random = new Random(1);
    private final List<Item> sorted = Stream.generate(
                    () -> new Item(FIGURES[random.nextInt(4)], NAMES[random.nextInt(6)], random.nextLong()))
            .limit(60)
            .sorted(Comparator.comparingLong(Item::figure)
                    .reversed()
                    .thenComparing(Item::name)
                    .thenComparing(Item::id))
            .toList();
    private final List<Item> present = new ArrayList<>(sorted);

    private record Item(long figure, String name, long id) {}

    private List<Item> allPages(int limit, Consumer<List<Item>> afterEach) {
        List<Item> listed = new ArrayList<>();
        String next = "";
        do {
            Ranking<Item> ranking = new Ranking<>(next, limit);
            Collections.shuffle(present, random);
            present.forEach(item -> ranking.offer(item.figure, item.name, item.id, item));
            Page<Item> page = ranking.page();
            assertThat(page.total()).contains((long) present.size());
            assertThat(page.items()).isNotEmpty().hasSize(Math.min(limit, sorted.size() - listed.size()));
            listed.addAll(page.items());
            afterEach.accept(page.items());
            next = page.next();
        } while (!next.isEmpty());
        return listed;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 30, 59, 60, Integer.MAX_VALUE})
    void pagesOfAnySizeMakeUpTheSortedList(int limit) {
        assertThat(allPages(limit, page -> {})).isEqualTo(sorted);
    }

    @Test
    void deletingEachPageAfterReadingItSkipsNothing() {
        assertThat(allPages(7, present::removeAll)).isEqualTo(sorted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "1:2", "::", "1:x:a", "9223372036854775808:1:a"})
    void aMangledPositionIsRefusedWithTheRemedy(String after) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Ranking<>(after, 1))
                .withMessageContaining("'next'");
    }
}

package org.larchmq.jms.extension;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ScheduleMergeTest {
    @Test
    void pagesListEachMessageOnceInOrderOfDelivery() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            Map<String, List<Schedule.Waiting>> shards = new TreeMap<>();
            for (String shard : List.of("main", "b", "c")) {
                shards.put(
                        shard,
                        random.ints(random.nextInt(20), 1, 12)
                                .sorted()
                                .mapToObj(due -> new Schedule.Waiting(
                                        "ID:" + random.nextLong(), Instant.ofEpochMilli(due), "queue://q", 1))
                                .toList());
            }
            List<Schedule.Waiting> listed = new ArrayList<>();
            String next = "";
            do {
                Schedule.Page page = ScheduleMerge.page(
                        List.copyOf(shards.keySet()), next, (shard, token) -> page(shards.get(shard), token));
                listed.addAll(page.messages());
                next = page.next();
            } while (!next.isEmpty());
            assertThat(listed)
                    .as("seed %d", seed)
                    .isSortedAccordingTo(Comparator.comparing(Schedule.Waiting::due))
                    .containsExactlyInAnyOrderElementsOf(
                            shards.values().stream().flatMap(List::stream).toList());
        }
    }

    private static Schedule.Page page(List<Schedule.Waiting> all, String token) {
        int from = token.isEmpty() ? 0 : Integer.parseInt(token);
        int to = from + 3;
        return new Schedule.Page(
                all.subList(from, Math.min(to, all.size())), to > all.size() ? "" : Integer.toString(to));
    }
}

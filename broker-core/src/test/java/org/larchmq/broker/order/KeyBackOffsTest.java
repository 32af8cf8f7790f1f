package org.larchmq.broker.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyBackOffsTest {
    @Test
    void onlyUnsettledMessagesDecideWhereAndHowLongAKeyWaits() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            TreeMap<Long, Long> waiting = new TreeMap<>();
            waiting.put(0L, 0L);
            KeyBackOffs backOffs = new KeyBackOffs(0, 0);
            for (int step = 0; backOffs.dropSettled(place -> !waiting.containsKey(place)); step++) {
                assertThat(backOffs.firstPlace()).as("seed %d", seed).isEqualTo(waiting.firstKey());
                assertThat(backOffs.lastMillis()).as("seed %d", seed).isEqualTo(Collections.max(waiting.values()));
                if (step < 60 && random.nextInt(4) > 0) {
                    long place = random.nextLong(Long.MAX_VALUE);
                    waiting.put(place, random.nextLong(-10, 10)); // a monotonic clock may be negative
                    backOffs.add(place, waiting.get(place));
                } else {
                    waiting.remove(List.copyOf(waiting.keySet()).get(random.nextInt(waiting.size())));
                }
            }
            assertThat(waiting).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void settlingOneByOneTakesLinearlyManyLookUps() {
        int messages = 10_000;
        KeyBackOffs backOffs = new KeyBackOffs(0, 0);
        for (int place = 1; place < messages; place++) backOffs.add(place, place);
        int[] lookUps = {0};
        for (int settled = 0; settled < messages; settled++) {
            long last = settled;
            backOffs.dropSettled(place -> {
                lookUps[0]++;
                return place <= last;
            });
        }
        assertThat(lookUps[0]).isLessThanOrEqualTo(4 * messages);
    }
}

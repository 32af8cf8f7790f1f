package org.larchmq.broker.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LongMapTest {
    @Test
    void anyHistoryAgreesWithAMapOfObjects() {
        for (long seed = 0; seed < (Boolean.getBoolean("soak") ? 100 : 10); seed++) {
            Random random = new Random(seed);
            LongMap<String> tried = new LongMap<>();
            Map<Long, String> expected = new HashMap<>();
            int numbers = 1 + random.nextInt(2_000);
            for (int step = 0; step < 10_000; step++) {
                long number = Place.of(4, random.nextInt(numbers), false);
                String about = "seed " + seed + ", step " + step;
                boolean grows = step / 2_000 % 2 == 0;
                if (random.nextInt(4) < (grows ? 3 : 1)) {
                    assertThat(tried.put(number, "v" + step)).as(about).isEqualTo(expected.put(number, "v" + step));
                } else {
                    assertThat(tried.remove(number)).as(about).isEqualTo(expected.remove(number));
                }
                long asked = Place.of(4, random.nextInt(numbers), false);
                assertThat(tried.get(asked)).as(about).isEqualTo(expected.get(asked));
                assertThat(tried.size()).as(about).isEqualTo(expected.size());
            }
            Map<Long, String> all = new HashMap<>();
            tried.forEach((value, number) -> all.put(number, value));
            assertThat(all).isEqualTo(expected);
        }
    }
}

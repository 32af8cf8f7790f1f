package org.larchmq.broker.order;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What keys take of the heap, which an operator has to plan for. */
@Tag("slow")
class KeyMemoryTest {
    private static final int KEYS = 100_000;
    private static final long MOST_BYTES = 32 << 20;

    private static long usedBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 5; i++) {
            System.gc();
            least = Math.min(
                    least,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return least;
    }

    @Test
    void aHundredThousandKeysInFlightFitInto32MiB() {
        KeyOrderTest turns = new KeyOrderTest();
        Taker taker = new KeyOrderTest.Worker(KEYS);
        long before = usedBytes();
        KeyOrder<Taker> order = new KeyOrder<>(turns);
        for (int i = 0; i < KEYS; i++) order.given(i + 2, Place.of(4, i, false), taker, order.everything());
        long used = usedBytes() - before;
        assertThat(order.size()).isEqualTo(KEYS);
        assertThat(used).isLessThan(MOST_BYTES);
    }
}

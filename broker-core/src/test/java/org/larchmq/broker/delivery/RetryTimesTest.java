package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryTimesTest {
    private static final int EXACT = 1_024;

    private final RetryTimes times = new RetryTimes();

    private record Window(long earliestMillis, long latestMillis) {}

    private List<Long> takeReady(long nowMillis) {
        List<Long> ready = new ArrayList<>();
        times.takeReady(nowMillis, ready::add);
        return ready;
    }

    private void useUpExactTimes(long readyAtMillis) {
        for (int offset = 0; offset < EXACT; offset++) times.add(offset, readyAtMillis, 0);
    }

    /** The seed is also where the monotonic clock begins. */
    @ParameterizedTest
    @ValueSource(longs = {-5_000_000_000L, -1_000, 1, 1L << 42})
    void wakingOnlyWhenToldReleasesEachOnceAndInTime(long seed) {
        Random random = new Random(seed);
        Map<Long, Window> waiting = new HashMap<>();
        long offset = (1L << 32) - 3_000;
        long now = seed;
        for (int round = 0; now != Long.MAX_VALUE; round++) {
            for (int i = round < 300 ? random.nextInt(40) + 5 : 0; i > 0; i--) {
                long delay = 1 + random.nextLong(1L << random.nextInt(32));
                waiting.put(++offset, new Window(now + delay, now + delay + delay / 32));
                times.add(offset, now + delay, now);
            }
            long wokenAt = now;
            now = times.takeReady(wokenAt, ready -> {
                Window window = waiting.remove(ready);
                assertThat(wokenAt).isBetween(window.earliestMillis, window.latestMillis);
            });
            assertThat(now).isGreaterThan(wokenAt);
        }
        assertThat(waiting).isEmpty();
    }

    @Test
    void messagesOfOneInstantComeInTheOrderOfTheirQueue() {
        for (long offset : new long[] {5, 1, 9, 3}) times.add(offset, 100, 0);
        assertThat(takeReady(100)).containsExactly(1L, 3L, 5L, 9L);
    }

    @Test
    void timesAreExactAgainAfterAFlood() {
        useUpExactTimes(10);
        times.add(5_000, 100_001, 0);
        assertThat(takeReady(10)).hasSize(EXACT);
        times.add(5_001, 100_001, 10);
        assertThat(takeReady(100_001)).containsExactly(5_001L);
    }

    @Test
    void aTimeInThePastIsReadyAtOnceInAFlood() {
        useUpExactTimes(1_000_000);
        times.add(5_000, 7, 500);
        assertThat(takeReady(500)).containsExactly(5_000L);
    }
}

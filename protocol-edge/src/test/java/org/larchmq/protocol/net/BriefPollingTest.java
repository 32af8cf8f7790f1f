package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

class BriefPollingTest {
    private static final long LOOK_NANOS = 1_000, SOON_NANOS = 20_000, LATE_NANOS = 500_000;

    private long nowNanos;
    private long polledNanos;
    private int sleeps;
    private final BriefPolling polling = new BriefPolling(() -> nowNanos);

    /** Lets the loop wait for a request that comes after a pause. */
    private void awaitRequest(long pauseNanos, long lookNanos) throws Exception {
        long dueNanos = nowNanos + pauseNanos;
        int ready;
        do {
            ready = polling.calculateStrategy(
                    () -> {
                        nowNanos += lookNanos;
                        polledNanos += lookNanos;
                        return nowNanos >= dueNanos ? 1 : 0;
                    },
                    false);
        } while (ready == 0);
        if (ready == SelectStrategy.SELECT) sleeps++;
        nowNanos = Math.max(nowNanos, dueNanos);
    }

    @Test
    void theLoopStaysAwakeForASenderThatSendsAgainAtOnce() throws Exception {
        for (int i = 0; i < 1000; i++) awaitRequest(i % 10 == 9 ? LATE_NANOS : SOON_NANOS, LOOK_NANOS);
        assertThat(sleeps).isEqualTo(100);
    }

    @Test
    void pollsInVainTakeLessThanOnePercentOfTheTime() throws Exception {
        for (int i = 0; i < 10_000; i++) awaitRequest(i % 2 == 0 ? LATE_NANOS : SOON_NANOS, LOOK_NANOS);
        assertThat(polledNanos).isLessThan(nowNanos / 100);
    }

    @Test
    void pollingBeginsAgainWhenRequestsComeQuicklyAgain() throws Exception {
        for (int i = 0; i < 1000; i++) awaitRequest(LATE_NANOS, LOOK_NANOS);
        sleeps = 0;
        for (int i = 0; i < 1000; i++) awaitRequest(SOON_NANOS, LOOK_NANOS);
        assertThat(sleeps).isLessThanOrEqualTo(BriefPolling.SLEEPS_AFTER_MISSES);
    }

    @Test
    void aLoopThatLostItsProcessorSleepsForLong() throws Exception {
        awaitRequest(SOON_NANOS, BriefPolling.CROWDED_NANOS);
        for (int i = 0; i < 2000; i++) awaitRequest(SOON_NANOS, LOOK_NANOS);
        assertThat(sleeps).isEqualTo(BriefPolling.SLEEPS_WHEN_CROWDED);
    }

    @Test
    void theLoopNeverSleepsOnTasks() throws Exception {
        assertThat(polling.calculateStrategy(() -> 0, false)).isZero();
        nowNanos += LATE_NANOS;
        assertThat(polling.calculateStrategy(() -> 0, true)).as("after a poll").isZero();
        awaitRequest(LATE_NANOS, LOOK_NANOS);
        assertThat(polling.calculateStrategy(() -> 0, true))
                .as("between sleeps")
                .isZero();
    }
}

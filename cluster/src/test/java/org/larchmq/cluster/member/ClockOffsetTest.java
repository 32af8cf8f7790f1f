package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Late reports are not taken for a wrong clock. */
class ClockOffsetTest {
    private final ClockOffset offset = new ClockOffset();

    private void heard(long aheadMillis, int atSecond) {
        offset.heard(aheadMillis, TimeUnit.SECONDS.toNanos(atSecond));
    }

    @Test
    void aClockThatLooksAheadIsBelievedAtOnce() {
        heard(700, 0);
        assertThat(offset.isInDoubt()).isFalse();
        assertThat(offset.aheadMillis()).isEqualTo(700);
    }

    @Test
    void theFirstReportsOfABusyMachineAreNoWrongClock() {
        for (long lateMillis : new long[] {1_300, 900, 800, 700}) heard(-lateMillis, 1);
        assertThat(offset.isInDoubt()).isTrue();
        assertThat(offset.aheadMillis()).isZero();
        heard(-20, 2);
        assertThat(offset.isInDoubt()).isFalse();
        assertThat(offset.aheadMillis()).isEqualTo(-20);
    }

    @Test
    void reportsThatHaveWaitedThroughAPauseAreNoWrongClock() {
        heard(-1, 0);
        for (int sentAt = 1; sentAt < 30; sentAt++) heard(-(30 - sentAt) * 1_000L, 30);
        assertThat(offset.aheadMillis()).isZero();
    }

    @Test
    void aClockThatLooksBehindForEightSecondsIsBehind() {
        for (int second = 0; second < 8; second++) heard(-700, second);
        assertThat(offset.aheadMillis()).isZero();
        heard(-900, 8);
        assertThat(offset.isInDoubt()).isFalse();
        assertThat(offset.aheadMillis()).isEqualTo(-700);
    }
}

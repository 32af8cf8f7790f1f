package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.store.io.SimulatedClock;

class LooksTest {
    private final SimulatedLoop loop = new SimulatedLoop(new SimulatedClock());
    private int seconds;
    private int looked;
    private boolean isCalm = true;
    private final Looks looks = new Looks(loop, () -> seconds++, () -> looked++, () -> isCalm);

    @BeforeEach
    void begin() {
        looks.run();
        seconds = looked = 0;
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            loop.advance(1);
            loop.runAll();
        }
    }

    @Test
    void aCalmMemberWakesOnceASecond() {
        pass(10_000);
        assertThat(looked).isEqualTo(10);
        assertThat(loop.executed()).isEqualTo(10);
    }

    @Test
    void afterAnEventItLooksFiveTimesASecondUntilItIsCalmAgain() {
        isCalm = false;
        looks.hasten();
        pass(2_000);
        assertThat(looked).isEqualTo(10);
        assertThat(seconds).isEqualTo(2);
        isCalm = true;
        pass(3_000);
        assertThat(looked).isEqualTo(13);
        assertThat(seconds).isEqualTo(5);
    }

    @Test
    void aFloodOfEventsNeitherPutsOffNorMultipliesTheLooks() {
        for (int millis = 0; millis < 1_000; millis++) {
            looks.hasten();
            pass(1);
        }
        assertThat(looked).isEqualTo(5);
    }
}

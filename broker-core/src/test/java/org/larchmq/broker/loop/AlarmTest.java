package org.larchmq.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.commit.SimulatedLoop;
import org.larchmq.store.io.SimulatedClock;

class AlarmTest {
    private final SimulatedClock clock = new SimulatedClock();
    private final SimulatedLoop loop = new SimulatedLoop(clock);
    private final List<Integer> rings = new ArrayList<>();
    private int nowMillis;
    private final Alarm alarm = new Alarm(loop, clock::nanoTime, 5, () -> rings.add(nowMillis));

    private void runUntil(int millis) {
        for (loop.runAll(); nowMillis < millis; loop.runAll()) {
            nowMillis++;
            loop.advance(1);
        }
    }

    @Test
    void ringsOnceAtTheEarliestTimeAskedFor() {
        alarm.ringWithin(20);
        alarm.ringWithin(15);
        alarm.ringWithin(30);
        runUntil(50);
        assertThat(rings).containsExactly(15);
    }

    @Test
    void aSlightlyEarlierTimeTakesNoSecondTimer() {
        alarm.ringWithin(20);
        alarm.ringWithin(16);
        assertThat(loop.timers()).isOne();
    }

    @Test
    void aReplacedTimerStaysSilentWhenItsTimeIsSetAgain() {
        alarm.ringWithin(20);
        alarm.ringWithin(10);
        runUntil(10);
        alarm.ringWithin(10);
        runUntil(50);
        assertThat(rings).containsExactly(10, 20);
    }

    @Test
    void withoutADelayItRingsAfterTheCurrentTask() {
        alarm.ringWithin(0);
        assertThat(rings).isEmpty();
        loop.runAll();
        assertThat(rings).containsExactly(0);
    }
}

package org.larchmq.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.protocol.net.DeliveryPace.HOLD_NANOS;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class DeliveryPaceTest {
    private static final long STEP_NANOS = 10_000;
    private static final int STEPS_OF_A_SECOND = 100_000;

    private record Timer(long dueNanos, Runnable task) {}

    private final ArrayDeque<Timer> timers = new ArrayDeque<>();
    private long nowNanos = Long.MAX_VALUE - 500_000_000; // the clock wraps on the way
    private DeliveryPace.Loop loop =
            new DeliveryPace.Loop(() -> nowNanos, task -> timers.add(new Timer(nowNanos + HOLD_NANOS, task)));

    /** The output of one connection. */
    private final class Output {
        final DeliveryPace pace = new DeliveryPace(loop, this::flush);
        int bytes;
        int delivered;
        int writes;
        long sinceNanos;
        long longestWaitNanos;

        void deliver(int more) {
            if (bytes == 0) sinceNanos = nowNanos;
            bytes += more;
            delivered++;
            flush();
        }

        void flush() {
            if (bytes > 0 && pace.holds(bytes)) return;
            if (bytes > 0) longestWaitNanos = Math.max(longestWaitNanos, nowNanos - sinceNanos);
            if (bytes > 0) writes++;
            bytes = 0;
            pace.sent();
        }
    }

    private void step() {
        nowNanos += STEP_NANOS;
        while (!timers.isEmpty() && nowNanos - timers.peek().dueNanos >= 0)
            timers.remove().task.run();
    }

    private void streamForASecond(int everySteps, int bytes, Output... outputs) {
        for (int i = 0; i < STEPS_OF_A_SECOND; i++) {
            for (Output output : outputs) if (i % everySteps == 0) output.deliver(bytes);
            step();
        }
    }

    @Test
    void severalDenseStreamsAreGatheredForABoundedTime() {
        Output one = new Output();
        streamForASecond(5, 1_000, one, new Output());
        assertThat(one.writes).isLessThan(one.delivered / 8);
        assertThat(one.longestWaitNanos).isLessThanOrEqualTo(HOLD_NANOS);
    }

    @Test
    void aSingleStreamIsNeverHeld() {
        Output one = new Output();
        streamForASecond(5, 1_000, one);
        assertThat(one.longestWaitNanos).isZero();
    }

    @Test
    void sparseStreamsAreNeverHeld() {
        Output one = new Output();
        streamForASecond(50, 1_000, one, new Output(), new Output());
        assertThat(one.longestWaitNanos).isZero();
    }

    @Test
    void muchOutputIsNeverHeld() {
        Output one = new Output();
        streamForASecond(5, DeliveryPace.WORTHWHILE_BYTES, one, new Output());
        assertThat(one.longestWaitNanos).isZero();
    }

    @Test
    void nothingIsHeldWhenGatheringIsOff() {
        loop = new DeliveryPace.Loop(() -> nowNanos, null);
        Output one = new Output();
        streamForASecond(5, 1_000, one, new Output());
        assertThat(one.longestWaitNanos).isZero();
    }

    @Test
    void aClientThatWaitsForEachDeliveryKeepsItsRateBesideStreams() {
        Output stream = new Output();
        Output otherStream = new Output();
        Output requester = new Output();
        int stepsToNextRequest = 0;
        for (int i = 0; i < STEPS_OF_A_SECOND; i++) {
            stream.deliver(100);
            otherStream.deliver(100);
            if (requester.bytes == 0 && stepsToNextRequest-- == 0) {
                requester.deliver(100);
                stepsToNextRequest = 9;
            }
            step();
        }
        assertThat(requester.delivered).isGreaterThan(STEPS_OF_A_SECOND / 10 * 99 / 100);
        assertThat(stream.writes).isLessThan(stream.delivered / 8);
    }
}

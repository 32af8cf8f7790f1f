package org.larchmq.broker.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.settings.BrokerSettings.Flush;

class TimingsTest {
    private final SlowCommitment shard = new SlowCommitment(Flush.SYNC);
    private final Timings timings = new Timings(shard.clock);

    @ParameterizedTest
    @CsvSource({"0,0", "62500,0", "62501,1", "2048000000,15", "2048000001,16", "86400000000000,16"})
    void aBucketIncludesItsBoundAndTheLastHasNone(long nanos, int bucket) {
        timings.measuring(Flusher.inline(), () -> 0).flush(() -> shard.clock.advanceNanos(nanos), failure -> {});
        assertThat(timings.snapshot().flushNanos().counts().indexOf(1L)).isEqualTo(bucket);
    }

    /** A failure that got lost here would have sends confirmed that are not on the disk. */
    @Test
    void aFailedFlushIsMeasuredAndStillReported() {
        RuntimeException broken = new IllegalStateException("the disk is gone");
        List<RuntimeException> told = new ArrayList<>();
        Runnable force = () -> {
            shard.clock.advanceNanos(7);
            throw broken;
        };
        timings.measuring(Flusher.inline(), () -> 300).flush(force, told::add);
        assertThat(told).containsExactly(broken);
        assertThat(timings.snapshot().flushNanos().sum()).isEqualTo(7);
    }

    @Test
    void oneSendIn64IsTimedUntilItsCommitment() {
        shard.append(1);
        RecordingLink sender = new RecordingLink();
        for (int i = 0; i < 640; i++) timings.sent(shard.cycle, sender);
        shard.loop.runAll();
        shard.clock.advanceNanos(1_000);
        assertThat(timings.snapshot().sendNanos().counts()).containsOnly(0L);
        shard.pass(1);
        assertThat(timings.snapshot().sendNanos().sum()).isEqualTo(10 * 1_000);
    }
}

package org.larchmq.broker.commit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.settings.BrokerSettings.Flush;

class CopyStepsTest {
    private final SlowCommitment shard = new SlowCommitment(Flush.SYNC);
    private final CopySteps steps = new CopySteps(shard.loop, shard.log, shard.cycle);
    private int copiedMebibytes;

    @BeforeEach
    void stallTheMajority() {
        shard.majorityHas(shard.committedOffset());
    }

    private void copy(int mebibytes) {
        steps.execute(() -> {
            shard.append(1024);
            copiedMebibytes++;
            if (mebibytes > 1) copy(mebibytes - 1);
        });
    }

    private void commitEverything() {
        shard.majorityHas(Long.MAX_VALUE);
        shard.pass(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachJobRunsEightMebibytesAheadAndThenWaits(int jobs) {
        for (int i = 0; i < jobs; i++) copy(13);
        shard.pass(100);
        assertThat(copiedMebibytes).isBetween(8, 8 * jobs);
        commitEverything();
        assertThat(copiedMebibytes).isEqualTo(13 * jobs);
    }

    @Test
    void whatClientsAppendDoesNotHoldTheCopiesBack() {
        copy(2);
        shard.append(9 * 1024);
        shard.pass(10);
        assertThat(copiedMebibytes).isEqualTo(2);
    }

    @Test
    void aStepThatIsQueuedAtAStopNeverRuns() {
        copy(1);
        shard.cycle.quiesce();
        commitEverything();
        assertThat(copiedMebibytes).isZero();
    }
}

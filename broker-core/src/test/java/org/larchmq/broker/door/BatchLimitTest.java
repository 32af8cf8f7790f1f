package org.larchmq.broker.door;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.broker.door.BatchLimit.AMONG_FEW_BYTES;
import static org.larchmq.broker.door.BatchLimit.FEW_WRITERS;
import static org.larchmq.broker.door.BatchLimit.STRETCH_BATCHES;
import static org.larchmq.broker.door.BatchLimit.USUAL_BYTES;

import org.junit.jupiter.api.Test;

class BatchLimitTest {
    private final BatchLimit limit = new BatchLimit();
    private long batch;

    private void fewWrite(int batches) {
        for (int i = 0; i < batches; i++, batch++) {
            for (int writer = 0; writer < FEW_WRITERS; writer++) limit.writes(batch, batch - 1);
        }
    }

    @Test
    void batchesGrowOnceTheWritersAreKnownToBeFew() {
        fewWrite(STRETCH_BATCHES);
        assertThat(limit.bytes()).isEqualTo(USUAL_BYTES);
        fewWrite(1);
        assertThat(limit.bytes()).isEqualTo(AMONG_FEW_BYTES);
    }

    @Test
    void oneMoreWriterLowersTheLimitAtOnceAndForAWhile() {
        fewWrite(STRETCH_BATCHES + 1);
        limit.writes(batch, -1);
        assertThat(limit.bytes()).isEqualTo(USUAL_BYTES);
        fewWrite(STRETCH_BATCHES);
        assertThat(limit.bytes()).isEqualTo(USUAL_BYTES);
        fewWrite(STRETCH_BATCHES);
        assertThat(limit.bytes()).isEqualTo(AMONG_FEW_BYTES);
    }
}

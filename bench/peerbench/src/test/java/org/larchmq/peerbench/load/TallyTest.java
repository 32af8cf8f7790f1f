package org.larchmq.peerbench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class TallyTest {
    @Test
    void overtakingViolatesOrderButRedeliveryDoesNot() {
        Tally tally = new Tally(Workload.W11);
        for (int sequence : new int[] {0, 2, 1, 0, 3}) {
            tally.delivered(ByteBuffer.allocate(16)
                    .putLong(System.nanoTime())
                    .putInt(7)
                    .putInt(sequence)
                    .array());
        }
        assertThat(tally.violations()).containsEntry(Metric.OUT_OF_ORDER, 1.0);
    }

    @Test
    void aDeliveryBeforeItsDueTimeIsEarly() {
        Tally tally = new Tally(Workload.W10);
        for (long offsetMillis : new long[] {-3_600_000, 3_600_000}) {
            tally.delivered(ByteBuffer.allocate(8)
                    .putLong(System.currentTimeMillis() + offsetMillis)
                    .array());
        }
        assertThat(tally.violations()).containsEntry(Metric.EARLY, 1.0);
    }
}

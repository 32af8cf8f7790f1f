package org.larchmq.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OffsetIntervalsTest {
    @Test
    void agreesWithABitSet() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            OffsetIntervals intervals = new OffsetIntervals();
            BitSet expected = new BitSet();
            for (int i = 0; i < 30; i++) {
                int start = random.nextInt(100);
                int end = start + random.nextInt(8);
                intervals.add(start, end);
                expected.set(start, end);
            }
            for (int offset = 0; offset < 110; offset++) {
                assertThat(intervals.nextAbsent(offset)).as("seed %d", seed).isEqualTo(expected.nextClearBit(offset));
            }
        }
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.PowerLoss;

/** What is cut off a log never comes back, and what stands before the cut stays. */
class LogCutTest {
    private static SegmentFixture threeSegments(long seed) {
        SegmentFixture log = new SegmentFixture(seed, SegmentFixture.SEGMENT_BYTES);
        for (long base = 0; base <= 8192; base += 4096) log.begin(base);
        return log;
    }

    @Test
    void theSegmentWithTheLastByteBeforeTheCutStays() {
        SegmentFixture log = threeSegments(1);
        LogCut.discardAfter(log.files, 8200);
        assertThat(log.files.all()).hasSize(3);
        LogCut.discardAfter(log.files, 8192);
        assertThat(log.files.all()).hasSize(2);
        LogCut.discardAfter(log.files, 0);
        assertThat(log.files.all()).isEmpty();
    }

    @Test
    void discardedSegmentsStayAwayAfterALossOfPower() {
        for (long seed = 1; seed <= 10; seed++) {
            SegmentFixture log = threeSegments(seed);
            LogCut.discardAfter(log.files, 4096);
            assertThat(log.disk.afterPowerLoss().list("commitlog"))
                    .as("seed %d", seed)
                    .containsExactly(Segment.fileName(0));
        }
    }

    @Test
    void noSegmentOutlivesAnEarlierOneWhenThePowerGoesDuringACut() {
        for (long seed = 1; seed <= 200; seed++) {
            SegmentFixture log = threeSegments(seed);
            List<String> all = log.disk.list("commitlog");
            log.disk.losePowerAtWrite(1 + seed % 6);
            assertThatThrownBy(() -> LogCut.discardAfter(log.files, 0)).isInstanceOf(PowerLoss.class);
            List<String> left = log.disk.afterPowerLoss().list("commitlog");
            assertThat(left).as("seed %d", seed).isEqualTo(all.subList(0, left.size()));
        }
    }

    /** They are written a mebibyte at a time. */
    @Test
    void zerosCoverTheirRangeAndNothingElse() {
        int mebibyte = 1 << 20;
        int segmentBytes = mebibyte + 4096;
        Segment segment = new SegmentFixture(1, segmentBytes).begin(8192);
        for (int bytes : new int[] {-8, 0, 8, mebibyte, mebibyte + 8}) {
            byte[] model = new byte[segmentBytes];
            Arrays.fill(model, (byte) 1);
            segment.write(ByteBuffer.wrap(model), 8192);
            LogCut.writeZeros(segment, 8192 + 160, 8192 + 160 + bytes);
            Arrays.fill(model, 160, 160 + Math.max(0, bytes), (byte) 0);
            int firstDifference = Arrays.mismatch(SegmentFixture.bytesOf(segment), model);
            assertThat(firstDifference).as("%d bytes", bytes).isEqualTo(-1);
        }
    }
}

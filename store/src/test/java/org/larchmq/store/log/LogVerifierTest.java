package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;

class LogVerifierTest {
    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final RecordingDisk disk = new RecordingDisk(simulated);

    @Test
    void aWholeLogIsCountedAndNothingIsChanged() {
        CommitLog log = LogFixture.open(simulated);
        LogFixture.appendFlushed(log, 0, 100);
        log.close();
        VerifyReport report = LogVerifier.verify(disk, "commitlog");
        assertThat(report.faults()).isEmpty();
        assertThat(report.entries()).isEqualTo(100);
        assertThat(report.endOffset()).isEqualTo(log.endOffset());
        long headers = 64L * (log.endOffset() / 4096 + 1);
        assertThat(report.validBytes()).isEqualTo(log.endOffset() - headers);
        assertThat(disk.changes()).containsOnly("sync commitlog");
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void anEmptyDirectoryIsAnEmptyLog() {
        assertThat(LogVerifier.verify(disk, "commitlog")).isEqualTo(new VerifyReport(0, 0, 0, List.of()));
    }

    @Test
    void everyKindOfDamageIsNamedWithItsPlace() {
        CommitLog log = LogFixture.open(simulated);
        List<Long> offsets = LogFixture.appendFlushed(log, 0, 150);
        log.close();
        simulated.flipBit("commitlog/" + Segment.fileName(0), offsets.get(3) * 8);
        simulated.flipBit("commitlog/" + Segment.fileName(4096), 77);
        simulated.delete("commitlog/" + Segment.fileName(8192));
        assertThat(LogVerifier.verify(disk, "commitlog").faults())
                .extracting(VerifyReport.Fault::description)
                .containsExactly(
                        "no valid entry", "the header of the segment file is corrupt", "the segment file is missing");
        assertThat(LogVerifier.verify(disk, "commitlog").faults())
                .extracting(VerifyReport.Fault::physicalOffset)
                .containsExactly(offsets.get(3), 4096L, 8192L);
        assertThat(LogVerifier.verify(disk, "commitlog").faults())
                .extracting(VerifyReport.Fault::filePosition)
                .containsExactly(offsets.get(3), 0L, 0L);
    }

    @Test
    void damageAtTheVeryEndIsSeenThanksToTheCloseMarker() {
        CommitLog log = LogFixture.open(simulated);
        List<Long> offsets = LogFixture.appendFlushed(log, 0, 5);
        log.close();
        for (long offset = offsets.get(4); offset < log.endOffset(); offset += 8) {
            SimulatedDisk damaged = simulated.copy();
            for (long at = offset; at < log.endOffset(); at++) zero(damaged, at);
            assertThat(LogVerifier.verify(damaged, "commitlog").faults())
                    .as("zero from %d on", offset)
                    .isNotEmpty();
        }
    }

    private static void zero(SimulatedDisk disk, long offset) {
        var one = java.nio.ByteBuffer.allocate(1);
        try (var file = disk.open("commitlog/" + Segment.fileName(0), false)) {
            file.write(one, offset);
        }
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.store.io.SimulatedDisk;

/** The last bytes of a segment are either none or enough for a filler: otherwise recovery would end there. */
class LogAppenderTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final CommitLog log = LogFixture.open(disk);

    /** Appends messages 0 to 3, of which the last would leave so many bytes of the segment; returns its offset. */
    private long appendLeaving(int bytes) {
        for (int number = 0; number < 3; number++) LogFixture.append(log, number, 1024 - EntryFormat.HEADER_BYTES);
        return LogFixture.append(log, 3, 960 - bytes - EntryFormat.HEADER_BYTES);
    }

    private void assertThatTheLogGoesOn() {
        LogFixture.append(log, 4, 100);
        LogFixture.flush(log);
        CommitLog again = LogFixture.create(disk.afterPowerLoss());
        assertThat(LogFixture.recover(again, 0)).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @ParameterizedTest
    @CsvSource({"-8, 4160", "0, 3136", "7, 3136", "8, 4160", "39, 4160", "40, 3136", "48, 3136"})
    void anEntryLeavesNothingOrRoomForAFiller(int left, long physicalOffset) {
        assertThat(appendLeaving(left)).isEqualTo(physicalOffset);
        assertThatTheLogGoesOn();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "40, 40", "48, 0", "72, 0", "80, 40"})
    void aWatermarkLeavesNothingOrRoomForAFiller(int left, long written) {
        appendLeaving(left);
        LogFixture.flush(log);
        long before = log.endOffset();
        log.markFlushed();
        assertThat(log.endOffset() - before).isEqualTo(written);
        assertThatTheLogGoesOn();
    }
}

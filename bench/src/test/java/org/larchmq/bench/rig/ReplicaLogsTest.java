package org.larchmq.bench.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ReplicaLogsTest {
    /** A segment of 256 bytes: an entry from 64 to 112, and a filler after it. */
    private static byte[] segment(int changedAt) {
        ByteBuffer bytes = ByteBuffer.allocate(256)
                .putLong(24, 256)
                .putInt(68, 45)
                .put(73, (byte) 1)
                .putInt(116, 144);
        return bytes.put(changedAt, (byte) 2).array();
    }

    @Test
    void whatAUsedFileHeldBeforeIsNoDifference() {
        assertThat(ReplicaLogs.mismatch(segment(15), segment(200), 256)).isEqualTo(-1);
        assertThat(ReplicaLogs.mismatch(segment(15), segment(120), 112)).isEqualTo(-1);
    }

    @Test
    void anotherEntryIsADifference() {
        assertThat(ReplicaLogs.mismatch(segment(0), segment(106), 256)).isEqualTo(64);
        assertThat(ReplicaLogs.mismatch(segment(0), Arrays.copyOf(segment(0), 112), 256))
                .isEqualTo(112);
    }
}

package org.larchmq.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.log.ReplicaFixture.Replica;

class FlushProofFuzzTest {
    private static final int SLOT_BYTES = 32;

    /** The second slot gets a right checksum, so that the fuzzer reaches what is behind it. */
    @FuzzTest(maxDuration = "60s")
    void noProofCostsAnEntry(byte[] bytes) {
        Replica before = ReplicaFixture.open(new SimulatedDisk(1));
        ReplicaFixture.lead(before, 1);
        before.flush();
        ByteBuffer slot = ByteBuffer.wrap(Arrays.copyOf(bytes, SLOT_BYTES));
        slot.putInt(0, EntryChecksum.crc32c().of(slot, 4, SLOT_BYTES));
        try (DiskFile file = before.disk().open("commitlog/flushed", false)) {
            file.write(ByteBuffer.wrap(bytes), 0);
            file.write(slot.clear(), 4096);
        }
        Replica after = ReplicaFixture.open(before.disk());
        after.flush();
        after.flush();
        assertThat(after.copy().endOffset()).isEqualTo(before.copy().endOffset());
        assertThat(after.copy().mark()).isBetween(0L, after.copy().endOffset());
    }
}

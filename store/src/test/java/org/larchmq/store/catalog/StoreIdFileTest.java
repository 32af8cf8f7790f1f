package org.larchmq.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;

class StoreIdFileTest {
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final Random random = new Random(1);

    private StoreId start(Disk on) {
        return StoreIdFile.readOrCreate(on, random::nextLong, false);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 31, 33, 5_000})
    void aFileOfAnotherLengthIsReplacedOnlyOnce(int length) {
        StoreId before = start(disk);
        try (DiskFile file = disk.open("id", false)) {
            file.write(ByteBuffer.allocate(5_000), file.size());
            file.truncate(length);
        }
        assertThat(start(disk)).isNotEqualTo(before).isEqualTo(start(disk.afterPowerLoss()));
    }

    @Test
    void anIdThatFindsNoRoomIsNeverShown() {
        assertThatThrownBy(() -> start(disk.capacity(0))).hasMessageContaining("DISK_FULL");
        assertThat(start(disk.capacity(1 << 20))).isEqualTo(start(disk.afterPowerLoss()));
    }

    @Test
    void aFailedWriteStopsTheStartAndKeepsTheId() {
        StoreId id = start(disk);
        assertThatThrownBy(() -> start(disk.failWriteAt(1))).isInstanceOf(StoreException.class);
        assertThat(start(disk.afterPowerLoss())).isEqualTo(id);
    }
}

package org.larchmq.store.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The simulated disk gives space back no sooner than a real one. */
class SimulatedDiskTest {
    private final SimulatedDisk disk = new SimulatedDisk(1).capacity(100);

    private DiskFile written(String path, int bytes) {
        DiskFile file = disk.open(path, true);
        file.write(ByteBuffer.allocate(bytes), 0);
        return file;
    }

    @Test
    void aDeletedFileTakesSpaceUntilItsLastHandleIsClosed() {
        DiskFile first = written("a", 100);
        DiskFile second = disk.open("a", false);
        disk.delete("a");
        first.close();
        first.close();
        assertThat(disk.usableBytes()).isZero();

        second.truncate(60);
        assertThat(disk.usableBytes()).isEqualTo(40);
        second.close();
        assertThat(disk.usableBytes()).isEqualTo(100);
    }

    @Test
    void aReplacedOpenFileTakesSpaceUntilTheProcessDies() {
        written("old", 60);
        written("new", 30);
        disk.rename("new", "old");

        assertThat(disk.usableBytes()).isEqualTo(10);
        assertThat(disk.afterProcessDeath().usableBytes()).isEqualTo(70);
    }
}

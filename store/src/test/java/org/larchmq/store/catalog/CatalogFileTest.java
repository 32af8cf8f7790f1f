package org.larchmq.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.larchmq.store.io.RecordingDisk;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

class CatalogFileTest {
    private final SimulatedDisk simulated = new SimulatedDisk(1);
    private final RecordingDisk disk = new RecordingDisk(simulated);

    @Test
    void manyWritesAddUpToOneMapInThisFileAndInItsSuccessor() {
        for (int seed = 1; seed <= 30; seed++) {
            Random random = new Random(seed);
            Map<CatalogKey, byte[]> expected = new HashMap<>();
            CatalogFile file = CatalogFile.create(disk, "c" + seed, null, update(1, random, expected));
            for (int write = 2; write <= 40; write++) {
                CatalogUpdate update = update(write, random, expected);
                if (random.nextInt(8) == 0) {
                    CatalogFile next = CatalogFile.create(disk, "c" + seed, file, update);
                    file.close();
                    file = next;
                } else {
                    file.append(update);
                }
                assertThat(file.generation()).isEqualTo(write);
                assertThat(file.physicalOffset()).isEqualTo(write);
            }
            file.close();
            long newest = CatalogFile.in(disk, "c" + seed).stream()
                    .mapToLong(Long::longValue)
                    .max()
                    .orElseThrow();
            try (CatalogFile again = CatalogFile.open(disk, "c" + seed, newest)) {
                Map<CatalogKey, byte[]> found = again.read();
                assertThat(found).containsOnlyKeys(expected.keySet());
                found.forEach((key, data) -> assertThat(data).isEqualTo(expected.get(key)));
                assertThat(again.generation()).isEqualTo(40);
                assertThat(again.currentBytes()).as("it counts alike").isEqualTo(file.currentBytes());
            }
        }
        assertThat(disk.openFiles()).isZero();
    }

    private static CatalogUpdate update(long offset, Random random, Map<CatalogKey, byte[]> expected) {
        Map<CatalogKey, byte[]> puts = new HashMap<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            puts.put(new CatalogKey("queue", random.nextInt(20)), new byte[random.nextInt(500)]);
        }
        CatalogKey gone = new CatalogKey("queue", random.nextInt(20));
        Set<CatalogKey> deletes = puts.containsKey(gone) ? Set.of() : Set.of(gone);
        expected.keySet().removeAll(deletes);
        expected.putAll(puts);
        return new CatalogUpdate(offset, puts, deletes);
    }

    @Test
    void aFailedCreationLeavesNoFileOpenAndTheOldOneAsItWas() {
        CatalogFile old = CatalogFile.create(disk, "c", null, put(1));
        for (String step : new String[] {"write", "force", "sync"}) {
            disk.refuse(step, StoreError.DISK_FULL);
            assertThatThrownBy(() -> CatalogFile.create(disk, "c", old, put(2))).isInstanceOf(StoreException.class);
            assertThat(disk.openFiles()).as(step).isEqualTo(1);
        }
        old.append(put(2));
        assertThat(old.generation()).isEqualTo(2);
    }

    @Test
    void whatIsCopiedIsCheckedOnceMore() {
        CatalogFile old = CatalogFile.create(disk, "c", null, put(1));
        simulated.flipBit(old.path(), 50 * 8);
        assertThatThrownBy(() -> CatalogFile.create(disk, "c", old, put(2)))
                .hasMessageContaining("DAMAGED_CATALOG")
                .hasMessageContaining("a block is corrupt");
    }

    @Test
    void theRestOfAWriteThatNeverEndedIsCutOffBeforeTheNextOne() {
        CatalogFile file = CatalogFile.create(disk, "c", null, put(1));
        long whole = simulated.sizeOf(file.path());
        file.append(new CatalogUpdate(2, Map.of(new CatalogKey("queue", 9), new byte[1000]), Set.of()));
        disk.open(file.path(), false).truncate(whole + 500);
        file.close();
        try (CatalogFile again = CatalogFile.open(disk, "c", 1)) {
            assertThat(again.read()).containsOnlyKeys(new CatalogKey("queue", 1));
            again.append(put(3));
        }
        try (CatalogFile last = CatalogFile.open(disk, "c", 1)) {
            assertThat(last.read()).hasSize(1);
            assertThat(last.physicalOffset()).isEqualTo(3);
        }
    }

    private static CatalogUpdate put(long offset) {
        return new CatalogUpdate(offset, Map.of(new CatalogKey("queue", 1), new byte[] {(byte) offset}), Set.of());
    }
}

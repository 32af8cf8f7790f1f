package org.larchmq.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.Randomness;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;

class BackupManifestTest {
    private static final List<String> CONTENTS =
            List.of("commitlog/0.log", "commitlog/1.log", "commitlog/closed", "users.yaml");
    private static final List<String> LISTED = Stream.concat(CONTENTS.stream(), Stream.of("format", "id", "restored"))
            .toList();

    private static SimulatedDisk backup() {
        SimulatedDisk disk = new SimulatedDisk(1);
        new DataDirectory(disk).close();
        for (String path : CONTENTS) {
            try (DiskFile file = disk.open(path, true)) {
                file.write(ByteBuffer.allocate(10), 0);
            }
        }
        RestoreMarker.write(disk);
        BackupManifest.write(disk, LISTED);
        return disk;
    }

    @Test
    void aCopyThatLacksAnyFilesIsRefused() {
        List<String> all = Stream.concat(LISTED.stream(), Stream.of("manifest")).toList();
        for (int missing = 1; missing < 1 << all.size(); missing++) {
            SimulatedDisk copy = backup();
            for (int i = 0; i < all.size(); i++) if ((missing >> i & 1) == 1) copy.delete(all.get(i));
            List<String> left = all.stream().filter(copy::exists).toList();
            boolean looksNew = List.of("users.yaml").containsAll(left);
            if (!looksNew) assertRefused(copy, left);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"commitlog/1.log", "users.yaml", "format", "id", "manifest"})
    void aCopyWithATruncatedFileIsRefused(String path) {
        SimulatedDisk copy = backup();
        try (DiskFile file = copy.open(path, false)) {
            while (file.size() > 0) {
                file.truncate(file.size() - 1);
                assertRefused(copy, file.size());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFilesMayChangeOnceABrokerHasOpenedTheCopy(boolean isOlderRelease) {
        SimulatedDisk copy = backup();
        if (isOlderRelease) StoreIdFile.readOrCreate(copy, Randomness.secure(), true);
        else new DataDirectory(copy).close();
        copy.delete("commitlog/0.log");

        new DataDirectory(copy).close();
        copy.delete("id");
        assertThat(BackupManifest.applies(copy)).isFalse();
    }

    @Test
    void theRestoreMarkerMayBeDisabled() {
        SimulatedDisk copy = backup();
        copy.rename("restored", "restored.off");

        assertThat(BackupManifest.differences(copy)).isEmpty();
    }

    private static void assertRefused(SimulatedDisk copy, Object description) {
        assertThatThrownBy(() -> new DataDirectory(copy), "%s", description)
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("copy of a backup");
    }
}

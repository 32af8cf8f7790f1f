package org.larchmq.store.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.log.LogIndex;

class VolumesTest {
    private static final long MIB = 1 << 20;

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(longs = {100 * MIB, 1_000_000 * MIB})
    void theSpaceIsThatOfTheCommitLogsDisk(long logBytes) throws IOException {
        Volumes volumes = mount(Map.of(DataDirectory.COMMIT_LOG, new Store(logBytes)));

        assertThat(volumes.totalBytes()).isEqualTo(logBytes);
        assertThat(volumes.usableBytes()).isEqualTo(logBytes);
        assertThat(volumes.of(DataDirectory.CATALOG).usableBytes()).isEqualTo(200 * MIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", DataDirectory.QUEUES, DataDirectory.CATALOG, LogIndex.DIRECTORY})
    void theLogCountsAsFullWhileAnotherDiskIs(String directory) throws IOException {
        Store other = new Store(100_000 * MIB);
        Volumes volumes = mount(Map.of(DataDirectory.COMMIT_LOG, new Store(1000 * MIB), directory, other));

        other.usableBytes = 511 * MIB;
        assertThat(volumes.usableBytes()).isLessThan(Disk.defaultReservedBytes(volumes.totalBytes()));
        other.usableBytes = 512 * MIB;
        assertThat(volumes.usableBytes()).isEqualTo(1000 * MIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lost+found", ".snapshot", "System Volume Information"})
    void aNewVolumeCountsAsEmpty(String entry) throws IOException {
        Path kept =
                Files.createDirectories(data.resolve(DataDirectory.COMMIT_LOG).resolve(entry));

        try (DataDirectory directory = new DataDirectory(new NioDisk(data))) {
            assertThat(directory.disk().list(DataDirectory.COMMIT_LOG)).isEmpty();
        }
        assertThat(kept).isDirectory();
    }

    private Volumes mount(Map<String, Store> mounts) throws IOException {
        for (String directory : mounts.keySet()) Files.createDirectories(data.resolve(directory));
        Store root = new Store(200 * MIB);
        return new Volumes(
                data,
                path -> new Volume(
                        path,
                        Optional.of(mounts.getOrDefault(data.relativize(path).toString(), root))));
    }

    private static final class Store extends FileStore {
        private final long totalBytes;
        long usableBytes;

        Store(long totalBytes) {
            this.totalBytes = totalBytes;
            usableBytes = totalBytes;
        }

        @Override
        public long getTotalSpace() {
            return totalBytes;
        }

        @Override
        public long getUsableSpace() {
            return usableBytes;
        }

        @Override
        public long getUnallocatedSpace() {
            return usableBytes;
        }

        @Override
        public String name() {
            return "disk";
        }

        @Override
        public String type() {
            return "ext4";
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
            return false;
        }

        @Override
        public boolean supportsFileAttributeView(String name) {
            return false;
        }

        @Override
        public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
            return null;
        }

        @Override
        public Object getAttribute(String name) {
            return null;
        }
    }
}

package org.larchmq.store.io;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * The file system that holds a directory.
 *
 * @param store empty in a chroot without /proc, where sizes are requested by path
 */
@NullMarked
record Volume(Path directory, Optional<FileStore> store) {
    @FunctionalInterface
    private interface Measurement {
        long of(FileStore store) throws IOException;
    }

    /** Needs a file descriptor, unlike the measurements. */
    static Volume of(Path directory) {
        try {
            return new Volume(directory, Optional.of(Files.getFileStore(directory)));
        } catch (IOException e) {
            LoggerFactory.getLogger(Volume.class)
                    .debug("The file system of {} is not in the mount table", directory, e);
            return new Volume(directory, Optional.empty());
        }
    }

    boolean isSameAs(Volume other) {
        return store.equals(other.store) && (store.isPresent() || totalBytes() == other.totalBytes());
    }

    long usableBytes() {
        return measure(FileStore::getUsableSpace, File::getUsableSpace);
    }

    long totalBytes() {
        return measure(FileStore::getTotalSpace, File::getTotalSpace);
    }

    private long measure(Measurement byStore, ToLongFunction<File> byPath) {
        try {
            return store.isPresent() ? byStore.of(store.get()) : byPath.applyAsLong(directory.toFile());
        } catch (IOException e) {
            throw NioFailures.of(e, directory.toString(), StoreException.NO_OFFSET);
        }
    }
}

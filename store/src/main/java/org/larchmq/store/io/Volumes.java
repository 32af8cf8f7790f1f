package org.larchmq.store.io;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Measures the space of a data directory, whose subdirectories may be mount points or links to other disks. Thread safe. */
@NullMarked
final class Volumes {
    private static final String LOG_DIRECTORY = "commitlog";
    private static final List<String> DIRECTORIES = List.of(LOG_DIRECTORY, "queues", "catalog", "index");

    private final Map<String, Volume> byDirectory = new HashMap<>();
    private final Volume root;
    private final Volume log;
    private final List<Volume> others;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    Volumes(Path dataDirectory, Function<Path, Volume> lookup) {
        root = lookup.apply(dataDirectory);
        byDirectory.put("", root);
        for (String name : DIRECTORIES) {
            Path directory = dataDirectory.resolve(name);
            Volume volume = Files.isDirectory(directory) ? lookup.apply(directory) : root;
            if (!volume.isSameAs(root)) byDirectory.put(name, volume);
        }
        log = of(LOG_DIRECTORY);
        others = byDirectory.values().stream()
                .filter(volume -> !volume.isSameAs(log))
                .toList();
    }

    Volume of(String directory) {
        return byDirectory.getOrDefault(directory, root);
    }

    long totalBytes() {
        return log.totalBytes();
    }

    /**
     * The free space of the commit log's disk. Every message also needs space for its indexes, so while another disk is
     * below its own default reserve, the result stays below that of the log, and producers wait.
     */
    long usableBytes() {
        Optional<Volume> full = others.stream()
                .filter(volume -> volume.usableBytes() < Disk.defaultReservedBytes(volume.totalBytes()))
                .findFirst();
        boolean wasFull = hasWarned.getAndSet(full.isPresent());
        if (full.isEmpty()) return log.usableBytes();
        if (!wasFull) {
            LoggerFactory.getLogger(Volumes.class)
                    .warn(
                            "LMQ151 The disk of {} is nearly full, so the commit log cannot use the free space of its own disk."
                                    + " Remedy: free space there, or enlarge that disk",
                            full.get().directory());
        }
        return Math.min(
                Math.min(log.usableBytes(), full.get().usableBytes()), Disk.defaultReservedBytes(log.totalBytes()) / 2);
    }
}

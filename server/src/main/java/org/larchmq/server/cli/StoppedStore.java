package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.larchmq.broker.state.OldestWaiting;
import org.larchmq.cluster.member.Directory;
import org.larchmq.server.output.ReadProgress;
import org.larchmq.store.catalog.BackupManifest;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.CatalogContents;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.LogNeeds;
import org.larchmq.store.log.LogVerifier;
import org.larchmq.store.queue.ConsumeQueueStore;

/**
 * The data directory of a broker that is not running, kept from starting until this is closed. Unlike
 * {@link DataDirectory} it leaves the mark of an orderly stop where it is.
 */
final class StoppedStore implements AutoCloseable {
    private static final String LOCK = "lock"; // the file that DataDirectory locks

    private final Path directory;
    private final Disk disk;
    private final AutoCloseable lock;

    private StoppedStore(Path directory, Disk disk, AutoCloseable lock) {
        this.directory = directory;
        this.disk = disk;
        this.lock = lock;
    }

    /** @throws CommandException when no broker has used the directory, or one is running on it */
    static StoppedStore lock(Path directory) {
        return lock(directory, false);
    }

    /**
     * The same to look at only, which changes nothing: the directory may be a copy that cannot be written.
     *
     * @throws CommandException when no broker has used the directory, or one is running on it
     */
    static StoppedStore lockToRead(Path directory) {
        return lock(directory, true);
    }

    private static StoppedStore lock(Path directory, boolean readOnly) {
        if (!Files.isDirectory(directory.resolve(DataDirectory.COMMIT_LOG))) {
            throw new CommandException(
                    ExitCodes.FAILED, directory + " is not the data directory of a broker: it has no commit log");
        }
        if (!readOnly) DataOwner.requireForWriting(directory);
        Disk disk = readOnly ? NioDisk.readOnly(directory) : new NioDisk(directory);
        DataDirectory.requireSupportedFormat(disk); // entries of another format would look like corruption
        try {
            return new StoppedStore(directory, disk, disk.lock(LOCK));
        } catch (StoreException e) {
            if (e.error() != StoreError.ALREADY_LOCKED) throw e;
            throw new CommandException(
                    ExitCodes.FAILED,
                    "a broker is running on %s, or another command is using it. Remedy: larchmq stop --data %s"
                                    .formatted(directory, directory)
                            + ", or wait for that command",
                    e);
        }
    }

    /** Checks a copy of a backup before a command changes its users file, after which it would seem incomplete. */
    static void acceptBackup(Path directory) {
        if (!Files.isDirectory(directory) || !BackupManifest.applies(NioDisk.readOnly(directory))) return;
        BackupManifest.requireComplete(NioDisk.readOnly(directory));
        try (StoppedStore store = lock(directory)) {
            BackupManifest.discard(store.disk);
        }
    }

    Disk disk() {
        return disk;
    }

    /** Whether the directory is that of a cluster's broker. */
    boolean isMember() {
        return Directory.isMember(disk);
    }

    /** Keeps a cluster's broker from starting until {@code cluster recover} has run; does nothing for one that stands alone. */
    void leaveCluster() {
        if (isMember()) Directory.leaveCluster(disk);
    }

    /** Whether the broker refuses to start until {@code cluster recover} has run. */
    boolean needsRecover() {
        return isMember() && Directory.needsRecover(disk);
    }

    /** Shows how far the reading of the whole log has got. */
    ReadProgress progress() {
        return ReadProgress.onStandardError(logBytes(directory));
    }

    /** The size of the commit log files of a data directory. */
    static long logBytes(Path directory) {
        if (!Files.exists(directory.resolve(DataDirectory.COMMIT_LOG))) return 0;
        try (Stream<Path> segments = Files.list(directory.resolve(DataDirectory.COMMIT_LOG))) {
            return segments.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException e) {
            throw new CommandException(ExitCodes.FAILED, "the commit log in " + directory + " cannot be listed", e);
        }
    }

    /**
     * What the checkpoint expects of the log; nothing when there is none that can be read.
     *
     * @param unchecked is given a line for the operator when damage keeps that from being known
     */
    LogNeeds needs(Consumer<String> unchecked) {
        if (!Files.isDirectory(directory.resolve(DataDirectory.CATALOG))) return LogNeeds.flushedTo(0);
        try (Catalog catalog = new Catalog(disk, DataDirectory.CATALOG)) {
            return catalog.peek().map(found -> needs(found, unchecked)).orElse(LogNeeds.flushedTo(0));
        } catch (StoreException e) {
            if (e.error() != StoreError.DAMAGED_CATALOG) throw e;
            unchecked.accept("not checked: whether files at either end of the log are missing, since the checkpoint"
                    + " cannot be read: " + e.getMessage());
            return LogNeeds.flushedTo(0); // it is derived: the broker rebuilds it
        }
    }

    private LogNeeds needs(CatalogContents checkpoint, Consumer<String> unchecked) {
        long flushed = checkpoint.physicalOffset();
        if (flushed == 0 || startOffset() == 0) return LogNeeds.flushedTo(flushed);
        try (ConsumeQueueStore queues = new ConsumeQueueStore(disk, DataDirectory.QUEUES)) {
            return new LogNeeds(OldestWaiting.before(flushed, checkpoint.records(), queues), flushed);
        } catch (StoreException e) {
            unchecked.accept("not checked: whether the oldest files of the log are missing, since the queues cannot be"
                    + " read: " + e.getMessage());
            return LogNeeds.flushedTo(flushed); // queue pages are derived, too, and must not keep the log from a repair
        }
    }

    /** Where the first file of the log begins. */
    long startOffset() {
        return LogVerifier.startOffset(disk, DataDirectory.COMMIT_LOG);
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (Exception e) {
            throw new CommandException(ExitCodes.FAILED, "the lock of the data directory cannot be released", e);
        }
    }
}

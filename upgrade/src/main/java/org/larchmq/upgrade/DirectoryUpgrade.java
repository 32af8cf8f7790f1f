package org.larchmq.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.upkeep.FollowerStore;
import org.larchmq.broker.upkeep.LogOpening;
import org.larchmq.broker.upkeep.StoreRecovery;
import org.larchmq.store.catalog.Catalog;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Converts a data directory, and keeps the original store in its subdirectory {@value #ORIGINAL}. The directory itself
 * is never renamed, since it is often a mount point.
 *
 * <pre>
 * | format file | step                                            | after a crash                             |
 * | 1           | the new store is written to upgrade.partial/    | the old release starts; upgrade restarts  |
 * | 0           | old files move to format-1/, new files move in  | no release starts; upgrade resumes        |
 * | current     | done                                            |                                           |
 * </pre>
 */
@NullMarked
public final class DirectoryUpgrade {
    /** A complete data directory of format 1 once the conversion is done. */
    public static final String ORIGINAL = "format-1";

    private static final String PARTIAL = "upgrade.partial";
    private static final String FORMAT = "format";
    private static final String LOCK = "lock";
    private static final List<String> STORE_DIRECTORIES =
            List.of(DataDirectory.COMMIT_LOG, DataDirectory.QUEUES, DataDirectory.CATALOG);

    private final BrokerSettings settings;
    private final Path directory;
    private final Path usersFile;
    private final Function<Path, Disk> disks;

    /**
     * @param settings  supply the data directory and the sizes of the new store
     * @param usersFile is copied to the original, because the first start converts it
     * @param disks     opens a directory
     */
    public DirectoryUpgrade(BrokerSettings settings, Path usersFile, Function<Path, Disk> disks) {
        this.settings = settings;
        this.directory = settings.dataDirectory();
        this.usersFile = usersFile;
        this.disks = disks;
    }

    /**
     * Whether the directory has format 1, or an interrupted conversion.
     *
     * @throws StoreException UNSUPPORTED_FORMAT if it can be neither opened nor converted
     */
    public boolean isNeeded() {
        Disk disk = disks.apply(directory);
        int version = DataDirectory.readFormatVersion(disk);
        if (version < 0) {
            throw new UpgradeException(directory + " has no valid 'format' file. Remedy: check --data; if the file is"
                    + " corrupt, start the release that wrote the directory once, which rewrites it");
        }
        if (version <= DataDirectory.CONVERTIBLE_VERSION) return true;
        DataDirectory.requireSupportedFormat(disk);
        return false;
    }

    /**
     * Converts the directory if that is needed; durable on return.
     *
     * @param acceptLoss whether to continue if pending messages are missing from the log
     * @param progress   receives the bytes read, in total at most twice the size of the log
     * @return empty if an earlier run has written the new store
     */
    public Optional<UpgradeReport> run(boolean acceptLoss, IntConsumer progress) throws IOException {
        Disk disk = disks.apply(directory);
        AutoCloseable lock = disk.lock(LOCK);
        try (lock) {
            if (!isNeeded()) return Optional.empty();
            UpgradeReport report = null;
            if (DataDirectory.readFormatVersion(disk) == DataDirectory.CONVERTIBLE_VERSION) {
                checkLayout();
                report = prepare(disk, acceptLoss, progress);
                DataDirectory.markUpgrading(disk);
            }
            swap(disk);
            return Optional.ofNullable(report);
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("cannot unlock " + directory, e);
        }
    }

    private void checkLayout() throws IOException {
        if (Files.exists(directory.resolve(ORIGINAL))) {
            throw new UpgradeException(directory.resolve(ORIGINAL) + " already exists. Remedy: move it elsewhere");
        }
        for (String name : STORE_DIRECTORIES) {
            Path part = directory.resolve(name);
            if (Files.isSymbolicLink(part)
                    || (Files.exists(part) && !Files.getFileStore(part).equals(Files.getFileStore(directory)))) {
                throw new UpgradeException(part + " is a link or a mount point, so it cannot be swapped by renaming."
                        + " Remedy: copy the data directory to one file system (cp -RL), and upgrade the copy");
            }
        }
    }

    /** Does everything that needs disk space, inside {@value #PARTIAL}. */
    private UpgradeReport prepare(Disk disk, boolean acceptLoss, IntConsumer progress) throws IOException {
        deletePartial();
        try {
            UpgradeReport report = convert(disk, progress);
            if (report.missingMessages() > 0 && !acceptLoss) {
                throw new UpgradeException(
                        report.missingMessages() + " pending messages are missing from the commit log;"
                                + " nothing was changed. Remedy: restore the missing segment files, or, if 'larchmq repair'"
                                + " discarded the messages, repeat with --accept-loss");
            }
            disk.createDirectories(PARTIAL + "/" + ORIGINAL);
            keepCopy(disk, directory.resolve(FORMAT), FORMAT);
            if (Files.exists(usersFile)) keepCopy(disk, usersFile, "users.yaml");
            return report;
        } catch (IOException | RuntimeException e) {
            deletePartial();
            if (isDiskFull(e)) {
                throw new UpgradeException(
                        "the disk of " + directory + " is full; nothing was changed. Remedy: free"
                                + " space for a second copy of the pending messages, or upgrade a copy on a larger disk",
                        e);
            }
            throw e;
        }
    }

    private static boolean isDiskFull(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof StoreException known && known.error() == StoreError.DISK_FULL) return true;
        }
        return false;
    }

    private UpgradeReport convert(Disk disk, IntConsumer progress) {
        try (Format1Log source = new Format1Log(disk, progress);
                DataDirectory target = new DataDirectory(disks.apply(directory.resolve(PARTIAL)));
                Catalog catalog = new Catalog(target.disk(), DataDirectory.CATALOG)) {
            Format1State state = Format1Replay.recover(disk, source);
            FollowerStore store = new StoreRecovery(
                            settings, target.disk(), Clock.system(), Runnable::run, LogOpening.USUAL)
                    .open(catalog);
            UpgradeReport report;
            try {
                report = new StoreWriter(state, source, store.lead()).write();
            } finally {
                store.close();
            }
            target.markStopped();
            return report;
        }
    }

    private void keepCopy(Disk disk, Path file, String name) throws IOException {
        String path = PARTIAL + "/" + ORIGINAL + "/" + name;
        Path copied = Files.copy(file, directory.resolve(path)); // keeps the permissions, which may be read-only
        if (!copied.toFile().setWritable(true)) throw new IOException("cannot write to " + copied);
        try (DiskFile copy = disk.open(path, false)) {
            copy.force(true);
        }
        disk.syncDirectory(PARTIAL + "/" + ORIGINAL);
    }

    /** Idempotent: a name that is still in {@value #PARTIAL} has not been swapped yet. */
    private void swap(Disk disk) throws IOException {
        if (disk.exists(PARTIAL + "/" + ORIGINAL)) move(disk, ORIGINAL, PARTIAL, "");
        for (String name : disk.list(PARTIAL)) {
            if (name.equals(FORMAT) || name.equals(LOCK)) continue;
            // a refused start of the old release recreates its directories; deleting one fails unless it is empty
            if (disk.exists(ORIGINAL + "/" + name)) disk.delete(name);
            else if (disk.exists(name)) move(disk, name, "", ORIGINAL);
            move(disk, name, PARTIAL, "");
        }
        move(disk, FORMAT, PARTIAL, "");
        deletePartial();
    }

    private static void move(Disk disk, String name, String from, String to) {
        disk.rename(from.isEmpty() ? name : from + "/" + name, to.isEmpty() ? name : to + "/" + name);
        disk.syncDirectory(to);
        disk.syncDirectory(from);
    }

    private void deletePartial() throws IOException {
        if (!Files.exists(directory.resolve(PARTIAL))) return;
        try (Stream<Path> files = Files.walk(directory.resolve(PARTIAL))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }
}

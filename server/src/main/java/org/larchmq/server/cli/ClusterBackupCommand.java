package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.larchmq.server.json.Json;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.io.ReadPace;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.LogBackup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "backup",
        description = {
            "Copy what is committed from a running broker of a cluster, best a follower, into a new data directory.",
            "To restore, start a broker on a copy of that directory: alone, or with --bootstrap as the first of a new cluster."
        },
        mixinStandardHelpOptions = true)
final class ClusterBackupCommand implements Callable<Integer> {
    private static final int ATTEMPTS = 5;

    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Mixin
    private Output output;

    @Parameters(
            paramLabel = "TARGET",
            description = "A directory that does not exist yet. It appears when the backup is complete.")
    private Path target;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "How long to wait until the broker has all that is committed; ${DEFAULT-VALUE} if not given.")
    private String timeout;

    private long mark; // the copy goes up to here

    @Override
    public Integer call() throws IOException, InterruptedException {
        int timeoutSeconds = Numbers.seconds("--timeout", timeout);
        Path complete = target.toAbsolutePath().normalize();
        Path partial = Path.of(complete + ".partial");
        for (Path directory : List.of(complete, partial)) {
            if (Files.exists(directory))
                throw new CommandException(
                        ExitCodes.FAILED, directory + " exists already. Remedy: delete it, or name another target");
        }
        ClusterTarget.of(data.existing()).checkInStep();
        Files.createDirectories(partial.getParent());
        Files.copy(data.existing(), partial); // makes an empty directory with the same permissions
        long endOffset;
        try (DataDirectory copy = new DataDirectory(new NioDisk(partial))) {
            endOffset = copyLog(copy.disk(), timeoutSeconds);
        } catch (IOException | RuntimeException e) {
            delete(partial); // so that the command can be repeated
            throw e;
        }
        Files.move(partial, complete, StandardCopyOption.ATOMIC_MOVE);
        new NioDisk(complete.getParent()).syncDirectory("");
        String summary = "The backup in %s has the committed log up to %,d; every entry was checked."
                .formatted(target, endOffset);
        output.printDone(
                spec.commandLine().getOut(),
                Json.of("summary", summary, "directory", complete.toString(), "endOffset", endOffset));
        return ExitCodes.OK;
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    /** A replica that its leader has just called in step may have lost entries since, so its own files must prove it. */
    private String missing(LogBackup backup, long committed) {
        boolean isReady = backup.isReady();
        mark = backup.mark();
        if (mark >= committed) return isReady ? "" : "the broker writes nothing";
        return "the broker has the log up to %,d, and the cluster had committed up to %,d".formatted(mark, committed);
    }

    private long copyLog(Disk copy, int timeoutSeconds) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (String name : copy.list(DataDirectory.COMMIT_LOG)) copy.delete(DataDirectory.COMMIT_LOG + "/" + name);
            try (LogBackup backup = new LogBackup(NioDisk.readOnly(data.existing()), DataDirectory.COMMIT_LOG)) {
                long committed = ClusterTarget.of(data.existing()).checkInStep().committedOffset();
                ClusterTarget.await(
                        timeoutSeconds,
                        "back up another broker, and check the disk and the log of this one",
                        () -> missing(backup, committed));
                try {
                    return backup.copyTo(copy, mark, ReadPace.NONE);
                } catch (StoreException e) {
                    if (e.error() == StoreError.DISK_FULL || !backup.isOvertaken()) throw e;
                }
            }
        }
        throw new CommandException(
                ExitCodes.FAILED,
                "the broker has deleted parts of its log " + ATTEMPTS
                        + " times before they were copied. Remedy: back up to a faster disk, or when there is less traffic");
    }
}

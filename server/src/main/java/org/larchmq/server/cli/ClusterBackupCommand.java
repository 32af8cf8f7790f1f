package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.Callable;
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
    private static final int ATTEMPTS = 5, PROOF_SECONDS = 30;

    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Parameters(
            paramLabel = "TARGET",
            description = "A directory that does not exist yet. It appears when the backup is complete.")
    private Path target;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path complete = target.toAbsolutePath().normalize();
        Path partial = Path.of(complete + ".partial");
        for (Path directory : List.of(complete, partial)) {
            if (Files.exists(directory))
                throw new CommandException(
                        ExitCodes.FAILED, directory + " exists already. Remedy: delete it, or name another target");
        }
        ClusterTarget.of(data.existing()).checkInStep();
        Files.createDirectories(partial);
        long endOffset;
        try (DataDirectory copy = new DataDirectory(new NioDisk(partial))) {
            endOffset = copyLog(copy.disk());
        }
        Files.move(partial, complete, StandardCopyOption.ATOMIC_MOVE);
        new NioDisk(complete.getParent()).syncDirectory("");
        spec.commandLine()
                .getOut()
                .println("The backup in %s has the committed log up to %,d; every entry was checked."
                        .formatted(target, endOffset));
        return ExitCodes.OK;
    }

    private long copyLog(Disk copy) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (String name : copy.list(DataDirectory.COMMIT_LOG)) copy.delete(DataDirectory.COMMIT_LOG + "/" + name);
            try (LogBackup backup = new LogBackup(NioDisk.readOnly(data.existing()), DataDirectory.COMMIT_LOG)) {
                ClusterTarget.of(data.existing()).checkInStep(); // a replica that has begun anew lacks messages
                ClusterTarget.await(
                        PROOF_SECONDS,
                        "check its disk, or back up another broker",
                        () -> backup.isReady() ? "" : "the broker writes nothing");
                try {
                    return backup.copyTo(copy, ReadPace.NONE);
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

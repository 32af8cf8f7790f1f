package org.larchmq.server.cli;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.StoredRules;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.cluster.member.Directory;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.operation.ShardFields;
import org.larchmq.server.output.QuietLog;
import org.larchmq.server.output.ReadProgress;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.process.RunningBroker;
import org.larchmq.server.security.UsersFile;
import org.larchmq.store.catalog.BackupManifest;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.catalog.RestoreMarker;
import org.larchmq.store.io.Clock;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.NioDisk;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;
import org.larchmq.store.log.BackupLease;
import org.larchmq.store.log.LogBackup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code larchmq backup} and {@code larchmq cluster backup}. */
@NullMarked
@Command(
        name = "backup",
        description = {
            "Copy a broker's messages and users into a new data directory, while it runs.",
            "In a cluster, prefer a follower. To restore, start a broker on a copy of the backup: standalone, or with"
                    + " --bootstrap as the first member of a new cluster."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    private static final int ATTEMPTS = 5;
    private static final String USERS = "users.yaml";
    private static final String FORMAT = "format";

    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Mixin
    private SettingOptions settings;

    @Mixin
    private Output output;

    @Parameters(
            paramLabel = "TARGET",
            description = "A directory that does not exist yet. It appears when the backup is complete.")
    private Path target;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait until a cluster member has all committed entries. Default: 30.")
    private String timeout = "30";

    @Option(
            names = "--all-shards",
            description = "Copy all shards of the cluster as of one moment, from their leaders, into TARGET/SHARD.")
    private boolean allShards;

    private long mark; // the copy goes up to here

    @Override
    public Integer call() throws IOException, InterruptedException {
        int timeoutSeconds = Numbers.seconds("--timeout", timeout);
        Path source = data.existing();
        Path complete = target.toAbsolutePath().normalize();
        Path partial = Path.of(complete + ".partial");
        for (Path directory : List.of(complete, partial)) {
            if (Files.exists(directory)) {
                throw new CommandException(
                        ExitCodes.FAILED, directory + " exists already. Remedy: delete it, or name another target");
            }
        }
        if (complete.startsWith(source.toAbsolutePath().normalize().resolve(DataDirectory.COMMIT_LOG))) {
            throw new CommandException(
                    ExitCodes.USAGE,
                    target + " is inside the data directory's commit log. Remedy: name a directory outside " + source);
        }
        output.printDone(
                spec.commandLine().getOut(),
                allShards ? backUpAllShards(partial, complete) : backUpBroker(partial, complete, timeoutSeconds));
        return ExitCodes.OK;
    }

    private Map<String, Object> backUpAllShards(Path partial, Path complete) throws IOException {
        if (settings.areGiven() || spec.commandLine().getParseResult().hasMatchedOption("--timeout"))
            throw new CommandException(
                    ExitCodes.USAGE, "--all-shards takes neither settings nor --timeout. Remedy: leave them out");
        RunningBroker broker = BrokerTarget.in(data.directory());
        if (broker.adminUrl().isEmpty())
            throw new CommandException(
                    ExitCodes.FAILED,
                    "the broker runs with admin.port: off. Remedy: use another broker, or restart it with a port");
        AdminClient client = AdminClient.of(broker);
        Map<String, Long> endOffsets = new LinkedHashMap<>();
        long sizeBytes = 0;
        createLikeSource(partial);
        try {
            try (ClusterSnapshot snapshot = new ClusterSnapshot(client)) {
                List<String> shards = snapshot.take();
                sizeBytes = snapshot.sizeBytes();
                try (ReadProgress progress = ReadProgress.onStandardError(sizeBytes)) {
                    for (String shard : shards) {
                        createLikeSource(partial.resolve(shard));
                        try (DataDirectory copy = new DataDirectory(new NioDisk(partial.resolve(shard)))) {
                            endOffsets.put(shard, snapshot.copy(shard, copy.disk(), progress));
                        }
                    }
                }
            }
            // this replays each log, which could outlast the leases if it came between the copies
            for (String shard : endOffsets.keySet()) {
                Disk copy = new NioDisk(partial.resolve(shard));
                extractUsers(copy, partial.resolve(shard));
                markAsBackup(new RemoteLogDisk(client, shard), partial.resolve(shard));
            }
            new NioDisk(partial).syncDirectory("");
        } catch (IOException | RuntimeException e) {
            delete(partial);
            if (isDiskFull(e)) throw diskFull(sizeBytes, e);
            throw e;
        }
        publish(partial, complete);
        String summary = "The backup in %s has all shards as of one moment: %s. Every entry was checked."
                .formatted(target, String.join(", ", endOffsets.keySet()));
        return Json.of("summary", summary, "directory", complete.toString(), "endOffsets", endOffsets);
    }

    private Map<String, Object> backUpBroker(Path partial, Path complete, int timeoutSeconds)
            throws IOException, InterruptedException {
        Path source = data.directory();
        Disk disk = NioDisk.readOnly(source);
        DataDirectory.requireSupportedFormat(disk);
        BackupManifest.requireComplete(disk);
        boolean isMember = Directory.isMember(disk) || disk.exists(Directory.ADDRESS);
        if (isMember) {
            ClusterTarget.of(source).checkInStep();
        } else if (disk.list(DataDirectory.COMMIT_LOG).isEmpty()) {
            throw new CommandException(
                    ExitCodes.FAILED, source + " has no commit log. Remedy: give a broker's data directory");
        }

        Object warningBefore = isMember ? null : status().get("backupWarning");
        createLikeSource(partial);
        long endOffset;
        try (DataDirectory copy = new DataDirectory(new NioDisk(partial))) {
            endOffset = copyLog(disk, copy.disk(), isMember, timeoutSeconds);
            if (isMember) extractUsers(copy.disk(), partial);
            else copyUsers(partial);
            markAsBackup(disk, partial);
        } catch (IOException | RuntimeException e) {
            delete(partial); // so that the command can be repeated
            if (isDiskFull(e)) throw diskFull(StoppedStore.logBytes(source), e);
            throw e;
        }
        publish(partial, complete);
        int users = new UsersFile(complete.resolve(USERS)).rules().users().size();
        String summary = "The backup in %s has the committed log up to %,d; every entry was checked. It has %s."
                        .formatted(target, endOffset, Words.count(users, "user"))
                + (isMember ? shardReminder() : "");
        Map<String, Object> result =
                Json.of("summary", summary, "directory", complete.toString(), "endOffset", endOffset, "users", users);
        Object warning = isMember ? null : status().getOrDefault("backupWarning", warningBefore);
        if (warning != null) {
            result.put("warning", warning);
            spec.commandLine().getErr().println(warning);
        }
        return result;
    }

    /** Makes an empty directory with the permissions of the data directory. */
    private void createLikeSource(Path directory) throws IOException {
        try {
            Files.createDirectories(directory.getParent());
            Files.copy(data.directory(), directory);
        } catch (FileSystemException e) {
            throw new CommandException(
                    ExitCodes.FAILED,
                    "cannot create a directory in " + directory.getParent()
                            + (e.getReason() == null ? "" : " (" + e.getReason() + ")")
                            + ". Remedy: name a target in a directory that this user can write to",
                    e);
        }
    }

    private static void publish(Path partial, Path complete) throws IOException {
        Files.move(partial, complete, StandardCopyOption.ATOMIC_MOVE);
        new NioDisk(complete.getParent()).syncDirectory("");
    }

    private static boolean isDiskFull(Exception e) {
        return e instanceof StoreException failure && failure.error() == StoreError.DISK_FULL;
    }

    private CommandException diskFull(long neededBytes, Exception cause) {
        return new CommandException(
                ExitCodes.FAILED,
                "the disk of " + target + " is full. Remedy: choose a target with " + Words.size(neededBytes)
                        + " of free space",
                cause);
    }

    /** Empty if the cluster is known to have one shard. */
    private String shardReminder() {
        Map<String, Object> status = status();
        Object shard = status.get(ShardFields.SHARD);
        if (shard == null && !status.isEmpty()) return "";
        return " It covers only " + (shard == null ? "this broker's shard" : "shard '" + shard + "'")
                + "; use --all-shards to back up a cluster with several shards.";
    }

    /** Empty if the broker cannot be asked. */
    private Map<String, Object> status() {
        try {
            Optional<RunningBroker> broker = RunningBroker.read(data.directory())
                    .filter(found ->
                            !found.adminUrl().isEmpty() && found.process().isPresent());
            return broker.isEmpty() ? Map.of() : AdminClient.of(broker.get()).call("status", Map.of());
        } catch (IOException | AdminException e) {
            return Map.of();
        }
    }

    private long copyLog(Disk source, Disk copy, boolean isMember, int timeoutSeconds)
            throws IOException, InterruptedException {
        try (var lease = new BackupLease(new NioDisk(data.directory()), DataDirectory.COMMIT_LOG, Clock.system())) {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                for (String name : copy.list(DataDirectory.COMMIT_LOG))
                    copy.delete(DataDirectory.COMMIT_LOG + "/" + name);
                try (LogBackup backup = new LogBackup(source, DataDirectory.COMMIT_LOG)) {
                    if (isMember) awaitCommitted(backup, timeoutSeconds);
                    else mark = backup.writtenOffset();
                    try (ReadProgress progress = ReadProgress.onStandardError(mark - backup.startOffset())) {
                        return backup.copyTo(copy, mark, bytes -> {
                            lease.renew();
                            progress.read(bytes);
                        });
                    } catch (StoreException e) {
                        if (e.error() == StoreError.DISK_FULL || !backup.isOvertaken()) throw e;
                    }
                }
            }
        }
        throw new CommandException(
                ExitCodes.FAILED,
                "the broker deleted log segments before they were copied, " + ATTEMPTS
                        + " times. Remedy: run the backup as the broker's user, and free space on the broker's disk");
    }

    /** A replica that its leader has just reported in sync may have lost entries since, so its own files must prove it. */
    private void awaitCommitted(LogBackup backup, int timeoutSeconds) throws IOException, InterruptedException {
        long committed = ClusterTarget.of(data.directory()).checkInStep().committedOffset();
        ClusterTarget.await(
                timeoutSeconds, "back up another broker, and check the disk and the log of this one", () -> {
                    boolean isReady = backup.isReady();
                    mark = backup.mark();
                    if (mark >= committed) return isReady ? "" : "the broker writes nothing";
                    return "the broker has the log up to %,d, and the cluster had committed up to %,d"
                            .formatted(mark, committed);
                });
    }

    /** A cluster keeps its users in the log, where a standalone broker would not look for them. */
    private static void extractUsers(Disk copy, Path directory) {
        QuietLog.during(() -> StoredRules.read(BrokerSettings.defaults(directory), copy))
                .ifPresent(rules -> new UsersFile(directory.resolve(USERS))
                        .change(none -> rules)
                        .join());
    }

    private void copyUsers(Path directory) throws IOException {
        Path users = usersFile();
        if (Files.notExists(users)) return;
        AccessRules rules = new UsersFile(users).rules();
        new UsersFile(directory.resolve(USERS)).change(none -> rules).join();
    }

    /** Asks the broker if possible, since it may run with other settings than this command. */
    private Path usersFile() throws IOException {
        Optional<RunningBroker> broker = settings.areGiven()
                ? Optional.empty()
                : RunningBroker.read(data.directory())
                        .filter(found ->
                                !found.adminUrl().isEmpty() && found.process().isPresent());
        if (broker.isEmpty()) return settings.load().usersFile(data.directory());
        List<Configuration.Given> inForce =
                Json.objects(AdminClient.of(broker.get())
                                .call("settings", Map.of())
                                .get("items"))
                        .stream()
                        .filter(setting -> "security.usersFile".equals(setting.get("name")))
                        .map(setting -> Configuration.Given.parse("security.usersFile=" + setting.get("value")))
                        .toList();
        return Configuration.load(Optional.empty(), Map.of(), inForce).usersFile(data.directory());
    }

    /** The release that wrote the source must be able to open the backup. Call it last, since the format only rises. */
    private static void markAsBackup(Disk source, Path directory) throws IOException {
        Disk copy = new NioDisk(directory);
        try (DiskFile original = source.open(FORMAT, false);
                DiskFile format = copy.open(FORMAT, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) original.size());
            original.read(bytes, 0);
            format.write(bytes.flip(), 0);
            format.force(true);
        }
        RestoreMarker.write(copy);
        try (Stream<Path> files = Files.walk(directory)) {
            BackupManifest.write(
                    copy,
                    files.filter(Files::isRegularFile)
                            .map(file -> directory.relativize(file).toString().replace(File.separatorChar, '/'))
                            .filter(path -> !path.endsWith("lock"))
                            .sorted()
                            .toList());
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }
}

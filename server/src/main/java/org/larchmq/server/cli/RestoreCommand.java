package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.administration.RestorePoints;
import org.larchmq.message.Instants;
import org.larchmq.server.json.Json;
import org.larchmq.server.output.ReadProgress;
import org.larchmq.server.security.PrivateFile;
import org.larchmq.store.archive.CorruptArchiveException;
import org.larchmq.store.archive.RestorePlan;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.NioDisk;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code larchmq restore}. */
@Command(
        name = "restore",
        description = {
            "Write a backup as of a point in time, from the archive of 'backup --follow'.",
            "Find the time with --list. Then start a broker on the result, as on any other backup."
        },
        mixinStandardHelpOptions = true)
@NullMarked
final class RestoreCommand implements Callable<Integer> {
    private static final String LATEST = "latest";
    private static final long NO_TIME = Long.MIN_VALUE;
    private static final int MAX_NAMED = 10;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Mixin
    private RestoreDrill drill;

    @Parameters(
            index = "0",
            paramLabel = "ARCHIVE",
            description = "The archive, or ARCHIVE/SHARD for one of its shards. It is only read.")
    private Path archive;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DIR",
            description = "A directory that does not exist yet. It appears when the backup is complete."
                    + " With --drill, an existing one; default: the system's temporary directory.")
    private @Nullable Path target;

    @Option(names = "--list", description = "Show the restorable times, and the purges and deletions among them.")
    private boolean list;

    @Option(names = "--verify", description = "With --list or --drill, also read and check every archived entry.")
    private boolean verify;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            description =
                    "A time such as 2030-01-31T10:41:00Z, a local time as in the broker's log, '10min ago', or 'latest'.")
    private @Nullable String to;

    @Option(
            names = "--range",
            paramLabel = "NUMBER",
            description =
                    "Use only this range of --list, if ranges overlap, or the log was replaced or shortened between them.")
    private @Nullable String rangeNumber;

    @Override
    public Integer call() throws IOException {
        if (drill.isAsked()) return drill();
        if (list && to == null && target == null && rangeNumber == null)
            return list(new ArchiveListing(archive, NO_TIME, verify));
        if (list || verify || to == null || target == null)
            throw new CommandException(
                    ExitCodes.USAGE,
                    "the arguments are incomplete or conflict. Remedy: run 'larchmq restore ARCHIVE --list',"
                            + " or 'larchmq restore ARCHIVE --to TIME DIR'");
        long millis = to.equals(LATEST) ? NO_TIME : parse(to);
        BackupTarget backup = new BackupTarget(target, archive);
        ArchiveListing listing = new ArchiveListing(archive, millis, false);
        ArchiveListing.Moment moment = choose(listing, millis);
        write(moment, backup);
        listing.problems()
                .forEach(problem ->
                        spec.commandLine().getErr().println("Other times may not be restorable: " + problem));
        if (millis == NO_TIME && rangeNumber == null && !listing.newFullCopies().isEmpty())
            spec.commandLine()
                    .getErr()
                    .println("Warning: " + newest(listing.newFullCopies())
                            + ". If the broker lost log segments or started on a snapshot at that time, also restore the"
                            + " earlier range with --range.");
        String contents = listing.hasAllShards()
                ? "all shards as of their common point at " + time(moment.millis()) + ": "
                        + String.join(", ", moment.plans().keySet())
                : "the state as of " + time(moment.millis());
        output.printDone(
                spec.commandLine().getOut(),
                Json.of(
                        "summary",
                        "The backup in " + target + " has " + contents + ". Every entry was checked.",
                        "directory",
                        backup.complete().toString(),
                        "time",
                        time(moment.millis())));
        return ExitCodes.OK;
    }

    private int drill() throws IOException {
        if (list || to != null || rangeNumber != null)
            throw new CommandException(
                    ExitCodes.USAGE, "--drill takes no --list, --to or --range. Remedy: leave them out");
        Path scratch = target != null ? target : Path.of(System.getProperty("java.io.tmpdir"));
        output.printDone(spec.commandLine().getOut(), drill.run(archive, scratch, verify, this::write));
        return ExitCodes.OK;
    }

    private static long parse(String text) {
        return Instants.parse(text, ZonedDateTime.now(), Instants.Direction.PAST)
                .filter(time -> time.getEpochSecond() >= 0 && time.getEpochSecond() < Long.MAX_VALUE / 1000)
                .orElseThrow(() -> new CommandException(
                        ExitCodes.USAGE,
                        "--to is '" + text
                                + "'. Remedy: give a time such as 2030-01-31T10:41:00Z, a local time as in the broker's log,"
                                + " '10min ago', or 'latest'"))
                .toEpochMilli();
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    private int list(ArchiveListing listing) {
        List<ArchiveListing.Range> covered = listing.ranges();
        List<Map<String, Object>> ranges = new ArrayList<>();
        for (ArchiveListing.Range range : covered)
            ranges.add(Json.of(
                    "range",
                    ranges.size() + 1,
                    "earliest",
                    time(range.fromMillis()),
                    "latest",
                    time(range.latest().millis())));
        long oldestMillis = covered.stream()
                .mapToLong(ArchiveListing.Range::fromMillis)
                .min()
                .orElse(Long.MAX_VALUE);
        List<String> notes = new ArrayList<>(listing.changesOfStore());
        List<Map<String, Object>> commands = new ArrayList<>();
        for (Map.Entry<String, RestorePoints.Command> noted : listing.commands()) {
            RestorePoints.Command command = noted.getValue();
            if (command.startedMillis() <= oldestMillis) continue;
            long before = command.startedMillis() - 1;
            // a time after the last point may still be covered by the next one
            boolean isInGap = covered.stream()
                            .noneMatch(range -> range.fromMillis() <= before
                                    && before <= range.latest().millis())
                    && covered.stream().anyMatch(range -> range.fromMillis() > before);
            commands.add(Json.of(
                    "restoreTo",
                    time(before),
                    "command",
                    command.name(),
                    "target",
                    command.target(),
                    "user",
                    command.user(),
                    "shard",
                    noted.getKey()));
            if (isInGap)
                notes.add("no range covers " + time(before)
                        + "; 'larchmq undo' may still bring back what that command has removed");
        }
        List<String> problems = listing.problems();
        PrintWriter out = spec.commandLine().getOut();
        if (output.isForPeople()) {
            out.print(ranges.isEmpty() ? "No time can be restored.\n" : Tables.table(ranges));
            notes.forEach(note -> out.println("Note: " + note + "."));
            if (!commands.isEmpty()) out.print("\n" + Tables.table(commands));
            out.flush();
            problems.forEach(spec.commandLine().getErr()::println);
        } else {
            output.print(out, Json.of("ranges", ranges, "commands", commands, "notes", notes, "problems", problems));
        }
        return problems.isEmpty() ? ExitCodes.OK : ExitCodes.DAMAGED;
    }

    private ArchiveListing.Moment choose(ArchiveListing listing, long millis) {
        List<ArchiveListing.Range> ranges = listing.ranges();
        if (rangeNumber != null) {
            int number = Numbers.atLeastOne("--range", rangeNumber);
            if (number > ranges.size()) throw refusal(listing, "there is no range " + number, "choose one of these");
            ranges = List.of(ranges.get(number - 1));
        }
        if (ranges.isEmpty())
            throw refusal(
                    listing,
                    "no time can be restored",
                    "wait for the backup's first point, or copy the whole archive again");
        if (millis == NO_TIME) {
            if (rangeNumber == null && !listing.problems().isEmpty())
                throw refusal(
                        listing,
                        "the latest time is uncertain",
                        "copy the whole archive again, add --range, or name a covered time");
            if (rangeNumber == null && !listing.changesOfStore().isEmpty())
                throw refusal(
                        listing, newest(listing.changesOfStore()), "add --range with the one whose data you want");
            return ranges.getLast().latest();
        }
        List<ArchiveListing.Moment> found =
                ranges.stream().flatMap(range -> range.wanted().stream()).toList();
        if (found.size() > 1)
            throw refusal(
                    listing, to + " is in several ranges, because a clock was set back", "choose one with --range");
        if (found.isEmpty())
            throw refusal(
                    listing,
                    time(millis) + " cannot be restored",
                    "name a covered time"
                            + (listing.hasAllShards()
                                    ? ", wait a minute if it is more recent than the last common point, or restore a single shard from "
                                            + archive.resolve("SHARD")
                                    : ""));
        return found.get(0);
    }

    private static CommandException refusal(ArchiveListing listing, String reason, String remedy) {
        List<String> problems = listing.problems();
        List<String> ranges = new ArrayList<>();
        for (ArchiveListing.Range range : listing.ranges())
            ranges.add(time(range.fromMillis()) + " to " + time(range.latest().millis()) + " (range "
                    + (ranges.size() + 1) + ")");
        return new CommandException(
                problems.isEmpty() ? ExitCodes.FAILED : ExitCodes.DAMAGED,
                reason + (problems.isEmpty() ? "" : "; " + newest(problems))
                        + (ranges.isEmpty() ? "" : ". The archive covers " + newest(ranges)) + ". Remedy: " + remedy);
    }

    private static String newest(List<String> items) {
        int omitted = Math.max(0, items.size() - MAX_NAMED);
        return String.join(", ", items.subList(omitted, items.size()))
                + (omitted > 0 ? ", and " + omitted + " more that --list shows" : "");
    }

    private Path write(ArchiveListing.Moment moment, BackupTarget backup) throws IOException {
        long sizeBytes = moment.plans().values().stream()
                .mapToLong(RestorePlan::sizeBytes)
                .sum();
        Path partial = backup.create("");
        try (ReadProgress progress = ReadProgress.onStandardError(sizeBytes)) {
            for (Map.Entry<String, RestorePlan> log : moment.plans().entrySet())
                write(
                        log.getValue(),
                        log.getKey().equals(ArchiveListing.ONE_LOG) ? partial : backup.create(log.getKey()),
                        progress);
        } catch (CorruptArchiveException e) {
            backup.discard();
            throw new CommandException(
                    ExitCodes.DAMAGED,
                    e.getMessage() + ". Remedy: copy that file again, or choose a time from 'larchmq restore " + archive
                            + " --list --verify'",
                    e);
        } catch (IOException | RuntimeException e) {
            backup.discard();
            backup.explainFullDisk(sizeBytes, e);
            throw e;
        }
        return backup.publish();
    }

    private static void write(RestorePlan plan, Path directory, ReadProgress progress) throws IOException {
        try (DataDirectory copy = new DataDirectory(new NioDisk(directory))) {
            Optional<String> users = plan.users();
            plan.writeLog(copy.disk(), DataDirectory.COMMIT_LOG, progress::read);
            if (users.isEmpty()) BackupTarget.extractUsers(copy.disk(), directory);
            else if (!users.get().isEmpty()) PrivateFile.write(directory.resolve(BackupTarget.USERS), users.get());
            BackupTarget.markAsBackup(plan.dataFormat(), directory);
        }
    }
}

package org.larchmq.server.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.administration.RestorePoints;
import org.larchmq.routing.Routes;
import org.larchmq.server.output.ReadProgress;
import org.larchmq.store.archive.ArchiveContents;
import org.larchmq.store.archive.CommonPoint;
import org.larchmq.store.archive.RestorePlan;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.NioDisk;

/** What can be restored from the archive of one log, or from that of all shards. */
@NullMarked
final class ArchiveListing {
    /** Common points that are further apart do not cover the time between them. */
    static final long MAX_POINT_GAP_MILLIS = 2 * ShardArchives.POINT_MILLIS;

    /** The key of an archive's only log. */
    static final String ONE_LOG = "";

    private final Path archive;
    private final long wantedMillis;
    private final Map<String, ArchiveContents> logs = new TreeMap<>();

    /** The plan for each shard, or for {@link #ONE_LOG}. */
    record Moment(long millis, Map<String, RestorePlan> plans) {
        static Moment of(RestorePlan plan) {
            return new Moment(plan.millis(), Map.of(ONE_LOG, plan));
        }

        /** Whether the shards that both have are the same stores. */
        boolean hasStoresOf(Moment other) {
            return plans.entrySet().stream()
                    .allMatch(log -> other.plans
                                    .getOrDefault(log.getKey(), log.getValue())
                                    .storeId()
                            == log.getValue().storeId());
        }

        /** Whether none of the shards that both have has begun a new full copy between them. */
        boolean hasFullCopiesOf(Moment other) {
            return plans.entrySet().stream()
                    .allMatch(log -> other.plans
                            .getOrDefault(log.getKey(), log.getValue())
                            .hasFullCopyOf(log.getValue()));
        }
    }

    /** Like {@link ArchiveContents.Range}, for all logs. */
    record Range(long fromMillis, Moment latest, Optional<Moment> wanted) {}

    ArchiveListing(Path archive, long wantedMillis, boolean verifiesEntries) {
        this.archive = archive;
        this.wantedMillis = wantedMillis;
        List<String> names = logsIn(archive);
        try (ReadProgress progress = ReadProgress.onStandardError(verifiesEntries ? sizeBytes(names) : 0)) {
            for (String name : names) {
                Disk disk = NioDisk.readOnly(archive.resolve(name));
                logs.put(
                        name,
                        verifiesEntries
                                ? ArchiveContents.verify(disk, wantedMillis, progress::read)
                                : ArchiveContents.read(disk, wantedMillis));
            }
        }
    }

    private static List<String> logsIn(Path archive) {
        if (isLog(archive)) return List.of(ONE_LOG);
        List<String> shards = Files.isDirectory(archive) ? shardsIn(archive) : List.of();
        if (!shards.isEmpty()) return shards;
        throw new CommandException(
                ExitCodes.FAILED,
                archive + " has no archive. Remedy: name a directory that 'larchmq backup --follow' has"
                        + " written. To restore an ordinary backup, start a broker on a copy of it");
    }

    static List<String> shardsIn(Path archive) {
        return NioDisk.readOnly(archive).list("").stream()
                .filter(name -> isLog(archive.resolve(name)))
                .toList();
    }

    private static boolean isLog(Path directory) {
        return Files.isDirectory(directory) && ArchiveContents.isArchive(NioDisk.readOnly(directory));
    }

    private long sizeBytes(List<String> names) {
        return names.stream()
                .map(archive::resolve)
                .flatMap(log -> NioDisk.readOnly(log).list("").stream().map(log::resolve))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    boolean hasAllShards() {
        return !logs.containsKey(ONE_LOG);
    }

    /** In the order in which they were archived. */
    List<Range> ranges() {
        ArchiveContents only = logs.get(ONE_LOG);
        if (only == null) return commonRanges();
        return only.ranges().stream()
                .map(range -> new Range(
                        range.fromMillis(),
                        Moment.of(range.latest()),
                        range.wanted().map(Moment::of)))
                .toList();
    }

    /** Describes each range that does not continue the data of the one before it. */
    List<String> changesOfStore() {
        List<Range> ranges = ranges();
        List<String> changes = new ArrayList<>();
        for (int i = 1; i < ranges.size(); i++) {
            Moment earlier = ranges.get(i - 1).latest;
            Moment later = ranges.get(i).latest;
            if (!later.hasStoresOf(earlier))
                changes.add("range " + (i + 1) + " is of another store than range " + i
                        + ", as after a start on an empty disk, a restore or a promotion");
            else if (isRewound(earlier, later))
                changes.add("range " + (i + 1) + " lacks the end of range " + i
                        + ", as after a loss of log segments or a start on a snapshot");
        }
        return changes;
    }

    /** Describes each range that cannot be checked against the one before it. Usually the backup has only fallen behind. */
    List<String> newFullCopies() {
        List<Range> ranges = ranges();
        return IntStream.range(1, ranges.size())
                .filter(i -> !ranges.get(i).latest.hasFullCopiesOf(ranges.get(i - 1).latest))
                .mapToObj(i -> "range " + (i + 1) + " begins a new full copy, and may lack the end of range " + i)
                .toList();
    }

    private boolean isRewound(Moment earlier, Moment later) {
        return logs.entrySet().stream().anyMatch(log -> {
            RestorePlan before = earlier.plans.get(log.getKey());
            RestorePlan after = later.plans.get(log.getKey());
            return before != null && after != null && log.getValue().isRewound(before, after);
        });
    }

    private List<Range> commonRanges() {
        List<Range> ranges = new ArrayList<>();
        ArchiveContents main = logs.get(Routes.MAIN);
        if (main == null) return ranges;
        Moment previous = null;
        for (CommonPoint point : main.commonPoints().keySet()) {
            Moment moment = momentOf(point);
            if (moment != null) {
                Range range = previous != null && continues(moment, previous)
                        ? ranges.removeLast()
                        : new Range(moment.millis, moment, Optional.empty());
                Optional<Moment> wanted = range.wanted;
                if (wantedMillis == moment.millis) wanted = Optional.of(moment);
                else if (range.latest.millis <= wantedMillis && wantedMillis < moment.millis)
                    wanted = Optional.of(range.latest);
                ranges.add(new Range(range.fromMillis, moment, wanted));
            }
            previous = moment;
        }
        return ranges;
    }

    private boolean continues(Moment moment, Moment previous) {
        return moment.hasFullCopiesOf(previous)
                && moment.millis >= previous.millis
                && moment.millis - previous.millis < MAX_POINT_GAP_MILLIS;
    }

    /** Returns null unless every shard can restore the point. */
    private @Nullable Moment momentOf(CommonPoint point) {
        Map<String, RestorePlan> plans = new LinkedHashMap<>();
        for (String shard : point.shards()) {
            ArchiveContents log = logs.get(shard);
            RestorePlan plan = log == null ? null : log.commonPoints().get(point);
            if (plan == null) return null;
            plans.put(shard, plan);
        }
        return new Moment(point.millis(), plans);
    }

    /** Returns the irreversible commands with their shards, oldest first. */
    List<Map.Entry<String, RestorePoints.Command>> commands() {
        return logs.entrySet().stream()
                .flatMap(log -> log.getValue().notes().stream()
                        .filter(note -> !RestorePoints.Command.isRemoval(note))
                        .map(note -> Map.entry(log.getKey(), RestorePoints.Command.decode(note))))
                .distinct()
                .sorted(Comparator.comparingLong(command -> command.getValue().startedMillis()))
                .toList();
    }

    /** Names the missing and corrupt files. */
    List<String> problems() {
        Set<String> problems = new LinkedHashSet<>();
        for (ArchiveContents log : logs.values()) {
            problems.addAll(log.problems());
            if (!hasAllShards()) continue;
            log.commonPoints().keySet().stream().reduce((older, newer) -> newer).stream()
                    .flatMap(newest -> newest.shards().stream())
                    .filter(shard -> !logs.containsKey(shard))
                    .forEach(shard -> problems.add(archive.resolve(shard) + " is missing"));
        }
        return List.copyOf(problems);
    }
}

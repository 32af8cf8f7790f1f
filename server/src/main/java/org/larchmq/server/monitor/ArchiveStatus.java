package org.larchmq.server.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;

/**
 * The progress of a continuous backup, which that process leaves in the data directory. The file outlives the process, so the broker
 * also reports a backup that has died. The broker never touches the archive itself, whose disk may hang.
 *
 * @param archivedAt  when the newest restorable point was taken, or when the backup was first run if there is none
 * @param problem     empty while the backup works
 * @param cannotStart whether the process has ended with that problem
 * @param sequences   the number of the newest file, by the name of each log's directory
 */
@NullMarked
public record ArchiveStatus(
        Path file,
        String archive,
        Instant archivedAt,
        String problem,
        boolean cannotStart,
        Map<String, Long> sequences) {
    private static final String UNREADABLE = "its status is unreadable";

    static final Duration MAX_AGE = Duration.ofMinutes(5);

    /** The problems of a backup that is on its way to its first point. */
    public static final String STARTING = "the backup is starting", COPYING = "the first copy is running";

    /** Lets a backup ride out a failover. */
    private static final Duration MAX_FAILING = Duration.ofSeconds(10);

    private static final String KIND = "archive";

    /** Returns the last status of an archive, or a new one. */
    public static ArchiveStatus of(Path dataDirectory, Path archive) {
        Path file = StatusFiles.of(dataDirectory, KIND, archive);
        String name = StatusFiles.nameOf(archive);
        if (!Files.exists(file)) return new ArchiveStatus(file, name, Instant.now(), "", false, Map.of());
        ArchiveStatus last = read(file);
        return new ArchiveStatus(file, name, last.archivedAt, "", false, last.sequences);
    }

    /** Whether the file exists but is damaged, as after a power loss, so that the newest sequence numbers are unknown. */
    public boolean isFileUnreadable() {
        return Files.exists(file) && read(file).problem.equals(UNREADABLE);
    }

    /** Returns the archive that is furthest behind; empty if no backup has followed this broker. */
    static Optional<ArchiveStatus> oldest(Path dataDirectory) {
        return all(dataDirectory).stream().findFirst();
    }

    /** Oldest first. */
    static List<ArchiveStatus> all(Path dataDirectory) {
        return StatusFiles.list(dataDirectory, KIND).stream()
                .map(ArchiveStatus::read)
                .sorted(Comparator.comparing(ArchiveStatus::archivedAt))
                .toList();
    }

    private static ArchiveStatus read(Path file) {
        try {
            Map<String, Object> json = StatusFiles.read(file);
            Map<String, Long> sequences = new TreeMap<>();
            Json.object(json.getOrDefault("sequences", Map.of()))
                    .forEach((log, last) -> sequences.put(log, (Long) last));
            return new ArchiveStatus(
                    file,
                    String.valueOf(json.get("archive")),
                    Instant.parse(String.valueOf(json.get("archivedAt"))),
                    String.valueOf(json.get("problem")),
                    Boolean.TRUE.equals(json.get("cannotStart")),
                    sequences);
        } catch (IOException | RuntimeException e) {
            Instant modified = Instant.ofEpochMilli(file.toFile().lastModified());
            return new ArchiveStatus(file, "an unknown directory", modified, UNREADABLE, false, Map.of());
        }
    }

    public ArchiveStatus with(Instant newArchivedAt, String newProblem) {
        return new ArchiveStatus(file, archive, newArchivedAt, newProblem, false, sequences);
    }

    public ArchiveStatus failedToStart(String reason) {
        return new ArchiveStatus(file, archive, archivedAt, reason, true, sequences);
    }

    public ArchiveStatus reached(String log, long sequence) {
        Map<String, Long> changed = new TreeMap<>(sequences);
        changed.put(log, sequence);
        return new ArchiveStatus(file, archive, archivedAt, problem, cannotStart, changed);
    }

    public void write() throws IOException {
        Map<String, Object> json = Json.of("archive", archive, "archivedAt", archivedAt.toString(), "problem", problem);
        json.putAll(Json.of("cannotStart", cannotStart, "sequences", sequences));
        StatusFiles.write(file, json);
    }

    /** Is never negative, so that a clock that was set back does not hide a dead backup. */
    Duration age(Instant now) {
        return Duration.between(archivedAt, now).abs();
    }

    Check check(Instant now) {
        boolean isFailing = !problem.isEmpty() && !problem.equals(STARTING) && !problem.endsWith(COPYING);
        return Check.of(
                Check.Name.ARCHIVE,
                cannotStart || age(now).compareTo(isFailing ? MAX_FAILING : MAX_AGE) > 0,
                false,
                "The archive in " + archive + " is " + Words.age(age(now).toSeconds()) + " behind"
                        + (cannotStart ? ", and its backup cannot start" : "")
                        + (problem.isEmpty() ? "" : ": " + problem),
                "Start 'larchmq backup --follow', or see its log. If you no longer use this archive, delete " + file);
    }
}

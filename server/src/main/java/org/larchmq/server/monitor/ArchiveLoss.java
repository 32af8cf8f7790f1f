package org.larchmq.server.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.json.Json;

/** Records that an archive has lost files. Its age cannot show that, because the backup continues with a new full copy. */
@NullMarked
public final class ArchiveLoss {
    private static final String KIND = "archive-loss";

    private static final Duration DOUBT_WARNING = Duration.ofDays(7);

    private ArchiveLoss() {}

    /** Makes the check warn until the lost points would have expired anyway. */
    public static void record(Path dataDirectory, Path archive, Instant at, Instant until) throws IOException {
        StatusFiles.write(
                StatusFiles.of(dataDirectory, KIND, archive),
                Json.of("archive", StatusFiles.nameOf(archive), "at", at.toString(), "until", until.toString()));
    }

    /** Makes the check warn that the backup cannot tell whether files were lost, unless it warns of a loss already. */
    public static void recordDoubt(Path dataDirectory, Path archive, Instant at) throws IOException {
        Path file = StatusFiles.of(dataDirectory, KIND, archive);
        if (Files.exists(file) && describe(file, at).isPresent()) return;
        Map<String, Object> json = Json.of("archive", StatusFiles.nameOf(archive), "at", at.toString());
        json.putAll(Json.of("until", at.plus(DOUBT_WARNING).toString(), "inDoubt", true));
        StatusFiles.write(file, json);
    }

    static List<Check> checks(Path dataDirectory, Instant now) {
        return StatusFiles.list(dataDirectory, KIND).stream()
                .flatMap(file -> describe(file, now).stream()
                        .map(detail -> new Check(
                                Check.Name.ARCHIVE,
                                Check.Status.WARNING,
                                detail,
                                "See what is left with 'larchmq restore ARCHIVE --list', and keep any copy of the archive. To accept the loss, delete "
                                        + file)))
                .toList();
    }

    private static Optional<String> describe(Path file, Instant now) {
        try {
            Map<String, Object> json = StatusFiles.read(file);
            if (now.isAfter(Instant.parse(String.valueOf(json.get("until"))))) return Optional.empty();
            String lost = Boolean.TRUE.equals(json.get("inDoubt"))
                    ? " had an unreadable status, and may have lost files"
                    : " has lost files";
            return Optional.of("The archive in " + json.get("archive") + lost + " from before " + json.get("at"));
        } catch (IOException | RuntimeException e) {
            return Optional.of("An archive has lost files, and the record of that is unreadable");
        }
    }
}

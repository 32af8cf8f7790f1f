package org.larchmq.peerbench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.json.JsonMapper;

/** One workload against one target in one round; a line of the results file. */
@NullMarked
public record Result(
        String target,
        Durability durability,
        Workload workload,
        Status status,
        String reason,
        Map<Metric, Double> metrics) {
    public enum Status {
        MEASURED,
        SKIPPED,
        FAILED
    }

    public static List<Result> readAll(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> JsonMapper.shared().readValue(line, Result.class))
                .toList();
    }

    void appendTo(Path file) throws IOException {
        Files.writeString(file, JsonMapper.shared().writeValueAsString(this) + "\n", StandardOpenOption.APPEND);
    }
}

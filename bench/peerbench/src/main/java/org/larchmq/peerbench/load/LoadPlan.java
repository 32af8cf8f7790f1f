package org.larchmq.peerbench.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.json.JsonMapper;

/** The instructions for one load JVM, passed as a JSON file. */
@NullMarked
public record LoadPlan(
        String target,
        Durability durability,
        Map<String, String> settings,
        List<Long> brokerPids,
        List<Workload> workloads,
        long warmUpMillis,
        long measureMillis,
        int backlog) {

    static LoadPlan read(Path file) {
        return JsonMapper.shared().readValue(file, LoadPlan.class);
    }

    public void write(Path file) {
        JsonMapper.shared().writeValue(file, this);
    }

    /** Workloads that only warm up the JVMs. */
    List<Workload> unrecorded() {
        return warmUpMillis == 0 ? List.of() : List.of(Workload.W3, Workload.W2, Workload.W1);
    }

    public Duration timeout() {
        return Duration.ofMinutes(3)
                .plusMillis(warmUpMillis + measureMillis)
                .multipliedBy(unrecorded().size() + workloads.size());
    }
}

package org.larchmq.peerbench;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.larchmq.peerbench.load.Durability;
import org.larchmq.peerbench.load.Metric;
import org.larchmq.peerbench.load.Result;
import org.larchmq.peerbench.load.Workload;

/** Summarizes the results over the rounds. */
@NullMarked
record Report(List<Result> results) {
    record Spread(double median, double lowest, double highest) {
        @Override
        public String toString() {
            if (lowest == highest) return format(median);
            return format(median) + " (" + format(lowest) + " to " + format(highest) + ")";
        }

        private static String format(double value) {
            return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%,.0f", value);
        }
    }

    boolean hasFailures() {
        return results.stream().anyMatch(result -> result.status() == Result.Status.FAILED);
    }

    List<String> targets() {
        return results.stream().map(Result::target).distinct().toList();
    }

    Optional<Spread> spread(String target, Durability durability, Workload workload, Metric metric) {
        List<Double> values = results.stream()
                .filter(result -> result.target().equals(target))
                .filter(result -> result.durability() == durability && result.workload() == workload)
                .flatMap(result -> Stream.ofNullable(result.metrics().get(metric)))
                .sorted()
                .toList();
        if (values.isEmpty()) return Optional.empty();
        int last = values.size() - 1;
        double median = (values.get(last / 2) + values.get((last + 1) / 2)) / 2;
        return Optional.of(new Spread(median, values.get(0), values.get(last)));
    }

    String markdown() {
        StringBuilder text = new StringBuilder("| Workload | Metric | " + String.join(" | ", targets()) + " |\n");
        text.append("|---".repeat(targets().size() + 2)).append("|\n");
        for (Durability durability : Durability.values()) {
            for (Workload workload : Workload.values()) {
                for (Metric metric : Metric.values()) text.append(row(durability, workload, metric));
            }
        }
        results.stream()
                .filter(result -> result.status() != Result.Status.MEASURED)
                .map(result -> "\n- %s: %s, %s %s: %s"
                        .formatted(
                                result.status(),
                                result.target(),
                                result.workload(),
                                result.durability(),
                                result.reason()))
                .distinct()
                .forEach(text::append);
        return text.append('\n').toString();
    }

    private String row(Durability durability, Workload workload, Metric metric) {
        List<String> cells = targets().stream()
                .map(target -> spread(target, durability, workload, metric)
                        .map(Spread::toString)
                        .orElse(""))
                .toList();
        if (cells.stream().allMatch(String::isEmpty)) return "";
        return "| %s %s | %s | %s |\n".formatted(workload, durability, metric.label(), String.join(" | ", cells));
    }
}

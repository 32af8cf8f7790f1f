package org.larchmq.server.monitor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The brokers of a cluster, as one of them sees them. Only the leader knows who is in step.
 *
 * @param leader  its address for other brokers; empty when nobody leads
 * @param problem why nobody leads; otherwise empty
 */
public record ClusterView(String name, String leader, String problem, int wantedReplicas, List<MemberView> brokers) {
    /** One broker. Figures that are not known, as of a broker that is away, are absent. */
    public record MemberView(
            String broker,
            String role,
            String state,
            String clients,
            String version,
            Optional<Long> behindBytes,
            Optional<Long> diskFreeBytes) {}

    static Optional<ClusterView> parse(String status) {
        List<Map<String, String>> lines = rows(status);
        if (lines.isEmpty()) return Optional.empty();
        List<MemberView> brokers = lines.stream()
                .skip(1)
                .filter(line -> line.containsKey("broker"))
                .map(line -> new MemberView(
                        line.get("broker"),
                        line.get("role"),
                        line.get("state"),
                        line.getOrDefault("clients", ""),
                        line.getOrDefault("version", ""),
                        Optional.ofNullable(line.get("behindBytes")).map(Long::valueOf),
                        Optional.ofNullable(line.get("freeBytes")).map(Long::valueOf)))
                .toList();
        Map<String, String> cluster = lines.get(0);
        return Optional.of(new ClusterView(
                cluster.getOrDefault("cluster", ""),
                cluster.getOrDefault("leader", ""),
                cluster.getOrDefault("problem", ""),
                Integer.parseInt(cluster.getOrDefault("wanted", "0")),
                brokers));
    }

    /** Splits what a member answers: lines of name=value with tabs between them. */
    public static List<Map<String, String>> rows(String text) {
        List<Map<String, String>> rows = new ArrayList<>();
        for (String line : text.split("\n")) {
            Map<String, String> row = new LinkedHashMap<>();
            for (String field : line.split("\t")) {
                int equals = field.indexOf('=');
                if (equals > 0) row.put(field.substring(0, equals), field.substring(equals + 1));
            }
            if (!line.isEmpty()) rows.add(row);
        }
        return rows;
    }
}

package org.larchmq.server.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.larchmq.server.json.Json;

/**
 * How a cluster is, for a person or for a program.
 *
 * @param cluster what its leader says of it
 * @param brokers what it says of each
 */
record ClusterReport(Map<String, String> cluster, List<Map<String, String>> brokers) {
    /** Brokers whose clocks are further apart do not lead while another one can. */
    private static final long MOST_APART_MILLIS = 500;

    boolean isServing() {
        return !leader().isEmpty();
    }

    /** Where the leader is reached; empty for nobody. */
    String leader() {
        return cluster.getOrDefault("leader", "");
    }

    int number(String field) {
        return Integer.parseInt(cluster.getOrDefault(field, "0"));
    }

    /** Up to where a majority has the log; only a leader says so. */
    long committedOffset() {
        return Long.parseLong(cluster.getOrDefault("committed", "0"));
    }

    // ---- replicas

    static boolean votes(Map<String, String> broker) {
        return !"learner".equals(broker.get("role"));
    }

    static boolean isInStep(Map<String, String> broker) {
        return "in step".equals(broker.get("state"));
    }

    /** Voters in step without one of them; null for all. */
    long inStepWithout(String id) {
        return brokers.stream()
                .filter(broker ->
                        votes(broker) && isInStep(broker) && !broker.get("id").equals(id))
                .count();
    }

    private long inStep() {
        return inStepWithout("");
    }

    /** Replicas that may be stopped now, one after the other, while clients are served. */
    private long spare() {
        return isServing() ? Math.max(0, inStep() - number("majority")) : 0;
    }

    /** Whether clients would be served without a broker. */
    boolean canSpare(String id) {
        return isServing() && inStepWithout(id) >= number("majority");
    }

    /** Whether the leader reaches less than a majority. It leads for a moment longer then, but can confirm nothing. */
    boolean hasLostMajority() {
        long reached = brokers.stream()
                .filter(broker -> votes(broker) && !"away".equals(broker.get("state")))
                .count();
        return isFromLeader() && reached < number("majority");
    }

    /** As {@link #inStepWithout}, and without those that are drained: they have been told that they may be stopped. */
    long stayingWithout(String id) {
        return brokers.stream()
                .filter(broker -> isStaying(broker) && !broker.get("id").equals(id))
                .count();
    }

    private static boolean isStaying(Map<String, String> broker) {
        return votes(broker) && isInStep(broker) && !"true".equals(broker.get("drained"));
    }

    Optional<Map<String, String>> broker(String id) {
        return brokers.stream().filter(broker -> id.equals(broker.get("id"))).findFirst();
    }

    /**
     * The brokers that an operator may mean.
     *
     * @param whom HOST:PORT for other brokers, or the first digits of an id
     */
    List<Map<String, String>> named(String whom) {
        return brokers.stream()
                .filter(broker -> whom.equals(broker.get("broker"))
                        || whom.matches("[0-9a-f]{4,16}") && broker.get("id").startsWith(whom))
                .toList();
    }

    /** @throws CommandException unless there is exactly one */
    Map<String, String> one(String whom) {
        return one(whom, named(whom));
    }

    static Map<String, String> one(String whom, List<Map<String, String>> found) {
        if (found.size() == 1) return found.get(0);
        if (found.isEmpty()) {
            throw new CommandException(
                    ExitCodes.NOT_FOUND,
                    "the cluster has no broker " + whom
                            + "; it may have been removed already. Remedy: 'larchmq cluster nodes' lists the addresses and ids"
                            + ", and these addresses are not those for clients");
        }
        String both = found.stream()
                .map(broker -> broker.get("id") + " (" + broker.get("role") + ", " + broker.get("state") + ")")
                .collect(Collectors.joining(" and "));
        throw new CommandException(
                ExitCodes.USAGE, whom + " means " + found.size() + " replicas: " + both + ". Remedy: give the id");
    }

    // ---- for people

    String text() {
        StringBuilder text = new StringBuilder(summary() + "\n" + leadership() + "\n");
        int width = brokers.stream()
                .mapToInt(broker -> broker.getOrDefault("broker", "").length())
                .max()
                .orElse(0);
        for (Map<String, String> broker : brokers) {
            text.append("  %%-%ds  %%-7s  %%-9s  clients %%s  %%s%%s\n"
                            .formatted(Math.max(1, width))
                            .formatted(
                                    broker.getOrDefault("broker", ""),
                                    broker.getOrDefault("role", ""),
                                    broker.getOrDefault("state", ""),
                                    broker.getOrDefault("clients", "-"),
                                    broker.getOrDefault("version", ""),
                                    notes(broker))
                            .stripTrailing())
                    .append('\n');
        }
        return text.toString();
    }

    private static String notes(Map<String, String> broker) {
        List<String> notes = new ArrayList<>();
        if ("true".equals(broker.get("drained"))) notes.add("drained");
        long aheadMillis = Long.parseLong(broker.getOrDefault("clockAheadMillis", "0"));
        if (Math.abs(aheadMillis) > MOST_APART_MILLIS) {
            notes.add("clock %,d ms %s".formatted(Math.abs(aheadMillis), aheadMillis > 0 ? "ahead" : "behind"));
        }
        if (broker.containsKey("otherSettings")) notes.add("differs in " + broker.get("otherSettings"));
        return notes.isEmpty() ? "" : "  " + String.join(", ", notes);
    }

    /** The first line, which is all that most readers need. */
    private String summary() {
        return "cluster " + cluster.get("cluster") + ": " + health() + "; safe to stop: " + safeToStop();
    }

    private boolean isFromLeader() {
        return "leader".equals(cluster.get("answers"));
    }

    private String health() {
        if (!isServing()) return "down; no client is served";
        if (!isFromLeader()) return "unknown; its leader does not answer";
        int missing = number("wanted") - number("replicas");
        String verdict = missing <= 0 && inStep() == number("replicas") ? "well" : "degraded";
        String more = missing > 0 ? ", " + missing + " more to start for " + number("wanted") : "";
        return verdict + "; " + inStep() + " of " + number("replicas") + " replicas in step" + more;
    }

    /** Names the running brokers that the majority does not count on, and those of which it can spare some. */
    private String safeToStop() {
        List<String> counted = new ArrayList<>();
        List<String> safe = new ArrayList<>();
        for (Map<String, String> broker : brokers) {
            if (isStaying(broker)) counted.add(broker.get("broker"));
            else if (!"away".equals(broker.get("state"))) safe.add(broker.get("broker"));
        }
        int spare = counted.size() - number("majority");
        if (!isServing() || !isFromLeader() || spare < 0) return "none";
        if (spare > 0) safe.add("any " + spare + " of " + String.join(", ", counted));
        return safe.isEmpty() ? "none" : String.join(" and ", safe);
    }

    private String leadership() {
        if (!isServing()) return cluster.getOrDefault("problem", "");
        if (!isFromLeader()) return leader() + " leads; what follows is what another broker knows";
        String copies = number("majority") == 1 ? "1 %s" : number("majority") + " %ss";
        String where = "async".equals(cluster.get("flush"))
                ? copies.formatted("machine") + ", and perhaps on no disk yet (store.flush=async)"
                : copies.formatted("disk");
        return leader() + " leads (epoch " + cluster.get("epoch") + "), a confirmed message is on " + where;
    }

    // ---- for programs

    String json() {
        return "{\n  \"serving\": " + isServing() + ",\n  \"safeToStop\": " + spare() + ",\n  \"cluster\": "
                + json(cluster) + ",\n  \"brokers\": " + brokersAsJson("  ") + "\n}\n";
    }

    String brokersAsJson(String indent) {
        String rows = brokers.stream().map(ClusterReport::json).collect(Collectors.joining(",\n  " + indent));
        return "[\n  " + indent + rows + "\n" + indent + "]";
    }

    private static String json(Map<String, String> row) {
        return row.entrySet().stream()
                .map(field -> Json.text(field.getKey()) + ": " + json(field.getKey(), field.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    /** An id of digits only is still a text. */
    private static String json(String name, String value) {
        boolean isPlain = value.matches("-?\\d{1,18}|true|false") && !name.equals("id") && !name.equals("cluster");
        return isPlain ? value : Json.text(value);
    }
}

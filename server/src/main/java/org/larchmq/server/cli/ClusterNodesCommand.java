package org.larchmq.server.cli;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "nodes",
        description = {
            "List the brokers of a cluster with their ids, how far each one is behind the leader, the room that its disk"
                    + " has, and by how much its clock is ahead of the leader's."
        },
        mixinStandardHelpOptions = true)
final class ClusterNodesCommand implements Callable<Integer> {
    private static final String UNKNOWN = "-";

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClusterTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException {
        ClusterReport report = target.report();
        String table = Tables.table(
                report.brokers().stream().map(ClusterNodesCommand::row).toList());
        output.print(spec.commandLine().getOut(), table, report.brokersAsJson("") + "\n");
        return ExitCodes.OK;
    }

    private static Map<String, String> row(Map<String, String> broker) {
        Map<String, String> row = new LinkedHashMap<>();
        row.put("id", broker.getOrDefault("id", UNKNOWN));
        row.put("broker", broker.getOrDefault("broker", UNKNOWN));
        row.put("role", broker.getOrDefault("role", UNKNOWN));
        row.put("state", broker.getOrDefault("state", UNKNOWN));
        row.put("behind", size(broker.get("behindBytes")));
        row.put("free", size(broker.get("freeBytes")));
        String aheadMillis = broker.get("clockAheadMillis");
        row.put("clock", aheadMillis == null ? UNKNOWN : "%+d ms".formatted(Long.parseLong(aheadMillis)));
        row.put("version", broker.getOrDefault("version", UNKNOWN));
        return row;
    }

    private static String size(String bytes) {
        if (bytes == null || bytes.startsWith("-")) return UNKNOWN;
        long left = Long.parseLong(bytes);
        if (left < 1 << 10) return left + " B";
        if (left < 1 << 20) return (left >> 10) + " KiB";
        return left < 1 << 30 ? (left >> 20) + " MiB" : (left >> 30) + " GiB";
    }
}

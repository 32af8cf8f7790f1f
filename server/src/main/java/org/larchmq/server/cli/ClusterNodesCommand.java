package org.larchmq.server.cli;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.cluster.status.ReplicaStatus;
import org.larchmq.cluster.status.ReplicaStatus.Heartbeat;
import org.larchmq.cluster.status.ReplicaStatus.ProcessInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "nodes",
        description = {
            "List the brokers of a cluster with their replica ids, replication lag, free disk space and clock skew."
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
        ClusterStatus report = target.report();
        String table = Tables.table(
                report.brokers().stream().map(ClusterNodesCommand::row).toList());
        output.print(spec.commandLine().getOut(), table, new ClusterReport(report).brokersAsJson("") + "\n");
        return ExitCodes.OK;
    }

    private static Map<String, String> row(ReplicaStatus broker) {
        Optional<Heartbeat> heartbeat = broker.heartbeat();
        Map<String, String> row = new LinkedHashMap<>();
        row.put("id", broker.id());
        row.put("broker", broker.address());
        row.put("role", broker.role().wireValue());
        row.put("state", broker.state().label());
        row.put("lag", size(heartbeat.flatMap(Heartbeat::lagBytes).orElse(-1L)));
        row.put("free", size(heartbeat.map(Heartbeat::freeBytes).orElse(-1L)));
        row.put(
                "clock",
                heartbeat
                        .map(last -> "%+d ms".formatted(last.clockAheadMillis()))
                        .orElse(UNKNOWN));
        row.put("version", broker.process().map(ProcessInfo::version).orElse(UNKNOWN));
        return row;
    }

    private static String size(long left) {
        if (left < 0) return UNKNOWN;
        if (left < 1 << 10) return left + " B";
        if (left < 1 << 20) return (left >> 10) + " KiB";
        return left < 1 << 30 ? (left >> 20) + " MiB" : (left >> 30) + " GiB";
    }
}

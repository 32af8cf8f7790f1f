package org.larchmq.server.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code larchmq cluster status}: asks one broker, and the leader that it names. */
@Command(
        name = "status",
        description = {
            "Show the leader, which replicas are in sync, and which brokers are safe to stop.",
            "Exit code 0 when the cluster serves clients, 1 when it does not."
        },
        mixinStandardHelpOptions = true)
final class ClusterStatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClusterTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException {
        ClusterReport report = new ClusterReport(target.report());
        output.print(spec.commandLine().getOut(), report.text(), report.json());
        return report.status().hasLeader() ? ExitCodes.OK : ExitCodes.FAILED;
    }
}

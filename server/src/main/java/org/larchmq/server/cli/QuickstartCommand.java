package org.larchmq.server.cli;

import java.util.concurrent.Callable;
import org.larchmq.server.trial.ClusterQuickstart;
import org.larchmq.server.trial.Quickstart;
import org.larchmq.server.trial.TrialException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "quickstart",
        description = {
            "Run a demo: send orders, kill the broker, restart it, and receive the remaining orders.",
            "With --cluster: run three brokers, and kill the leader while orders are sent.",
            "Uses a temporary directory and free ports, and leaves nothing behind."
        },
        mixinStandardHelpOptions = true)
final class QuickstartCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--cluster", description = "Run three brokers as a cluster.")
    private boolean cluster;

    @Override
    public Integer call() throws InterruptedException {
        var home = Distribution.home()
                .orElseThrow(() -> new CommandException(
                        ExitCodes.FAILED, "quickstart runs from the distribution: bin/larchmq quickstart"));
        try {
            if (cluster) new ClusterQuickstart(home, spec.commandLine().getOut()).run();
            else new Quickstart(home, spec.commandLine().getOut()).run();
            return ExitCodes.OK;
        } catch (TrialException e) {
            throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
        }
    }
}

package org.larchmq.server.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import javax.naming.NamingException;
import org.larchmq.server.trial.ClusterQuickstart;
import org.larchmq.server.trial.Quickstart;
import org.larchmq.server.trial.ShardQuickstart;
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
            "With --shards: add a shard under ordered load, and kill its leader.",
            "Uses a temporary directory and free ports, and leaves nothing behind."
        },
        mixinStandardHelpOptions = true)
final class QuickstartCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--cluster", description = "Run three brokers as a cluster.")
    private boolean cluster;

    @Option(names = "--shards", description = "Grow a cluster from one shard to two.")
    private boolean shards;

    @Override
    public Integer call() throws InterruptedException, IOException, NamingException {
        var home = Distribution.home()
                .orElseThrow(() -> new CommandException(
                        ExitCodes.FAILED, "quickstart runs from the distribution: bin/larchmq quickstart"));
        try {
            if (shards) new ShardQuickstart(home, spec.commandLine().getOut(), ClientCommands::connectionFactory).run();
            else if (cluster) new ClusterQuickstart(home, spec.commandLine().getOut()).run();
            else new Quickstart(home, spec.commandLine().getOut()).run();
            return ExitCodes.OK;
        } catch (TrialException e) {
            throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
        }
    }
}

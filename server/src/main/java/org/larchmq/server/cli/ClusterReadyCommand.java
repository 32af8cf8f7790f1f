package org.larchmq.server.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "ready",
        description = "Exit with 0 when the broker that --data or --seed names is in step; for scripts and probes.",
        mixinStandardHelpOptions = true)
final class ClusterReadyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClusterTarget target;

    @Override
    public Integer call() throws IOException {
        target.checkInStep();
        spec.commandLine().getOut().println("The broker at " + target.address() + " is in step.");
        return ExitCodes.OK;
    }
}

package org.larchmq.server.cli;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.larchmq.server.trial.ClassArchive;
import org.larchmq.server.trial.TrialException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "share-classes",
        description = {
            "Speed up startup by creating a class data sharing (CDS) archive for the installed Java version.",
            "Run it after installing LarchMQ and after each Java update. The archive is written to lib/;"
                    + " without a matching one, startup is slightly slower."
        },
        mixinStandardHelpOptions = true)
final class ShareClassesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--cluster", description = "Include the cluster classes, which also shortens the first failover.")
    private boolean forCluster;

    @Override
    public Integer call() throws InterruptedException {
        Path home = Distribution.home().orElseThrow(ShareClassesCommand::notInstalled);
        Path archive = Distribution.classArchive().orElseThrow(ShareClassesCommand::notInstalled);
        try {
            ClassArchive.make(home, archive, forCluster);
        } catch (TrialException e) {
            throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
        }
        spec.commandLine().getOut().println("Created the class data sharing archive " + archive);
        return ExitCodes.OK;
    }

    private static CommandException notInstalled() {
        return new CommandException(
                ExitCodes.FAILED, "share-classes runs from the distribution: bin/larchmq share-classes");
    }
}

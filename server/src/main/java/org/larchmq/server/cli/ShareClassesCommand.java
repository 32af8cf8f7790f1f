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
            "Make later starts faster: record the classes that a start needs, for the installed version of Java.",
            "Run it once after installing LarchMQ, and after an update of Java. Writes one file into lib/, from which"
                    + " starts take them; without a file that fits they are a little slower."
        },
        mixinStandardHelpOptions = true)
final class ShareClassesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--cluster",
            description = "Record a broker of a cluster, which also shortens the pause when it first takes over.")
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
        spec.commandLine().getOut().println("Starts take their classes from " + archive + " from now on");
        return ExitCodes.OK;
    }

    private static CommandException notInstalled() {
        return new CommandException(
                ExitCodes.FAILED, "share-classes runs from the distribution: bin/larchmq share-classes");
    }
}

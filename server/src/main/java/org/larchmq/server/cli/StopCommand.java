package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.larchmq.cluster.member.Directory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "stop",
        description = "Stop the broker that uses a data directory, in order, and wait until it has.",
        mixinStandardHelpOptions = true)
final class StopCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "How long to wait; ${DEFAULT-VALUE} if not given.")
    private String timeout;

    @Option(
            names = "--force",
            description = "Stop a broker of a cluster even when clients are served no more without it.")
    private boolean force;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        int timeoutSeconds = Numbers.seconds("--timeout", timeout);
        Path directory = data.directory();
        ProcessHandle broker = BrokerTarget.in(directory)
                .process()
                .orElseThrow(() -> new CommandException(ExitCodes.NOT_RUNNING, "no broker is running on " + directory));
        if (!force) checkSpared(directory);
        if (!broker.destroy()) {
            throw new CommandException(ExitCodes.FAILED, "process " + broker.pid() + " cannot be stopped by this user");
        }
        try {
            broker.onExit().get(timeoutSeconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new CommandException(
                    ExitCodes.FAILED,
                    "the broker, process %d, has not stopped within %d s, its log says how far it is. Remedy: wait, or kill -9 %d, which loses the non-persistent messages"
                            .formatted(broker.pid(), timeoutSeconds, broker.pid()));
        }
        spec.commandLine().getOut().println("LarchMQ, process " + broker.pid() + ", has stopped");
        return ExitCodes.OK;
    }

    /** @throws CommandException when the broker belongs to a cluster that serves clients, and would not without it */
    private static void checkSpared(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(Directory.ADDRESS))) return;
        String address = ClusterTarget.addressOf(directory);
        ClusterReport report;
        try {
            report = ClusterTarget.of(directory).report(address);
        } catch (IOException | CommandException e) {
            return; // it is not asked for what it cannot say
        }
        boolean isNeeded = report.isServing()
                && !report.hasLostMajority()
                && report.number("replicas") > 1
                && report.named(address).stream()
                        .anyMatch(broker -> ClusterReport.votes(broker) && !report.canSpare(broker.get("id")));
        if (!isNeeded) return;
        throw new CommandException(
                ExitCodes.FAILED,
                "without the broker at %s no client would be served: only %d of %d replicas are in step. Remedy: start the others"
                                .formatted(address, report.inStepWithout(""), report.number("replicas"))
                        + " first ('larchmq cluster status'), or stop it all the same with --force");
    }
}

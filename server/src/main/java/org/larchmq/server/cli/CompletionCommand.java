package org.larchmq.server.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code larchmq completion}. */
@Command(
        name = "completion",
        description = "Print completion for bash and zsh: source <(larchmq completion)",
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().getOut().println(picocli.AutoComplete.bash("larchmq", LarchCommand.commandLine()));
    }
}

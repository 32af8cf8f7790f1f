package org.larchmq.server.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code larchmq queue}, {@code topic}, {@code subscription}, {@code consumer}, {@code connection} and {@code dead}. */
@Command(mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND")
class GroupCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "one of " + String.join(", ", spec.subcommands().keySet()) + " is missing");
    }

    /** A group whose first command lists what there is. */
    static CommandLine of(String name, String description) {
        return empty(name, description).addSubcommand("list", new ListCommand(name + "s"));
    }

    static CommandLine empty(String name, String description) {
        CommandLine group = new CommandLine(new GroupCommand());
        group.getCommandSpec().name(name).usageMessage().description(description);
        return group;
    }
}

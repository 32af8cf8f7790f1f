package org.larchmq.server.cli;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** What the commands about users, roles and permissions have in common: where the rules are, and how to answer. */
abstract class RulesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Mixin
    private SettingOptions settings;

    @Override
    public final Integer call() throws IOException {
        try {
            run(new RulesInFile(settings.load().security(data.usable())));
            return exitCode();
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCodes.USAGE, e.getMessage(), e);
        }
    }

    abstract void run(RuleEditor editor) throws IOException;

    int exitCode() {
        return ExitCodes.OK;
    }

    final void say(String line) {
        spec.commandLine().getOut().println(line);
    }

    /** Prints rows below the names of their columns. */
    final void table(List<String> columns, List<List<String>> rows) {
        say(String.join("\t", columns));
        for (List<String> row : rows) say(String.join("\t", row));
    }
}

package org.larchmq.server.cli;

import java.io.PrintWriter;
import java.net.ConnectException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Stream;
import org.larchmq.broker.settings.EditDistance;
import org.larchmq.server.config.ConfigException;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.output.SystemdJournal;
import org.larchmq.server.process.MissingJar;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** {@code larchmq}: what holds for every command, such as how an error is reported. */
@Command(
        name = "larchmq",
        description = "A Jakarta Messaging broker on a commit log.",
        mixinStandardHelpOptions = true,
        versionProvider = LarchCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND")
public final class LarchCommand implements Runnable {
    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Option(names = "--debug", scope = ScopeType.INHERIT, description = "Show stack traces on errors.")
    private boolean debug;

    private LarchCommand() {}

    /** The command line, ready to execute these arguments. */
    public static CommandLine commandLine(String... arguments) {
        LarchCommand root = new LarchCommand();
        CommandLine commandLine = new CommandLine(root);
        Commands.addTo(commandLine, arguments);
        commandLine.getCommandSpec().preprocessor((stack, command, argument, info) -> {
            turnHelpAndVersionIntoOptions(stack);
            return new DeprecatedSyntax().preprocess(stack, command, argument, info);
        });
        commandLine.setExpandAtFiles(false); // a name or a text may begin with @
        commandLine.setParameterExceptionHandler(LarchCommand::wrongArguments);
        commandLine.setExecutionExceptionHandler(root::failed);
        return commandLine;
    }

    /** @param arguments in reverse order, as picocli keeps them */
    private static void turnHelpAndVersionIntoOptions(Stack<String> arguments) {
        if (!arguments.isEmpty() && Set.of("help", "version").contains(arguments.peek()))
            arguments.add(0, "--" + arguments.pop());
    }

    /** False after a command that only asks a broker over HTTP. It has no log, and closing one would first start it. */
    public static boolean mayHaveLogged(CommandLine executed) {
        ParseResult parsed = executed.getParseResult();
        while (parsed != null && parsed.hasSubcommand()) parsed = parsed.subcommand();
        return parsed == null || !(parsed.commandSpec().userObject() instanceof OperationCommand);
    }

    /** Letters in which a word may differ from the one that was meant. */
    private static final int MOST_MISTYPED = 2;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    private static int wrongArguments(ParameterException e, String[] arguments) {
        CommandLine command = e.getCommandLine();
        PrintWriter err = command.getErr();
        Optional<String> unknown = isAboutAWord(e) ? Optional.empty() : unknownOption(command, arguments);
        String mistake = e instanceof CommandLine.MaxValuesExceededException
                ? excessValue(e, arguments)
                : firstLine(e.getMessage());
        if (isAboutAWord(e) && !command.getSubcommands().isEmpty()) {
            mistake = "there is no command '"
                    + ((CommandLine.UnmatchedArgumentException) e)
                            .getUnmatched()
                            .get(0) + "'";
        }
        err.println(SystemdJournal.markAsError("larchmq: "
                + unknown.map(name -> "unknown option '" + name + "'").orElse(mistake)));
        Optional<String> meant = unknown.isPresent()
                ? nearest(unknown.get(), command.getCommandSpec().optionsMap().keySet())
                : nearestCommand(e).map(name -> command.getCommandSpec().qualifiedName() + " " + name);
        meant.ifPresent(name -> err.println("did you mean '" + name + "'?"));
        if (unknown.isEmpty() && mayHaveHyphenatedName(command, arguments))
            err.println("If a name starts with '-', give all options first, then '--', and then the name.");
        err.println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
        return ExitCodes.USAGE;
    }

    /** Picocli has one exception for a flag with a value, and for a repeated group of options, whose syntax it would print. */
    private static String excessValue(ParameterException e, String[] arguments) {
        return Stream.of(arguments)
                .filter(argument -> argument.contains("="))
                .map(argument -> argument.split("=", 2)[0])
                .filter(name -> e.getMessage().startsWith("option '" + name + "'"))
                .findFirst()
                .map(name -> name + " takes no value; give it alone, or leave it out")
                .orElse("specify only one of --data, --seed and --context");
    }

    private static boolean isAboutAWord(ParameterException e) {
        return e instanceof CommandLine.UnmatchedArgumentException mistake
                && !mistake.getUnmatched().get(0).startsWith("-");
    }

    private static boolean mayHaveHyphenatedName(CommandLine command, String[] arguments) {
        return !command.getCommandSpec().positionalParameters().isEmpty()
                && Stream.of(arguments).anyMatch(word -> word.matches("-\\p{L}.+"));
    }

    /** A mistyped option is the mistake, whatever is missing because of it. */
    private static Optional<String> unknownOption(CommandLine command, String[] arguments) {
        Set<String> known = command.getCommandSpec().optionsMap().keySet();
        for (int i = 0; i < arguments.length && !arguments[i].equals("--"); i++) {
            String name = arguments[i].split("=", 2)[0];
            if (!name.startsWith("--")) continue;
            if (!known.contains(name)) return Optional.of(name);
            boolean valueFollows = !arguments[i].contains("=")
                    && command.getCommandSpec().optionsMap().get(name).arity().max() > 0;
            if (valueFollows) i++;
        }
        return Optional.empty();
    }

    private static Optional<String> nearestCommand(ParameterException e) {
        if (!(e instanceof CommandLine.UnmatchedArgumentException mistake)) return Optional.empty();
        String word = mistake.getUnmatched().get(0);
        if (word.startsWith("-")) return Optional.empty();
        var listed = new LinkedHashMap<>(e.getCommandLine().getSubcommands());
        listed.values().removeIf(each -> each.getCommandSpec().usageMessage().hidden());
        return nearest(word, listed.keySet());
    }

    private static Optional<String> nearest(String word, Set<String> names) {
        return names.stream()
                .filter(name -> EditDistance.of(word, name) <= MOST_MISTYPED)
                .min(Comparator.comparingInt(name -> EditDistance.of(word, name)));
    }

    private int failed(Exception e, CommandLine command, ParseResult parsed) {
        PrintWriter err = command.getErr();
        boolean expected = e.getMessage() != null && !isMistakeOfOurs(e);
        String said = expected ? e.getMessage() : "unexpected " + e + "; --debug shows the stack trace";
        err.println(
                SystemdJournal.markAsError("larchmq: " + MissingJar.explain(e).orElse(said)));
        if (debug) e.printStackTrace(err);
        if (e instanceof CommandException known) return known.exitCode();
        if (e instanceof AdminException refused) return ExitCodes.of(refused.error());
        if (e instanceof ConnectException) return ExitCodes.NOT_RUNNING;
        return e instanceof ConfigException ? ExitCodes.USAGE : ExitCodes.FAILED;
    }

    /** Exceptions that never carry a sentence for an operator. */
    private static boolean isMistakeOfOurs(Exception e) {
        return e.getClass().getName().startsWith("java.lang.");
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("the arguments cannot be used");
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = LarchCommand.class.getPackage().getImplementationVersion();
            String java = System.getProperty("java.version");
            return new String[] {"LarchMQ " + (version == null ? "(not packaged)" : version) + " on Java " + java};
        }
    }
}

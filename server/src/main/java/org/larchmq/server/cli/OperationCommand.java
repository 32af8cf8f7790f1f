package org.larchmq.server.cli;

import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.larchmq.message.Instants;
import org.larchmq.message.SpellingHints;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.AdminException;
import org.larchmq.server.monitor.Check;
import org.larchmq.server.operation.Operation;
import org.larchmq.server.operation.Operations;
import org.larchmq.server.operation.Outcome;
import org.larchmq.server.operation.Parameter;
import org.larchmq.server.operation.ShardOperations;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The command of one operation: its required parameters are words in their order, the others are options. */
final class OperationCommand implements Callable<Integer> {
    private static final Map<String, String> SUBGROUPS = Map.of(
            "mqtt session",
            "List and delete MQTT sessions.",
            "mqtt retained",
            "List and delete retained MQTT messages.",
            "mqtt state",
            "Copy MQTT's state; used by export and import.");

    private final Operation operation;
    private final Map<String, Object> fixed;
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
    private final BrokerTarget target = new BrokerTarget();
    private final Output output = new Output();
    private final Map<String, ArgSpec> parameters = new LinkedHashMap<>();

    /** Makes the command or the group of commands that begin with a word. */
    static CommandLine named(String word, String groupDescription, String... arguments) {
        List<Operation> all = Operations.all().stream()
                .filter(each -> each.name().split(" ")[0].equals(word))
                .toList();
        if (all.get(0).name().equals(word)) return of(all.get(0));
        String called = String.join(" ", arguments) + " ";
        List<Operation> chosen = all.stream()
                .filter(each -> called.startsWith(each.name() + " "))
                .toList();
        CommandLine group = GroupCommand.empty(word, groupDescription);
        for (Operation each : chosen.isEmpty() ? all : chosen) {
            String[] words = each.name().split(" ");
            (words.length > 2 ? subgroup(group, words[1]) : group).addSubcommand(words[words.length - 1], of(each));
        }
        return group;
    }

    private static CommandLine subgroup(CommandLine group, String word) {
        if (!group.getSubcommands().containsKey(word))
            group.addSubcommand(word, GroupCommand.empty(word, SUBGROUPS.get(group.getCommandName() + " " + word)));
        return group.getSubcommands().get(word);
    }

    static CommandLine of(Operation operation) {
        return of(operation, Map.of());
    }

    /** @param fixed arguments that the name of the command stands for */
    static CommandLine of(Operation operation, Map<String, Object> fixed) {
        return new CommandLine(new OperationCommand(operation, fixed).spec);
    }

    private OperationCommand(Operation operation, Map<String, Object> fixed) {
        this.operation = operation;
        this.fixed = fixed;
        spec.usageMessage()
                .description(operation.summary(), "With a context, this needs " + operation.rights() + ".")
                .sortOptions(false)
                .abbreviateSynopsis(true);
        for (Parameter<?> each : operation.parameters()) if (!fixed.containsKey(each.name())) add(each);
        if (operation.effect() == Operation.Effect.DESTROYS)
            spec.addOption(OptionSpec.builder("-y", "--yes")
                    .description("Do not ask for confirmation.")
                    .build());
        if (ShardChangeRunner.mayTakeLong(operation))
            spec.addOption(OptionSpec.builder("--no-wait")
                    .description("Return once the change has begun, without following it.")
                    .build());
        spec.addMixin("target", CommandSpec.forAnnotatedObject(target));
        spec.addMixin("output", CommandSpec.forAnnotatedObject(output));
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Show this help.")
                .build());
    }

    private void add(Parameter<?> parameter) {
        String label = parameter.name().toUpperCase(Locale.ROOT);
        List<String> choices = ((List<?>) parameter.schema().getOrDefault("enum", List.of()))
                .stream().map(Object::toString).toList();
        String description = parameter.description()
                + (choices.isEmpty() ? "" : " One of " + String.join(", ", choices) + ".")
                + parameter
                        .shownDefault()
                        .map(usual -> " Default: " + usual + ".")
                        .orElse("");
        ArgSpec argument;
        boolean isNamed = operation.name().equals("seek") && parameter.name().equals("to")
                || parameter.name().equals("shards");
        boolean isWord = operation.name().equals("subscription set")
                && List.of("setting", "value").contains(parameter.name());
        if (parameter.isRequired() && !isNamed || isCheck() || isWord) {
            argument = PositionalParamSpec.builder()
                    .index(Integer.toString(spec.positionalParameters().size()))
                    .required(parameter.isRequired())
                    .arity(parameter.isRequired() ? "1" : "0..1")
                    .type(String.class)
                    .paramLabel(label)
                    .description(description)
                    .build();
        } else {
            var option = OptionSpec.builder(
                            "--" + parameter.name().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT))
                    .required(parameter.isRequired())
                    .paramLabel(label)
                    .description(description);
            if (!choices.isEmpty()) option.completionCandidates(choices);
            argument = (switch (parameter.schema().get("type").toString()) {
                        case "boolean" -> option.type(Boolean.class).arity("0");
                        case "array" -> option.type(List.class).auxiliaryTypes(String.class);
                        case "object" ->
                            option.type(Map.class)
                                    .auxiliaryTypes(String.class, String.class)
                                    .paramLabel("NAME=VALUE");
                        default -> option.type(String.class);
                    })
                    .build();
        }
        spec.add(argument);
        parameters.put(parameter.name(), argument);
    }

    private boolean isCheck() {
        return operation.name().equals("check");
    }

    @Override
    public Integer call() throws IOException {
        Map<String, Object> arguments = new LinkedHashMap<>(fixed);
        parameters.forEach((name, argument) -> arguments.compute(name, (same, none) -> argument.getValue()));
        resolveLocalTimes(arguments);
        spellingHint(arguments).ifPresent(hint -> spec.commandLine().getErr().println("larchmq: warning: " + hint));
        try {
            return run(new Exchange(target.client(), spec.commandLine(), output), arguments);
        } catch (IOException | AdminException | CommandException e) {
            if (isCheck()) throw new CommandException(Check.Status.CRITICAL.ordinal(), e.getMessage(), e);
            if (operation.effect() != Operation.Effect.READS && isUnanswered(e))
                throw new CommandException(ExitCodes.UNFINISHED, e.getMessage(), e);
            throw e;
        }
    }

    /** Whether the broker may have received the request. */
    static boolean isUnanswered(Exception failure) {
        if (failure instanceof AdminException refusal) return refusal.error() == AdminError.NO_ANSWER;
        return failure instanceof IOException
                && (failure.getCause() instanceof SocketTimeoutException
                        || failure.getCause() instanceof SocketException);
    }

    /** A filter in the wrong spelling selects nothing, and a listing has no field in which the broker could say so. */
    private Optional<String> spellingHint(Map<String, Object> arguments) {
        if (operation.name().startsWith("mqtt retained") && arguments.get("filter") instanceof String filter)
            return SpellingHints.hintForMqttFilter(filter);
        boolean isFiltered =
                operation.effect() == Operation.Effect.READS && parameters.get("destination") instanceof OptionSpec;
        return isFiltered && arguments.get("destination") instanceof String typed
                ? SpellingHints.hintFor(typed)
                : Optional.empty();
    }

    /** A time without an offset is in the user's time zone, which may differ from the broker's. */
    private void resolveLocalTimes(Map<String, Object> arguments) {
        for (Parameter<?> each : operation.parameters()) {
            if (each.takesTime() && arguments.get(each.name()) instanceof String text) {
                Instants.absolute(text, ZoneId.systemDefault())
                        .ifPresent(instant -> arguments.put(each.name(), instant.toString()));
            }
        }
    }

    private int run(Exchange exchange, Map<String, Object> arguments) throws IOException {
        boolean asks = operation.effect() == Operation.Effect.DESTROYS
                && !spec.commandLine().getParseResult().matchedOptionValue("--yes", false)
                && !Boolean.TRUE.equals(arguments.get(Parameter.DRY_RUN.name()));
        if (operation.result() == Outcome.class) return exchange.change(operation.name(), arguments, asks);
        if (operation.result() == ShardOperations.ShardChange.class) {
            boolean waits = !spec.commandLine().getParseResult().matchedOptionValue("--no-wait", false);
            return new ShardChangeRunner(exchange).run(operation, arguments, asks, waits);
        }
        return switch (operation.name()) {
            case "check" -> exchange.check(arguments);
            case "destination list" -> DestinationList.show(exchange, arguments);
            case "move show" -> new ShardChangeRunner(exchange).showMove();
            case "console" -> exchange.openConsole(target.consoleUrl());
            case "message find", "message trace" -> SearchResults.show(exchange, operation.name(), arguments);
            case "message scan" -> SearchResults.scan(exchange, arguments);
            case "message body" -> exchange.download(arguments, System.out);
            default -> exchange.show(operation.name(), arguments);
        };
    }
}

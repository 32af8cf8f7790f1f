package org.larchmq.server.cli;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine;

/**
 * The commands by name. Picocli reads every annotation of a command that is added to the command line, which for all of
 * them takes longer than the start of a broker: a command line that begins with the name of a command gets that one only.
 */
final class Commands {
    /** In the order of the help text. */
    private static final List<String> NAMES = List.of(
            "start",
            "stop",
            "status",
            "cluster",
            "transactions",
            "destination",
            "schedule",
            "keys",
            "config",
            "user",
            "role",
            "permission",
            "tls",
            "verify",
            "repair",
            "quickstart",
            "share-classes",
            "queue",
            "topic",
            "subscription",
            "consumer",
            "connection",
            "dead",
            "perf",
            "rig");

    private Commands() {}

    /** Adds the command that the arguments begin with, or all of them for help and for a word that is no command. */
    static void addTo(CommandLine root, String... arguments) {
        boolean isNamed = arguments.length > 0 && NAMES.contains(arguments[0]);
        List<String> needed = isNamed ? List.of(arguments[0]) : NAMES;
        for (String name : needed) create(name).ifPresent(command -> root.addSubcommand(name, command));
    }

    private static Optional<Object> create(String name) {
        return switch (name) {
            case "start" -> Optional.of(new StartCommand());
            case "stop" -> Optional.of(new StopCommand());
            case "status" -> Optional.of(new StatusCommand());
            case "cluster" -> Optional.of(cluster());
            case "transactions" -> Optional.of(new TransactionsCommand());
            case "destination" -> Optional.of(new DestinationCommand());
            case "schedule" -> Optional.of(new ScheduleCommand());
            case "keys" -> Optional.of(new KeysCommand());
            case "config" -> Optional.of(new ConfigCommand());
            case "user" -> Optional.of(new UserCommand());
            case "role" -> Optional.of(new RoleCommand());
            case "permission" -> Optional.of(new PermissionCommand());
            case "tls" ->
                Optional.of(GroupCommand.empty(name, "Make certificates for trying out.")
                        .addSubcommand("self-signed", new SelfSignedCommand()));
            case "verify" -> Optional.of(new VerifyCommand());
            case "repair" -> Optional.of(new RepairCommand());
            case "quickstart" -> Optional.of(new QuickstartCommand());
            case "share-classes" -> Optional.of(new ShareClassesCommand());
            case "queue" -> Optional.of(queue());
            case "topic" ->
                Optional.of(GroupCommand.of(name, "List and delete topics.")
                        .addSubcommand("delete", new DeleteCommand(name)));
            case "subscription" ->
                Optional.of(GroupCommand.of(name, "List subscriptions, delete durable ones.")
                        .addSubcommand("delete", new DeleteSubscriptionCommand()));
            case "consumer" -> Optional.of(GroupCommand.of(name, "List consumers."));
            case "connection" -> Optional.of(GroupCommand.of(name, "List connections."));
            case "dead" -> Optional.of(dead());
            case "perf" -> ofBench("org.larchmq.bench.perf.PerfCommand");
            case "rig" -> ofBench("org.larchmq.bench.rig.AllRigs");
            default -> throw new AssertionError("no command is called " + name);
        };
    }

    private static CommandLine cluster() {
        return GroupCommand.empty("cluster", "Look at the brokers of a cluster, and change who they are.")
                .addSubcommand("status", new ClusterStatusCommand())
                .addSubcommand("nodes", new ClusterNodesCommand())
                .addSubcommand("move", new ClusterCommands.Move())
                .addSubcommand("drain", new ClusterCommands.Drain())
                .addSubcommand("remove", new ClusterCommands.Remove())
                .addSubcommand("replace", new ClusterCommands.Replace())
                .addSubcommand("ready", new ClusterReadyCommand())
                .addSubcommand("upgrade", new ClusterCommands.Upgrade())
                .addSubcommand("backup", new ClusterBackupCommand())
                .addSubcommand("recover", new ClusterRecoverCommand());
    }

    private static CommandLine queue() {
        return GroupCommand.of("queue", "List and delete queues; look at their messages, move and delete those.")
                .addSubcommand("stat", new QueueStatCommand())
                .addSubcommand("peek", new PeekCommand.Queue())
                .addSubcommand("purge", new ChangeCommands.Purge())
                .addSubcommand("move", new ChangeCommands.Move())
                .addSubcommand("delete", new DeleteCommand("queue"));
    }

    private static CommandLine dead() {
        return GroupCommand.empty("dead", "List dead letters, and bring them back to where they came from.")
                .addSubcommand("list", new PeekCommand.Dead())
                .addSubcommand("redrive", new ChangeCommands.Redrive());
    }

    /** Empty in a server without the bench module, which calls such a command unknown. */
    private static Optional<Object> ofBench(String className) {
        try {
            return Optional.of(Class.forName(className).getDeclaredConstructor().newInstance());
        } catch (ReflectiveOperationException | LinkageError e) {
            return Optional.empty();
        }
    }
}

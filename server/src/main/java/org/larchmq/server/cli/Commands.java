package org.larchmq.server.cli;

import java.util.List;
import java.util.Map;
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
            "console",
            "overview",
            "status",
            "check",
            "top",
            "history",
            "destination",
            "message",
            "seek",
            "queue",
            "topic",
            "dead",
            "job",
            "subscription",
            "consumer",
            "connection",
            "schedule",
            "transactions",
            "keys",
            "send",
            "receive",
            "export",
            "import",
            "sql",
            "backup",
            "cluster",
            "shard",
            "placement",
            "context",
            "whoami",
            "audit",
            "settings",
            "reload",
            "logs",
            "config",
            "user",
            "accesskey",
            "role",
            "permission",
            "tls",
            "verify",
            "repair",
            "upgrade",
            "quickstart",
            "share-classes",
            "completion",
            "perf",
            "rig");

    /** The groups of operations; their commands are made from the list of operations. */
    private static final Map<String, String> GROUPS = Map.ofEntries(
            Map.entry("destination", "List, create, configure, pause, purge and delete queues and topics."),
            Map.entry("message", "Browse, send, move, copy, delete and redrive messages."),
            Map.entry("job", "Monitor and cancel bulk message operations."),
            Map.entry("subscription", "List subscriptions with their lag, and create and delete durable ones."),
            Map.entry("consumer", "List consumers."),
            Map.entry("connection", "List and close connections."),
            Map.entry("schedule", "List, cancel and reschedule scheduled (delayed) messages."),
            Map.entry(
                    "transactions",
                    "List, commit and roll back prepared XA branches and transactional (half) messages."),
            Map.entry("keys", "List and unblock message groups (JMSXGroupID)."),
            Map.entry("logs", "Change the broker's log level."),
            Map.entry("shard", "List, drain, remove and replace the shards of a cluster."),
            Map.entry("placement", "Assign destinations to shards, and follow such changes."));

    private Commands() {}

    /** Adds the command that the arguments begin with, or all of them for help and for a word that is no command. */
    static void addTo(CommandLine root, String... arguments) {
        boolean isNamed = arguments.length > 0 && NAMES.contains(arguments[0]);
        List<String> needed = isNamed ? List.of(arguments[0]) : NAMES;
        for (String name : needed) create(name, arguments).ifPresent(command -> root.addSubcommand(name, command));
    }

    private static Optional<Object> create(String name, String... arguments) {
        if (name.equals("status") && PortStatusCommand.isSelectedBy(arguments))
            return Optional.of(new PortStatusCommand());
        return switch (name) {
            case "start" -> Optional.of(new StartCommand());
            case "stop" -> Optional.of(new StopCommand());
            case "top" -> Optional.of(new TopCommand());
            case "queue" -> Optional.of(ShortCommands.queue());
            case "topic" -> Optional.of(ShortCommands.topic());
            case "dead" -> Optional.of(ShortCommands.dead());
            case "cluster" -> Optional.of(cluster());
            case "send" -> Optional.of(new ClientCommands.Send());
            case "receive" -> Optional.of(new ClientCommands.Receive());
            case "export" -> Optional.of(new ExportCommand());
            case "import" -> Optional.of(new ImportCommand());
            case "sql" -> Optional.of(new SqlCommand());
            case "backup" -> Optional.of(new BackupCommand());
            case "context" -> Optional.of(new ContextCommand());
            case "config" -> Optional.of(new ConfigCommand());
            case "user" -> Optional.of(new UserCommand());
            case "accesskey" ->
                Optional.of(OperationCommand.named(
                        name, "Create, list and delete the access keys of RocketMQ clients.", arguments));
            case "role" -> Optional.of(new RoleCommand());
            case "permission" -> Optional.of(new PermissionCommand());
            case "tls" ->
                Optional.of(GroupCommand.empty(name, "Generate TLS certificates for testing.")
                        .addSubcommand("self-signed", new SelfSignedCommand()));
            case "verify" -> Optional.of(new VerifyCommand());
            case "repair" -> Optional.of(new RepairCommand());
            case "upgrade" -> Optional.of(new UpgradeCommand());
            case "quickstart" -> Optional.of(new QuickstartCommand());
            case "share-classes" -> Optional.of(new ShareClassesCommand());
            case "completion" -> Optional.of(new CompletionCommand());
            case "perf" -> ofBench("org.larchmq.bench.perf.PerfCommand");
            case "rig" -> ofBench("org.larchmq.bench.rig.AllRigs");
            default -> Optional.of(OperationCommand.named(name, GROUPS.get(name), arguments));
        };
    }

    private static CommandLine cluster() {
        return GroupCommand.empty("cluster", "Show cluster status and manage membership.")
                .addSubcommand("status", new ClusterStatusCommand())
                .addSubcommand("nodes", new ClusterNodesCommand())
                .addSubcommand("move", new ClusterCommands.Move())
                .addSubcommand("drain", new ClusterCommands.Drain())
                .addSubcommand("remove", new ClusterCommands.Remove())
                .addSubcommand("replace", new ClusterCommands.Replace())
                .addSubcommand("ready", new ClusterReadyCommand())
                .addSubcommand("upgrade", new ClusterCommands.Upgrade())
                .addSubcommand("backup", new BackupCommand())
                .addSubcommand("recover", new ClusterRecoverCommand());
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

package org.larchmq.server.cli;

import java.util.Map;
import org.larchmq.server.operation.Operations;
import picocli.CommandLine;

/** {@code larchmq queue}, {@code topic} and {@code dead}: other names for operations, under the words that people try first. */
final class ShortCommands {
    private ShortCommands() {}

    static CommandLine queue() {
        return GroupCommand.empty("queue", "Short for the commands of 'destination' and 'message' on queues.")
                .addSubcommand("list", list("queue"))
                .addSubcommand("stat", of("destination show"))
                .addSubcommand("peek", of("message browse"))
                .addSubcommand("purge", of("destination purge"))
                .addSubcommand("move", of("message move"));
    }

    static CommandLine topic() {
        return GroupCommand.empty("topic", "List topics; for the rest, give topic://NAME to 'destination'.")
                .addSubcommand("list", list("topic"));
    }

    static CommandLine dead() {
        return GroupCommand.empty("dead", "Short for 'message dead' and 'message redrive'.")
                .addSubcommand("list", of("message dead"))
                .addSubcommand("redrive", of("message redrive"));
    }

    private static CommandLine list(String kind) {
        return OperationCommand.of(Operations.named("destination list"), Map.of("kind", kind));
    }

    private static CommandLine of(String operation) {
        return OperationCommand.of(Operations.named(operation));
    }
}

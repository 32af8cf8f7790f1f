package org.larchmq.server.cli;

import java.io.IOException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.sql.MessageQuery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@NullMarked
@Command(
        name = "sql",
        description = {
            "Run one read-only SQL query over the table 'messages': pending and retained messages.",
            "For example: SELECT tag, COUNT(*) FROM messages WHERE destination = 'queue://orders' GROUP BY tag"
        },
        mixinStandardHelpOptions = true)
final class SqlCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BrokerTarget broker;

    @Parameters(paramLabel = "QUERY", description = "A SELECT in H2's dialect.")
    private String query;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "One of ${COMPLETION-CANDIDATES}. Default: table.")
    private ResultPrinter.Format format = ResultPrinter.Format.table;

    @Override
    public Integer call() throws IOException {
        Set<String> warned = new HashSet<>();
        Consumer<String> warnings = text -> {
            if (warned.add(text)) spec.commandLine().getErr().println(Tables.printable(text));
        };
        try {
            MessageQuery.run(
                    broker.client(),
                    query,
                    warnings,
                    rows -> new ResultPrinter(rows, spec.commandLine().getOut()).print(format));
        } catch (SQLException e) {
            throw new CommandException(ExitCodes.USAGE, "the query failed: " + Tables.printable(e.getMessage()), e);
        }
        return ExitCodes.OK;
    }
}

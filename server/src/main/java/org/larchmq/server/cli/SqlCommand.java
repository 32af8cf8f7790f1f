package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.sql.MessageQuery;
import org.larchmq.server.sql.TimeLimit;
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

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Time limit in seconds or as a duration such as 10min; 0 for none."
                    + " Default: 10 s plus 5 times the time to read the messages once.")
    private @Nullable String timeout;

    @Override
    public Integer call() throws IOException {
        Set<String> warned = new HashSet<>();
        Consumer<String> warnings = text -> {
            if (warned.add(text)) spec.commandLine().getErr().println(Tables.printable(text));
        };
        TimeLimit limit = new TimeLimit(fixedLimit());
        PrintWriter out = limit.excluding(spec.commandLine().getOut());
        try {
            MessageQuery.run(
                    broker.client(), query, limit, warnings, rows -> new ResultPrinter(rows, out).print(format));
        } catch (SQLException e) {
            throw new CommandException(ExitCodes.USAGE, "the query failed: " + Tables.printable(e.getMessage()), e);
        }
        return ExitCodes.OK;
    }

    private @Nullable Duration fixedLimit() {
        if (timeout == null) return null;
        return timeout.equals("0") ? Duration.ZERO : Duration.ofSeconds(Numbers.seconds("--timeout", timeout));
    }
}

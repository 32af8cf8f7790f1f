package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.output.ReadProgress;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.transfer.FileImport;
import org.larchmq.server.transfer.LineFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@NullMarked
@Command(
        name = "import",
        description = {
            "Store the messages of a JSON Lines file, in order, creating missing destinations.",
            "Every line is checked before anything is imported. With a context, this needs the role operator."
        },
        mixinStandardHelpOptions = true)
final class ImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BrokerTarget broker;

    @Mixin
    private Output output;

    @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
    private Path file;

    @Option(
            names = "--to",
            paramLabel = "DESTINATION",
            description = "Import everything into this queue or topic://NAME.")
    private @Nullable String destination;

    @Option(
            names = "--from-line",
            paramLabel = "N",
            description = "Skip the lines before this one, to resume an import.")
    private String firstLine = "1";

    @Option(names = "--dry-run", description = "Only check the file.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        Address target = destination == null ? null : Address.parse(destination);
        long from = Numbers.atLeastOne("--from-line", firstLine);
        AdminClient client = broker.client();
        FileImport.Validation checked;
        long count;
        try (LineFile lines = file.toString().equals("-") ? LineFile.spool(System.in) : LineFile.open(file);
                ReadProgress progress = ReadProgress.onStandardError((dryRun ? 1 : 2) * lines.sizeBytes())) {
            FileImport importer = new FileImport(client, lines, target, from, progress::read);
            checked = importer.validate(error -> {
                progress.clear();
                spec.commandLine().getErr().println(Tables.printable(error));
            });
            if (checked.invalid() > 0) {
                throw new CommandException(
                        ExitCodes.USAGE,
                        "found " + Words.count(checked.invalid(), "invalid line") + "; nothing was imported");
            }
            count = dryRun ? checked.valid() : importer.run();
        }
        String summary = (dryRun ? "Would import " : "Imported ")
                + Words.count(count, "message")
                + (checked.expired() == 0 ? "" : ", " + checked.expired() + " of them already expired");
        output.printDone(
                spec.commandLine().getOut(), Json.of("summary", summary, "count", count, "expired", checked.expired()));
        return ExitCodes.OK;
    }
}

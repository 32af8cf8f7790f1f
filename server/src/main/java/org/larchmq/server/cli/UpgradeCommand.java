package org.larchmq.server.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.server.config.Configuration;
import org.larchmq.server.monitor.Words;
import org.larchmq.server.output.ReadProgress;
import org.larchmq.store.io.NioDisk;
import org.larchmq.upgrade.DirectoryUpgrade;
import org.larchmq.upgrade.UpgradeReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@NullMarked
@Command(
        name = "upgrade",
        description = {
            "Convert a stopped broker's data directory from format 1 to the current format.",
            "The original store is kept in DIR/format-1. If the command is interrupted, run it again."
        },
        mixinStandardHelpOptions = true)
final class UpgradeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private DataOption data;

    @Mixin
    private SettingOptions settings;

    @Option(
            names = "--accept-loss",
            description = "Continue even if pending messages are missing from the commit log, as after a repair.")
    private boolean acceptLoss;

    @Override
    public Integer call() throws IOException {
        Path directory = data.existing();
        Configuration configuration = settings.load();
        var upgrade = new DirectoryUpgrade(
                configuration.brokerSettings(directory, Authenticator.anonymousOnly()),
                configuration.usersFile(directory),
                NioDisk::new);
        PrintWriter out = spec.commandLine().getOut();
        if (!upgrade.isNeeded()) {
            out.println(directory + " needs no conversion; this release opens it as it is.");
            return ExitCodes.OK;
        }
        DataOwner.requireForWriting(directory);
        Optional<UpgradeReport> report;
        try (ReadProgress progress = ReadProgress.onStandardError(2 * StoppedStore.logBytes(directory))) {
            report = upgrade.run(acceptLoss, progress::read);
        }
        out.println(report.map(UpgradeCommand::summary).orElse("Completed the interrupted conversion."));
        out.println("The original store is in " + directory.resolve(DirectoryUpgrade.ORIGINAL)
                + "; delete it once you have checked the broker.");
        return ExitCodes.OK;
    }

    private static String summary(UpgradeReport report) {
        return "Converted " + Words.count(report.messages(), "message") + ", "
                + Words.count(report.destinations(), "destination") + ", "
                + Words.count(report.subscriptions(), "durable subscription") + " and "
                + Words.count(report.branches(), "XA transaction") + "."
                + (report.missingMessages() == 0
                        ? ""
                        : " Missing from the log: " + Words.count(report.missingMessages(), "message") + ".");
    }
}

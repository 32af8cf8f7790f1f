package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.larchmq.server.process.AdminClient;
import org.larchmq.server.process.RunningBroker;
import org.larchmq.store.io.NioDisk;
import picocli.CommandLine.Option;

/** The running broker that a command asks: by its data directory, as its owner, or by a context, as a user. */
final class BrokerTarget {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The data directory of a broker on this machine; needs no password.")
    private Path directory;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "A broker from 'larchmq context list'. Default: the current context.")
    private String context;

    boolean hasDirectory() {
        return directory != null;
    }

    /** Returns the data directory when that names the broker, and nothing answers HTTP there. */
    Optional<Path> unservedDirectory() throws IOException {
        if (directory == null || context != null) return Optional.empty();
        DataOption.checkNoFile(directory);
        boolean isServed = RunningBroker.read(directory)
                .filter(broker -> !broker.adminUrl().isEmpty())
                .filter(broker -> isLocked(directory))
                .isPresent();
        return isServed ? Optional.empty() : Optional.of(directory);
    }

    /** Empty for a context, whose console is at its own URL. */
    Optional<String> consoleUrl() throws IOException {
        return directory == null ? Optional.empty() : Optional.of(in(directory).consoleUrl());
    }

    /** Returns a client that has logged in. */
    AdminClient client() throws IOException {
        if (directory == null) return Contexts.load().client(context);
        if (context != null)
            throw new CommandException(
                    ExitCodes.USAGE, "--data and --context each name a broker. Remedy: give one of them");
        RunningBroker broker = in(directory);
        if (!broker.adminUrl().isEmpty()) return AdminClient.of(broker);
        throw new CommandException(
                ExitCodes.FAILED,
                "the broker on " + directory + " runs with admin.port: off. Remedy: restart it with a port");
    }

    /** @throws CommandException when none is running there */
    static RunningBroker in(Path directory) throws IOException {
        DataOption.checkNoFile(directory);
        RunningBroker broker = RunningBroker.read(directory)
                .orElseThrow(() -> new CommandException(
                        ExitCodes.NOT_RUNNING,
                        "no broker is running on " + directory + ". Remedy: start one, or correct --data"));
        if (isLocked(directory)) return broker;
        if (broker.process().isPresent()) {
            if (RunningBroker.isOriginal(directory)) return broker; // its lock file may have been deleted
            throw new CommandException(
                    ExitCodes.NOT_RUNNING,
                    "no broker is running on " + directory + "; process " + broker.pid()
                            + " does not hold its lock, so it is probably a copy. Remedy: correct --data");
        }
        throw new CommandException(
                ExitCodes.NOT_RUNNING,
                "no broker is running on %s; the last one, process %d, did not shut down gracefully"
                        .formatted(directory, broker.pid()));
    }

    /** Whether a process holds the directory's lock. Unlike a process id, the lock is visible across PID namespaces and never copied. */
    static boolean isLocked(Path directory) {
        return NioDisk.readOnly(directory).isLocked("lock");
    }
}

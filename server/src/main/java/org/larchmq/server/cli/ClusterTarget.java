package org.larchmq.server.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.larchmq.cluster.link.Question;
import org.larchmq.cluster.member.Directory;
import org.larchmq.server.monitor.ClusterView;
import org.larchmq.tls.Password;
import org.larchmq.tls.TlsFiles;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The cluster that a command is about: one of its brokers is named, and says who leads. */
final class ClusterTarget {
    private static final int PAUSE_MILLIS = 50;

    @ArgGroup(multiplicity = "1")
    private Choice choice;

    @ArgGroup(exclusive = false)
    private Certificate certificate;

    private List<String> others = List.of();

    private static final class Choice {
        @Option(names = "--data", paramLabel = "DIR", description = "The data directory of one of its brokers.")
        private Path directory;

        @Option(
                names = "--seed",
                paramLabel = "HOST:PORT",
                description = "Where one of its brokers is reached by the others.")
        private String seed;
    }

    private static final class Certificate {
        @Option(
                names = "--certificate",
                paramLabel = "FILE",
                required = true,
                description =
                        "A certificate that the brokers accept as a member's; with --data the broker's own if not given.")
        private Path file;

        @Option(names = "--key", paramLabel = "FILE", description = "Its private key.")
        private Path key;

        @Option(names = "--key-password-file", paramLabel = "FILE", description = "The password of that key.")
        private Path password;

        @Option(
                names = "--trust",
                paramLabel = "FILE",
                required = true,
                description = "What signs the certificates of the brokers.")
        private Path trust;
    }

    /** Returns the cluster of the broker that has a data directory. */
    static ClusterTarget of(Path directory) {
        ClusterTarget target = new ClusterTarget();
        target.choice = new Choice();
        target.choice.directory = directory;
        return target;
    }

    private TlsFiles tls() throws IOException {
        if (certificate == null) return choice.directory == null ? null : Directory.tlsOf(choice.directory);
        Password password = certificate.password == null ? Password.NONE : Password.inFile(certificate.password);
        return new TlsFiles(certificate.file, certificate.key, password, certificate.trust, Password.NONE);
    }

    /**
     * Returns the leader's report.
     *
     * @throws CommandException unless the leader says that the named broker has what is committed
     */
    ClusterReport checkInStep() throws IOException {
        String address = address();
        return checkInStep(address, idAt(address));
    }

    /** @throws CommandException unless the named broker is in step and votes */
    void checkVoting() throws IOException {
        String address = address();
        String id = idAt(address);
        if (checkInStep(address, id).broker(id).filter(ClusterReport::votes).isPresent()) return;
        throw new CommandException(
                ExitCodes.FAILED,
                "the broker at " + address + " is in step, but does not vote. Remedy: if it takes the place of a"
                        + " replica whose disk is lost, run 'larchmq cluster replace'");
    }

    private String idAt(String address) throws IOException {
        return status(address).brokers().get(0).get("id"); // a broker names itself first
    }

    private ClusterReport checkInStep(String address, String id) throws IOException {
        ClusterReport report = report(address);
        if (report.broker(id).filter(ClusterReport::isInStep).isPresent()) return report;
        throw new CommandException(
                ExitCodes.FAILED,
                "the broker at " + address
                        + " is not in step with a leader. Remedy: wait; 'larchmq cluster status' tells what is missing");
    }

    /** Something that is asked again until it holds. */
    interface Attempt {
        /** @return what is still missing, as a sentence without its full stop; empty when it holds */
        String missing() throws IOException;
    }

    /** Where the named broker is reached. */
    String address() throws IOException {
        return choice.seed != null ? choice.seed : addressIn(choice.directory);
    }

    private static String addressIn(Path directory) throws IOException {
        boolean hasStarted = BrokerTarget.in(directory).ready(); // says when none is running there
        if (hasStarted || Files.exists(directory.resolve(Directory.ADDRESS))) return addressOf(directory);
        throw new CommandException(
                ExitCodes.FAILED,
                "the broker on " + directory + " is starting, and belongs to no cluster yet. Remedy: wait; its log"
                        + " tells what is missing");
    }

    /** @throws CommandException when the broker of the directory belongs to no cluster */
    static String addressOf(Path directory) throws IOException {
        Path file = directory.resolve(Directory.ADDRESS);
        if (Files.exists(file)) return Files.readString(file).strip();
        throw new CommandException(
                ExitCodes.FAILED, "the broker on " + directory + " stands alone. 'larchmq status' tells how it is");
    }

    /**
     * How the cluster is, as its leader says; without one, as the named broker does. When that one has gone since it was asked
     * first, as after its own removal, the others are asked.
     */
    ClusterReport report() throws IOException {
        try {
            return remembered(report(address()));
        } catch (IOException | CommandException e) {
            for (String other : others) {
                try {
                    return remembered(report(other));
                } catch (IOException | CommandException alsoGone) {
                    e.addSuppressed(alsoGone);
                }
            }
            throw e;
        }
    }

    private ClusterReport remembered(ClusterReport report) {
        others = report.brokers().stream()
                .map(broker -> broker.getOrDefault("broker", ""))
                .filter(address -> !address.isEmpty())
                .toList();
        return report;
    }

    ClusterReport report(String address) throws IOException {
        ClusterReport answer = status(address);
        boolean isLeaders =
                answer.leader().isEmpty() || "leader".equals(answer.cluster().get("answers"));
        if (isLeaders) return answer;
        try {
            return status(answer.leader());
        } catch (IOException | CommandException e) {
            return answer; // better than none
        }
    }

    /** @throws CommandException when no client is served, so that nothing can be changed */
    ClusterReport serving() throws IOException {
        ClusterReport report = report();
        if (report.isServing()) return report;
        throw new CommandException(
                ExitCodes.FAILED,
                "nothing can be changed while nobody leads: " + report.cluster().getOrDefault("problem", ""));
    }

    private ClusterReport status(String address) throws IOException {
        List<Map<String, String>> rows = ClusterView.rows(ask(address, "status"));
        if (rows.isEmpty()) throw new IOException("the broker at " + address + " does not know its cluster");
        return new ClusterReport(rows.get(0), List.copyOf(rows.subList(1, rows.size())));
    }

    private String ask(String address, String question) throws IOException {
        try {
            return Question.ask(address, question, tls());
        } catch (ConnectException e) {
            throw new CommandException(
                    ExitCodes.NOT_RUNNING,
                    "no broker of a cluster listens at " + address + ". Remedy: ask another one",
                    e);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCodes.USAGE, "--seed " + e.getMessage() + "; it is '" + address + "'", e);
        }
    }

    /**
     * Has a broker do something.
     *
     * @return what keeps it from being done yet; empty when it is
     * @throws CommandException when it is refused
     */
    String command(String address, String command) throws IOException {
        Map<String, String> reply = ClusterView.rows(ask(address, command)).stream()
                .findFirst()
                .orElse(Map.of("refused", "the broker at " + address + " has another version"));
        if (reply.containsKey("refused")) throw new CommandException(ExitCodes.FAILED, reply.get("refused"));
        return reply.getOrDefault("again", "");
    }

    /** The same of the broker that leads, whichever that is by now. */
    String leader(String command) throws IOException {
        ClusterReport report = report();
        if (!report.isServing()) return report.cluster().getOrDefault("problem", "nobody leads");
        return command(report.leader(), command);
    }

    /** Tries until something holds. @throws CommandException when that takes too long */
    static void await(int timeoutSeconds, String remedy, Attempt attempt) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        String missing;
        do {
            missing = tried(attempt);
            if (missing.isEmpty()) return;
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } while (System.nanoTime() < until);
        throw new CommandException(
                ExitCodes.FAILED, "not done within %d s: %s. Remedy: %s".formatted(timeoutSeconds, missing, remedy));
    }

    /** A broker that has just died is no reason to give up. */
    private static String tried(Attempt attempt) {
        try {
            return attempt.missing();
        } catch (IOException e) {
            return e.getMessage();
        } catch (CommandException e) {
            if (e.exitCode() != ExitCodes.NOT_RUNNING) throw e;
            return e.getMessage();
        }
    }
}

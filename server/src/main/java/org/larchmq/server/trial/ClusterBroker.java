package org.larchmq.server.trial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.larchmq.cluster.link.Question;
import org.larchmq.cluster.member.Directory;

/** One broker of a cluster, as a process with a directory of its own; the same after it was killed and started again. */
final class ClusterBroker {
    private static final Pattern LEADER = Pattern.compile("\tleader=([^\t\n]+)");
    private static final Pattern IN_STEP = Pattern.compile("\trole=(leader|replica)\tstate=in step");
    /** Three of them run beside programs, on any machine. */
    private static final Map<String, String> SMALL = Map.of("LARCHMQ_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");

    private final String name;
    private final Path data;
    private final Map<String, String> environment;
    private ChildProcess process;
    private String url;

    private ClusterBroker(Sandbox sandbox, String name, Map<String, String> environment) {
        this.environment = environment;
        this.name = name;
        this.data = sandbox.directory().resolve(name);
    }

    /** Starts the first broker, and waits until it serves. */
    static ClusterBroker bootstrap(Sandbox sandbox, String name) throws InterruptedException {
        ClusterBroker broker = new ClusterBroker(sandbox, name, SMALL);
        broker.start(sandbox, "0", "0", "--bootstrap");
        broker.awaitReady();
        return broker;
    }

    /** Starts another one; {@link #awaitReady} has to follow. */
    static ClusterBroker join(Sandbox sandbox, String name, ClusterBroker seed) {
        return join(sandbox, name, seed, SMALL);
    }

    /** @param environment of its process */
    static ClusterBroker join(Sandbox sandbox, String name, ClusterBroker seed, Map<String, String> environment) {
        ClusterBroker broker = new ClusterBroker(sandbox, name, environment);
        broker.start(sandbox, "0", "0", "--seed", seed.address());
        return broker;
    }

    /** Starts one with options of its own; {@link #awaitReady} has to follow. */
    static ClusterBroker launch(Sandbox sandbox, String name, String... options) {
        ClusterBroker broker = new ClusterBroker(sandbox, name, SMALL);
        broker.start(sandbox, "0", "0", options);
        return broker;
    }

    private void start(Sandbox sandbox, String port, String clusterPort, String... how) {
        List<String> options = new ArrayList<>(List.of("--cluster", "quickstart", "--port", port));
        options.addAll(List.of("--set", "cluster.port=" + clusterPort));
        options.addAll(List.of(how));
        process = sandbox.startBroker(data, options, environment);
    }

    void awaitReady() throws InterruptedException {
        if (url == null) url = Sandbox.awaitReady(process);
    }

    /** On its data and its ports, after it was killed. */
    void startAgain(Sandbox sandbox, ClusterBroker seed) throws InterruptedException {
        start(sandbox, portOf(url), portOf(address()), "--seed", seed.address());
        url = null;
        awaitReady();
    }

    private static String portOf(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    String name() {
        return name;
    }

    Path data() {
        return data;
    }

    ChildProcess process() {
        return process;
    }

    /** For clients. */
    String url() {
        return url;
    }

    /** For the other brokers. */
    String address() {
        try {
            return Files.readString(data.resolve(Directory.ADDRESS)).strip();
        } catch (IOException e) {
            throw new TrialException("broker " + name + " has left no address: " + e.getMessage(), e);
        }
    }

    /** Waits until one of the brokers leads; returns its address. @param asked is asked */
    static String awaitLeader(ClusterBroker asked, List<ClusterBroker> brokers) throws InterruptedException {
        List<String> addresses = brokers.stream().map(ClusterBroker::address).toList();
        String status = awaitStatus(List.of(asked), "a leader", text -> addresses.contains(leaderIn(text)));
        return leaderIn(status);
    }

    private static String leaderIn(String status) {
        Matcher leader = LEADER.matcher(status);
        return leader.find() ? leader.group(1) : "";
    }

    /** Waits until all brokers are replicas and in step. Only the leader says so, and a pause may have another one elected. */
    static void awaitInStep(List<ClusterBroker> brokers) throws InterruptedException {
        awaitStatus(
                brokers,
                brokers.size() + " replicas in sync",
                text -> IN_STEP.matcher(text).results().count() == brokers.size());
    }

    /** Returns the first status of any of the brokers that is as wanted. */
    private static String awaitStatus(List<ClusterBroker> asked, String what, Predicate<String> wanted)
            throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Sandbox.PATIENCE_SECONDS);
        while (true) {
            StringBuilder said = new StringBuilder();
            for (ClusterBroker broker : asked) {
                String status = broker.status();
                if (wanted.test(status)) return status;
                said.append("\nbroker " + broker.name + " says: " + status.strip());
            }
            if (System.nanoTime() - deadline > 0)
                throw new TrialException("the cluster did not have " + what + " in time" + said);
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    /** Returns what the broker says of the cluster, or why it cannot be asked. */
    private String status() {
        try {
            return Question.ask(address(), "status", null);
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}

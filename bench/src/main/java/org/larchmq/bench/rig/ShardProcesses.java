package org.larchmq.bench.rig;

import static java.util.Objects.requireNonNull;

import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.bench.rig.ClusterProcesses.Node;
import org.larchmq.bench.support.Jndi;

/** The broker processes of a cluster with several shards, and the administrative calls that change it. */
@NullMarked
final class ShardProcesses {
    static final String MAIN = "main";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Rig rig;
    private final @Nullable ClusterNetwork network;
    private final List<String> settings;
    private final Map<String, ClusterProcesses> shards = new LinkedHashMap<>();
    private int brokers;

    ShardProcesses(Rig rig, @Nullable ClusterNetwork network, String... settings) {
        this.rig = rig;
        this.network = network;
        this.settings = List.of(settings);
    }

    /** Starts the next of the shards main, b, c and so on, and waits until its replicas are in sync. */
    void add(int replicas) throws IOException, InterruptedException {
        String name = shards.isEmpty() ? MAIN : Character.toString('a' + shards.size());
        List<String> options = new ArrayList<>(settings);
        if (!shards.isEmpty()) {
            options.add("--shard=" + name);
            for (Node seed : get(MAIN).nodes()) options.add("--seed=" + seed.address());
        }
        var shard = new ClusterProcesses(rig, brokers, replicas, network, false, options.toArray(String[]::new));
        brokers += replicas;
        shards.put(name, shard);
        shard.start();
    }

    List<String> names() {
        return List.copyOf(shards.keySet());
    }

    ClusterProcesses get(String shard) {
        return requireNonNull(shards.get(shard), shard);
    }

    /** A client that knows the brokers of one shard only. */
    ConnectionFactory client(String shard) {
        return Jndi.connectionFactory(
                rig.jndiFactory, get(shard).url() + "?timeout=2min&maxReconnectDelay=500ms", "ConnectionFactory");
    }

    /** The HTTP API of a shard's first broker, which need not lead. */
    AdminApi admin(String shard) {
        return new AdminApi(get(shard).nodes().get(0).spec.data());
    }

    /** Runs a command against main, in its network namespace. */
    void command(String... words) throws InterruptedException {
        BrokerProcess.Spec main = get(MAIN).nodes().get(0).spec;
        List<String> command = new ArrayList<>(main.prefix());
        command.add(main.home().resolve("bin/larchmq").toString());
        command.addAll(List.of(words));
        command.addAll(List.of("--data", main.data().toString()));
        Shell.mustRun(command.toArray(String[]::new));
    }

    /** Partitions destinations by key, and waits until the change is complete. */
    void partition(String pattern, List<String> owners) throws InterruptedException {
        command("placement", "set", pattern, "--shards", String.join(",", owners), "--by", "key");
    }

    /** Kills a shard's leader and restarts it; with several replicas, only after another one has been elected. */
    void crashLeader(String name) throws InterruptedException {
        ClusterProcesses shard = get(name);
        Node leader = shard.awaitLeader();
        leader.process.kill();
        rig.say("killed the leader of shard %s", name);
        if (shard.nodes().size() > 1) shard.awaitLeader();
        shard.startAgain(List.of(leader));
        shard.awaitInStep();
    }

    void kill(String shard) throws InterruptedException {
        for (Node node : get(shard).nodes()) node.process.kill();
    }

    /** Repeats a request until its answer has a match, and returns that. */
    String await(String shard, String path, String regex) throws InterruptedException {
        AdminApi api = admin(shard);
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            String answer;
            try {
                answer = api.get(path);
                Matcher match = Pattern.compile(regex).matcher(answer);
                if (match.find()) return match.group();
            } catch (IOException e) {
                answer = e.toString();
            }
            if (System.nanoTime() - deadline > 0)
                throw new RigException(path + " lacks " + regex + " after " + LIMIT + ": " + answer);
            Thread.sleep(100);
        }
    }

    /** Prints the cluster's state, to explain a failure. */
    void describe() throws InterruptedException {
        for (String list : List.of("shard", "placement", "destination", "consumer", "transactions")) {
            try {
                rig.say("%s list: %s", list, admin(MAIN).get(list + "/list").strip());
            } catch (IOException e) {
                rig.say("%s list: %s", list, e);
            }
        }
    }

    /** The CPU time of the brokers that are running. */
    long cpuNanos() {
        return shards.values().stream()
                .flatMap(shard -> shard.nodes().stream())
                .filter(node -> node.process.isAlive())
                .mapToLong(node -> node.process.processorTime().toNanos())
                .sum();
    }
}

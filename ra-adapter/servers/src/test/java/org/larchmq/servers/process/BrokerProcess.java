package org.larchmq.servers.process;

import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.larchmq.jms.LarchConnectionFactory;

/**
 * The broker of the distribution in a process of its own. It keeps its port and its data when it is started again. With
 * {@code -Dsharded=true} there are three shards, started and killed together, and destinations are spread by name.
 */
public final class BrokerProcess implements AutoCloseable {
    static final boolean IS_SHARDED = Boolean.getBoolean("sharded");
    private static final Path PROGRAM = Path.of("../../server/target/larchmq/bin/larchmq");

    private static final String CONFIGURATION = """
            destinations:
              rules:
                "queue://failing":
                  redelivery.maxDeliveries: 3
                  redelivery.delays: 0
                  redelivery.deadLetterQueue: failing.DLQ
            """;

    private final Path directory;
    private final List<Shard> shards = new ArrayList<>();
    private final List<ChildProcess> processes = new ArrayList<>();
    private boolean isNew = true;

    private record Shard(String name, int port, int gatePort, int clusterPort, int groupPort) {}

    BrokerProcess(Path directory, FrameGate gate) throws IOException {
        this.directory = directory;
        for (String name : IS_SHARDED ? List.of("main", "b", "c") : List.of("main")) {
            int port = freePort();
            shards.add(new Shard(name, port, gate.open(port), freePort(), freePort()));
        }
    }

    /** Returns a port that nobody listens to now. */
    static int freePort() {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private Path configuration() {
        Path file = directory.resolve("larchmq.yaml");
        try {
            Files.createDirectories(directory);
            return Files.writeString(file, CONFIGURATION);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns when clients can connect. */
    public void start() {
        Path configuration = configuration();
        for (Shard shard : shards) {
            ProcessBuilder program = command(
                    shard,
                    "start",
                    "--config",
                    configuration.toString(),
                    "--port",
                    Integer.toString(shard.port),
                    "--set",
                    "admin.port=0");
            if (IS_SHARDED) program.command().addAll(clusterOptions(shard));
            processes.add(ChildProcess.start(program, directory.resolve(shard.name + ".log")));
        }
        for (ChildProcess process : processes) process.awaitOutput("LarchMQ ready");
        if (IS_SHARDED) await().atMost(Duration.ofMinutes(3)).ignoreExceptions().untilAsserted(this::connectToEach);
        if (IS_SHARDED && isNew) {
            ChildProcess.run(
                    command(shards.get(0), "placement", "set", ">", "--shards", "main,b,c", "--by", "name"),
                    directory.resolve("placement.txt"));
        }
        isNew = false;
    }

    private void connectToEach() throws JMSException {
        for (Shard shard : shards)
            new LarchConnectionFactory("tcp://127.0.0.1:" + shard.port)
                    .createConnection()
                    .close();
    }

    private ProcessBuilder command(Shard shard, String... arguments) {
        ProcessBuilder program =
                new ProcessBuilder(PROGRAM.toAbsolutePath().normalize().toString());
        program.command().addAll(List.of(arguments));
        program.command().add("--data=" + directory.resolve(shard.name));
        program.environment().put("LARCHMQ_JAVA_OPTS", "-Xmx256m -XX:+UseSerialGC");
        return program;
    }

    private List<String> clusterOptions(Shard shard) {
        List<String> options = new ArrayList<>(List.of(
                "--cluster=servers",
                "--shard=" + shard.name,
                "--set=cluster.replicas=1",
                "--set=cluster.port=" + shard.clusterPort,
                "--set=cluster.groupPort=" + shard.groupPort,
                "--set=cluster.advertiseToClients=127.0.0.1:" + shard.gatePort));
        if (isNew) options.add("--bootstrap");
        if (shard != shards.get(0)) options.add("--seed=127.0.0.1:" + shards.get(0).clusterPort);
        return options;
    }

    public void kill() {
        processes.forEach(ChildProcess::kill);
        processes.clear();
    }

    public int port() {
        return shards.get(0).port;
    }

    int gatePort() {
        return shards.get(0).gatePort;
    }

    public String url() {
        return "tcp://127.0.0.1:" + port();
    }

    @Override
    public void close() {
        kill();
    }
}

package org.larchmq.servers.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A broker, an application server with the adapter, and between them a gate. */
public final class TestBed implements AutoCloseable {
    static final Path SERVERS = Path.of("target/servers"), RUNS = Path.of("target/runs");

    private final Path directory;
    private final BrokerProcess broker;
    private final FrameGate gate;
    private final ApplicationServer server;

    private TestBed(String name, boolean hasGate) throws IOException {
        directory = RUNS.resolve(name + (BrokerProcess.IS_SHARDED ? "-shards" : System.getProperty("fork", "")));
        delete(directory);
        Files.createDirectories(directory);
        gate = new FrameGate();
        broker = new BrokerProcess(directory.resolve("broker"), gate);
        server = ApplicationServer.named(
                name, SERVERS, directory.resolve("server"), hasGate ? broker.gatePort() : broker.port());
    }

    /** Returns when applications can be deployed. @param name of a server */
    public static TestBed start(String name) {
        return start(name, true, Setting.forTests(name));
    }

    /** Starts a server that has the adapter of Artemis, too, and nothing between itself and the brokers. */
    public static TestBed startForSpeed(String name, ArtemisProcess artemis) {
        return start(name, false, Setting.forSpeed(name, artemis));
    }

    private static TestBed start(String name, boolean hasGate, Setting setting) {
        try {
            TestBed bed = new TestBed(name, hasGate);
            boolean isComplete = false;
            try {
                bed.broker.start();
                Files.createDirectories(bed.server.directory);
                bed.server.setUp(setting);
                bed.server.start();
                isComplete = true;
                return bed;
            } finally {
                if (!isComplete) bed.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) return;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    public Path directory() {
        return directory;
    }

    public BrokerProcess broker() {
        return broker;
    }

    public FrameGate gate() {
        return gate;
    }

    public ApplicationServer server() {
        return server;
    }

    /** Ends all processes. Their files stay for whoever wants to know why a test has failed. */
    @Override
    public void close() {
        server.close();
        gate.close();
        broker.close();
    }
}
